#include "daemon/alerting/health/waits.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// Beyond the failover time: three failed rounds at the default interval.
constexpr double kConfirmation = 10;
/// For a missing leader or quorum while the write check succeeds, as it does without a Kafka controller.
constexpr double kWaitWhileServing = 60;
constexpr double kWaitForNewLeader = 30;
/// A burst of messages raises RabbitMQ's memory alarm for a few seconds, until the consumers catch up.
constexpr double kWaitForMemoryAlarm = 30;

void set_wait(Problem& problem, double wait, WaitReason reason) {
  problem.wait = wait;
  problem.wait_reason = reason;
}

void wait_at_least(Problem& problem, double wait, WaitReason reason) {
  if (wait > problem.wait) set_wait(problem, wait, reason);
}

bool has_code(const Problem& problem, std::initializer_list<ProblemCode> ids) {
  return std::ranges::count(ids, problem.code->id) > 0;
}

/// A leader that is cut off reports a lost quorum until the other voters have replaced it.
bool can_replace_leader(Survey& survey, std::string_view scope) {
  const auto unreachable = static_cast<double>(survey.round().facts->unanswered.size());
  return !survey.select(metric::kLeaderClaim, "scope", scope, is_positive).empty() &&
         2 * (unreachable + 1) < survey.leadership(scope).voters.value_or(0);
}

/// `longest` is how long the other outages of this round are tolerated.
void allow_own_failover(Problem& problem, Survey& survey, double longest) {
  using enum ProblemCode;
  const auto& round = survey.round();
  const auto failover = round.facts->traits.failover_time;
  const auto scope = problem.labels.get("scope");

  if (has_code(problem, {target_down}) && !failover && survey.is_refused()) {
    // Unlike a timeout, a refusal is no sign of a passing overload.
    problem.wait = kConfirmation;
  } else if (has_code(problem, {target_down, quorum_lost, commits_hang})) {
    if (has_code(problem, {quorum_lost}) && can_replace_leader(survey, scope))
      set_wait(problem, kWaitForNewLeader, WaitReason::failover);
    if (failover) problem.wait = std::min(problem.wait, seconds(*failover) + kConfirmation);
    // A probe that timed out has been failing since its round began.
    problem.wait -= std::min(seconds(round.finished - round.started), kConfirmation / 2);
  } else if (has_code(problem, {no_leader, lock_not_held})) {
    set_wait(problem, survey.leadership(scope).absent_limit_seconds.value_or(problem.wait),
             WaitReason::failover);
  } else if (has_code(problem, {writes_failing, reads_failing})) {
    const auto operation = problem.labels.get("operation");
    for (const auto* limit : survey.select(metric::kServiceOutageLimitSeconds, "operation", operation))
      problem.wait = limit->value;
    // Members refuse requests during an election. Only the limit of the write check allows for that.
    if (operation != "write" || survey.select(metric::kServiceChecked, "operation", operation).empty())
      wait_at_least(problem, longest, WaitReason::failover);
  }
  if (has_code(problem, {quorum_lost, no_leader, lock_not_held}) && scope.empty() &&
      survey.has_completed("write"))
    wait_at_least(problem, kWaitWhileServing, WaitReason::still_serving);
}

/// The signals already allow for it while a leader is missing, or requests to a reachable member time out.
void allow_external_failover(Problem& problem, const Round& round) {
  using enum ProblemCode;
  const auto failover = round.facts->traits.external_failover_time;
  const bool is_symptom =
      round.success ? has_code(problem, {commits_hang, quorum_lost, slots_unserved, partitions_leaderless,
                                         shards_leaderless, under_min_isr, ranges_unavailable})
                    : has_code(problem, {target_down, target_unobserved, writes_failing, reads_failing});
  if (failover && is_symptom)
    wait_at_least(problem, seconds(*failover) + kConfirmation, WaitReason::failover);
}

void set_wait_of_cause(Problem& problem, double watched) {
  // If the other hosts are really down, the members on this one have an outage.
  if (problem.code->id == ProblemCode::monitor_isolated && !problem.labels.get("host").empty())
    problem.wait = code_of(ProblemCode::quorum_lost).wait;
  if (problem.impact == Impact::blind && watched < kWaitWhenBlind)
    wait_at_least(problem, kWaitWhenBlind, WaitReason::starting);
  // The targets' clocks have already counted the wait.
  if (problem.is_recurring) problem.wait = 0;
}

}  // namespace

void set_waits(Problems& problems, const WaitContext& context, const Policy& policy) {
  double longest = 0;
  for (auto& problem : problems) {
    const auto& code = *problem.code;
    set_wait(problem, code.wait, WaitReason::confirmation);
    if (context.survey == nullptr) {
      set_wait_of_cause(problem, context.watched);
    } else {
      allow_own_failover(problem, *context.survey, longest);
      allow_external_failover(problem, context.survey->round());
    }
    if (code.id == ProblemCode::alarm_active && problem.target.system == "rabbitmq" &&
        problem.labels.get("alarm") == "memory")
      problem.wait = kWaitForMemoryAlarm;
    // The diagnosis of the path takes a few rounds.
    if (code.id == ProblemCode::packet_loss) problem.wait = kHoldOfWarnings;
    if (code.impact == Impact::outage && !code.is_measured() && problem.labels.get("scope").empty())
      longest = std::max(longest, problem.wait);

    // A warning is due in the round that is nearest to its wait, so that a long interval does not delay it.
    if (!code.has_timers_of_page()) problem.wait -= std::min(context.interval / 2, problem.wait / 10);
    if (problem.impact != code.impact) wait_at_least(problem, kWaitWhenBlind, WaitReason::blindness);
    if (const auto wait = policy.wait_of(code)) set_wait(problem, *wait, WaitReason::overridden);
  }
}

}  // namespace qw::health
