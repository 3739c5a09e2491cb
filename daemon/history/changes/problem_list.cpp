#include "daemon/history/changes/problem_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/alerting/health/episode.hpp"
#include "daemon/alerting/health/explanation.hpp"
#include "daemon/core/base/prose.hpp"

namespace qw::journal {
namespace {

/// The targets for which the alert of a cause pages.
std::set<TargetId> find_paged_targets(const health::Verdict& verdict) {
  std::set<TargetId> out;
  for (const auto& cause : verdict.problems_of({})) {
    if (cause.is_firing() && cause.severity == Severity::critical)
      out.insert(cause.affected.begin(), cause.affected.end());
  }
  return out;
}

/// A page that may never come counts as a warning.
Severity severity_in_views(const health::Problem& problem, bool does_cause_page) {
  const bool is_waiting = problem.stage == health::Stage::waiting;
  if (is_waiting && problem.lasted < problem.entry.delay) return Severity::info;
  const bool is_doubtful =
      problem.is_excused() ? !does_cause_page : is_waiting && problem.entry.may_be_routine;
  return is_doubtful ? std::min(problem.severity, Severity::warning) : problem.severity;
}

ListedProblem listed_problem(const health::Problem& problem, const health::Policy& policy) {
  const auto& code = *problem.code;
  const auto& entry = problem.entry;
  ListedProblem out{{.kind = entry.kind,
                     .severity = Severity::info,
                     .what = std::string(code.what.empty() ? code.name : code.what),
                     .subject = subject_of(problem.subject),
                     .text = shorten(entry.statement.empty() ? problem.text : entry.statement, kMaxText),
                     .evidence = entry.evidence,
                     .flickers = entry.flickers && problem.stage == health::Stage::waiting,
                     .size = entry.size,
                     .alert = std::string(code.alert),
                     .labels = problem.labels}};
  out.target = problem.target;
  out.id = symptom_hash(out.target, out.what, out.subject);
  out.impact = problem.impact;
  out.since = problem.since;
  out.first_step = problem.first_step;
  out.alert_severity = problem.severity;
  out.is_disabled = !policy.alerts.empty() && !policy.severities.contains(code.alert);
  // A report of lost data describes the past, so no later probe needs to confirm it.
  if (problem.state == health::State::unknown && code.period == 0) out.unknown_since = problem.last_observed;
  if (problem.state == health::State::healthy) out.recovered_since = problem.last_observed;
  if (problem.state == health::State::failing && !problem.is_firing() && policy.alerts.contains(&code))
    out.why_unsent = health::describe_stage(problem);
  out.is_brief =
      problem.stage == health::Stage::waiting &&
      problem.lasted < (entry.flickers ? std::max(seconds(kShortestRecorded), entry.delay) : entry.delay);
  out.is_over = code.shortest > 0 && problem.state == health::State::healthy;
  out.ends_unconfirmed = health::will_end_without_evidence(problem);
  return out;
}

std::vector<ListedProblem> list_of_verdict(const Round& round, const health::Problems& problems,
                                           const health::Verdict& verdict) {
  const bool does_cause_page = std::ranges::any_of(problems, &health::Problem::is_excused) &&
                               find_paged_targets(verdict).contains(round.target);
  const bool does_page = std::ranges::any_of(problems, [](const health::Problem& problem) {
    return problem.stage != health::Stage::waiting && problem.severity == Severity::critical;
  });
  std::vector<ListedProblem> out;
  for (const auto& problem : problems) {
    auto& listed = out.emplace_back(listed_problem(problem, verdict.policy()));
    listed.severity = severity_in_views(problem, does_cause_page);
    // Its wait is paused, so no page is on its way.
    if (round.success && listed.unknown_since && !does_page)
      listed.severity = std::min(listed.severity, Severity::warning);
    // A failed round is one problem of the target, and not one for each member.
    if (!round.success && problem.stage == health::Stage::waiting && !listed.unknown_since &&
        problem.code->severity != Severity::critical) {
      listed.severity = Severity::info;
      listed.is_brief = true;
    }
  }
  std::ranges::stable_sort(out, {}, [](const ListedProblem& problem) {
    return std::tuple(problem.recovered_since.has_value(), problem.unknown_since.has_value(),
                      -std::to_underlying(problem.severity));
  });
  return out;
}

}  // namespace

std::uint64_t symptom_hash(const TargetId& target, std::string_view what, std::string_view subject) {
  return stable_hash(fmt::format("{} {} {} {}", target.system, target.name, what, subject));
}

ProblemList list_problems(const Round& round, const health::Problems& problems, std::vector<Finding> notes,
                          const health::Verdict& verdict, const ProblemList& before) {
  ProblemList out;
  std::set<std::uint64_t> listed;
  for (auto& problem : list_of_verdict(round, problems, verdict)) {
    listed.insert(problem.id);
    out.push_back(std::make_shared<const ListedProblem>(std::move(problem)));
  }

  std::map<std::uint64_t, WallTime> starts;
  for (const auto& earlier : before) {
    starts.emplace(earlier->id, earlier->since);
    if (round.success || !earlier->is_note) continue;
    auto note = *earlier;
    note.unknown_since = note.unknown_since.value_or(round.at);
    out.push_back(std::make_shared<const ListedProblem>(std::move(note)));
  }
  for (auto& finding : notes) {
    ListedProblem note{std::move(finding)};
    note.target = round.target;
    note.id = symptom_hash(note.target, note.what, note.subject);
    if (!listed.insert(note.id).second) continue;
    note.text = shorten(note.text, kMaxText);
    note.since = starts.try_emplace(note.id, round.at).first->second;
    note.is_note = true;
    note.is_brief = note.flickers && round.at - note.since < kShortestRecorded;
    out.push_back(std::make_shared<const ListedProblem>(std::move(note)));
  }
  return out;
}

ProblemList list_waiting_causes(const health::Verdict& verdict) {
  ProblemList out;
  for (const auto& cause : verdict.problems_of({})) {
    if (!cause.is_firing())
      out.push_back(std::make_shared<const ListedProblem>(listed_problem(cause, verdict.policy())));
  }
  return out;
}

}  // namespace qw::journal
