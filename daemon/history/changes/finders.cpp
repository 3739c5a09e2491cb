#include "daemon/history/changes/finders.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"

namespace qw::journal {
namespace {

Severity severity_in_views(const health::Problem& problem) {
  const bool may_be_routine = problem.stage == health::Stage::waiting && problem.entry.may_be_routine;
  return may_be_routine || problem.is_excused() ? std::min(problem.severity, Severity::warning)
                                                : problem.severity;
}

}  // namespace

void find_all(const Round& round, Picker& picker, Memory& memory, Findings& findings) {
  findings.fine(Kind::target, kTargetDown, "", "target is responding again",
                {{std::string(metric::kProbeSuccess), "1"}});
  memory.counters.begin();
  const auto picked = picker.pick(round);
  find_recovered_members(round, findings);
  find_warnings(round, findings);
  find_another_cluster(round, memory, findings);
  find_leadership(picked, memory, findings);
  find_locks(picked, findings);
  find_replication(picked, findings);
  find_consumers(round, picked, memory, findings);
  find_wires(picked, findings);
  find_clocks(picked, memory, findings);
  find_states(round, picked, memory, findings);
}

void apply_severities(const health::Policy& policy, Findings& findings) {
  for (auto& event : findings.events()) {
    if (!event.alert.empty()) event.severity = std::min(event.severity, policy.severity_of(event.alert));
  }
  for (auto& condition : findings.wrong()) {
    // Without the shipped rules, nothing else would show what Prometheus alerts on.
    if (!policy.alerts.empty() || policy.severities.contains(condition.alert))
      condition.severity = Severity::info;
  }
}

void mark_disabled_alerts(const health::Policy& policy, Findings& findings) {
  // Without any of the shipped rules, Prometheus is assumed to evaluate them.
  if (policy.alerts.empty()) return;
  for (auto& finding : findings.wrong()) {
    if (!finding.alert.empty() && !policy.severities.contains(finding.alert))
      finding.evidence.emplace_back(kDisabledAlertEvidence, finding.alert);
  }
}

bool is_of_verdict(std::string_view what) {
  return std::ranges::count(health::codes(), what, &health::Code::what) > 0;
}

std::map<ConditionKey, Held> apply_verdict(const Round& round, const health::Problems& problems,
                                           Findings& findings) {
  std::map<ConditionKey, Held> held;
  std::vector<Findings::Finding> observed;
  // A page and a warning can share a condition.
  std::vector<const health::Problem*> worst_first;
  for (const auto& problem : problems) worst_first.push_back(&problem);
  std::ranges::stable_sort(worst_first, {}, [](const health::Problem* problem) {
    return severity_in_views(*problem) != Severity::critical;
  });
  std::map<ConditionKey, const Findings::Finding*> worded;
  for (const auto& finding : findings.wrong()) {
    if (finding.kind == Kind::consumer) worded.emplace(ConditionKey{finding.what, finding.subject}, &finding);
  }
  for (const auto* next : worst_first) {
    const auto& problem = *next;
    const auto& code = *problem.code;
    const auto& entry = problem.entry;
    const ConditionKey key{std::string(code.what.empty() ? code.name : code.what),
                           subject_of(problem.subject)};
    const bool is_waiting = problem.stage == health::Stage::waiting;
    // A failed round is one condition of the target, and not one for each member.
    if (is_waiting && !round.success && code.severity != Severity::critical) continue;
    // The journal records when a split ended, and not when its alert did.
    if (code.shortest > 0 && problem.state == health::State::healthy) continue;
    auto& [state, severity] = held[key];
    severity = std::max(severity, problem.severity);
    if (state == health::State::failing) continue;
    state = std::min(state, problem.state);
    if (state != health::State::failing || (is_waiting && problem.lasted < entry.delay)) continue;

    Findings::Finding finding{.kind = entry.kind,
                              .what = key.what,
                              .subject = key.subject,
                              .text = entry.statement,
                              .evidence = entry.evidence,
                              .flickers = entry.flickers && is_waiting,
                              .size = entry.size};
    if (finding.text.empty()) {
      if (!worded.contains(key)) continue;
      finding = *worded.at(key);
    }
    finding.severity = severity_in_views(problem);
    finding.alert = code.alert;
    finding.evidence.emplace_back("impact", name(problem.impact));
    if (!problem.first_step.empty()) finding.evidence.emplace_back("first_step", problem.first_step);
    observed.push_back(std::move(finding));
  }
  // An unavailable queue also has a consumer status.
  auto& wrong = findings.wrong();
  std::erase_if(wrong,
                [&held](const auto& finding) { return held.contains({finding.what, finding.subject}); });
  wrong.insert(wrong.begin(), observed.begin(), observed.end());
  // The limits on conditions and events must not drop a page in favour of warnings.
  std::ranges::stable_sort(
      wrong, {}, [](const Findings::Finding& finding) { return finding.severity != Severity::critical; });
  return held;
}

}  // namespace qw::journal
