#include "daemon/alerting/health/presence.hpp"

#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// Until the signals that compare several rounds find a lasting fault again.
constexpr Nanoseconds kSignalsWarmUp = std::chrono::seconds(30);
constexpr std::uint64_t kWarmUpRounds = 3;

bool has_working_leader(const Problem& problem, Survey& survey) {
  const auto scope = problem.labels.get("scope");
  if (scope.empty() && survey.has_completed("write")) return true;
  if (!survey.select(metric::kLeaderClaim, "scope", scope, is_positive).empty()) return true;
  // In a cluster without leaders, any member that responds can serve the requests.
  return problem.metric == metric::kServiceOutageSeconds && survey.select(metric::kLeaderClaim).empty() &&
         survey.select(metric::kLeaderAbsentSeconds).empty();
}

bool shows_end_of(const Problem& problem, Survey& survey) {
  if (!survey.round().success) return false;
  // The write check pauses while there are two leaders.
  if (problem.code->id == ProblemCode::writes_failing && !survey.has_completed("write") &&
      survey.select(metric::kLeaderClaim, "scope", "", is_positive).size() > 1)
    return false;
  const auto proof = problem.code->proof;
  if (proof == Proof::any_response || (proof == Proof::leader && has_working_leader(problem, survey)))
    return true;

  const auto member = problem.labels.get("member");
  if (!member.empty()) return survey.select(metric::kMemberUp, "member", member, is_zero).empty();

  if (const auto topic = problem.labels.get("topic"); !topic.empty()) {
    const auto statuses = survey.select(problem.metric, "topic", topic, is_positive);
    if (statuses.empty()) return survey.select(metric::kTargetIncomplete, "part", "queues").empty();
    return label(statuses.front(), "status") != "unknown" || survey.round().facts->unanswered.empty();
  }

  const auto scope = problem.labels.get("scope");
  const auto identity = identity_of(problem);
  const auto measures_it = [&identity](const Sample* sample) {
    return std::ranges::all_of(
        identity, [sample](const auto& pair) { return label(sample, pair.first) == pair.second; });
  };
  if (std::ranges::any_of(survey.select(problem.metric, "scope", scope), measures_it)) return true;
  // If nothing is hidden from the daemon, a missing series means that its subject was removed.
  const auto may_hide_it = [&identity](const Warning& warning) {
    // A permanent gap elsewhere must not keep the problem of a subject that can be removed.
    return identity.empty()
               ? warning.reason != GapReason::none
               : warning.reason == GapReason::timeout || warning.reason == GapReason::unavailable;
  };
  if (std::ranges::any_of(survey.round().facts->warnings, may_hide_it)) return false;
  return survey.round().facts->unanswered.empty() &&
         survey.select(metric::kLockUnreadable, "scope", scope).empty();
}

/// Whether one round proves the end of a problem that it could not have found.
bool is_disproved(const Problem& problem, Survey& survey) {
  if (problem.impact == Impact::outage)
    return survey.has_completed(problem.labels.get("operation") == "read" ? "read" : "write");
  return problem.code->group == Group::split && survey.unreachable().empty() &&
         survey.select(metric::kLeaderClaim, "scope", problem.labels.get("scope"), is_positive).size() == 1;
}

bool reports_gap(const Problem& problem) {
  return problem.stage == Stage::reported && (problem.code->id == ProblemCode::monitoring_incomplete ||
                                              problem.code->id == ProblemCode::member_unanswered);
}

}  // namespace

bool has_history(const Subject& target, SteadyTime now) {
  return now - std::max(target.watched_since, target.last_failed) >= kSignalsWarmUp &&
         target.responding_rounds > kWarmUpRounds;
}

bool warns_of_gap(const Subject& target, SteadyTime now) {
  return now - target.last_failed >= kLongestUnknown &&
         find_problem(*target.episodes, reports_gap) != nullptr;
}

Presence presence_of(const Problem& problem, Survey& survey, const Subject& target) {
  const auto& code = *problem.code;
  if (code.severity == Severity::critical && problem.absent >= seconds(kLongestUnknown) &&
      target.warns_of_gap)
    return Presence::recovered;
  // A restart, or another split brain, makes the signal forget the lost data.
  if (problem.lasted < code.period) return Presence::unknown;

  if (code.needs_history && problem.is_restored && !has_history(target, survey.round().finished) &&
      !is_disproved(problem, survey))
    return Presence::unknown;
  return shows_end_of(problem, survey) ? Presence::recovered : Presence::unknown;
}

}  // namespace qw::health
