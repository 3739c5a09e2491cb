#include "daemon/alerting/health/conditions/finders.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::journal {

void find_all(const Round& round, Picker& picker, Memory& memory, Findings& findings) {
  Evidence evidence{{std::string(metric::kProbeSuccess), round.success ? "1" : "0"}};
  if (!round.success) {
    findings.holds({.kind = Kind::target,
                    .severity = Severity::critical,
                    .what = std::string(kTargetDown),
                    .subject = "",
                    .text = fmt::format("{}: {}", health::kTargetDownText, sanitize(round.reason, kMaxText)),
                    .evidence = std::move(evidence)});
    return;
  }
  findings.fine(Kind::target, kTargetDown, "", "target is responding again", std::move(evidence));
  memory.counters.begin();
  const auto picked = picker.pick(round);
  find_silent_members(round, findings);
  find_warnings(round, findings);
  find_unmonitored_parts(round, memory, findings);
  find_another_cluster(round, memory, findings);
  find_leadership(picked, memory, findings);
  find_locks(picked, findings);
  find_replication(picked, findings);
  find_consumers(round, picked, memory, findings);
  find_wires(picked, findings);
  find_clocks(picked, memory, findings);
  find_states(round, picked, memory, findings);
}

std::map<ConditionKey, health::Presence> apply_verdict(Findings& findings, const health::Problems& problems) {
  std::map<ConditionKey, health::Presence> held;
  if (problems.empty()) return held;
  auto& wrong = findings.wrong();
  std::map<ConditionKey, std::size_t> places;
  for (std::size_t i = 0; i < wrong.size(); ++i) places.try_emplace({wrong[i].what, wrong[i].subject}, i);

  for (const auto& problem : problems) {
    const auto& code = *problem.code;
    const ConditionKey key{std::string(code.what.empty() ? code.name : code.what),
                           subject_of(problem.subject)};
    const bool is_waiting = problem.stage == health::Stage::waiting;
    const bool is_observed = problem.presence == health::Presence::observed;
    // Every restart of a member causes a short monitoring gap.
    if (is_observed && is_waiting && code.severity != Severity::critical && !places.contains(key)) continue;
    if (is_observed || !places.contains(key)) held[key] = problem.presence;
    if (!is_observed) continue;

    const auto [place, is_new] = places.try_emplace(key, wrong.size());
    if (is_new)
      wrong.push_back({.what = key.what, .subject = key.subject, .text = problem.text, .evidence = {}});
    auto& finding = wrong[place->second];
    finding.severity = is_waiting ? std::min(finding.severity, problem.severity) : problem.severity;
    finding.flickers = finding.flickers && is_waiting;
    finding.evidence.emplace_back("impact", name(problem.impact));
    if (!problem.first_step.empty()) finding.evidence.emplace_back("first_step", problem.first_step);
  }
  return held;
}

}  // namespace qw::journal
