#include "daemon/alerting/health/presence.hpp"

#include <cmath>

#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/unlisted_voters.hpp"

namespace qw::health {
namespace {

/// Until the signals that compare several rounds find a lasting fault again.
constexpr Nanoseconds kSignalsWarmUp = std::chrono::seconds(30);
constexpr std::uint64_t kWarmUpRounds = 3;
/// In seconds. The windows of the consumer signals and of the loss ratio are this long by default.
constexpr double kSignalWindow = 60;

bool has_working_leader(const Problem& problem, Survey& survey) {
  const auto scope = problem.labels.get("scope");
  if (scope.empty() && survey.has_completed("write")) return true;
  if (!survey.select(metric::kLeaderClaim, "scope", scope, is_positive).empty()) return true;
  // In a cluster without leaders, any member that responds can serve the requests.
  return problem.metric == metric::kServiceOutageSeconds && survey.select(metric::kLeaderClaim).empty() &&
         survey.select(metric::kLeaderAbsentSeconds).empty();
}

bool shows_end_of(const Problem& problem, Survey& survey) {
  // The write check pauses while there are two leaders.
  if (problem.code->id == ProblemCode::writes_failing && !survey.has_completed("write") &&
      survey.select(metric::kLeaderClaim, "scope", "", is_positive).size() > 1)
    return false;
  // The failure has spread to the whole cluster.
  if (problem.is_partial && !survey.select(metric::kServiceOutageSeconds, "operation", "read").empty())
    return false;
  const auto proof = problem.code->proof;
  if (proof == Proof::any_response || (proof == Proof::leader && has_working_leader(problem, survey)))
    return true;

  const auto scope = problem.labels.get("scope");
  const auto member = problem.labels.get("member");
  const auto identity = identity_of(problem);
  const auto is_measured = [&] {
    // Other members and the signals go on reporting about a member that does not respond.
    if (!member.empty()) return !survey.coverage().unreachable.contains(member);
    return std::ranges::any_of(survey.select(problem.metric, "scope", scope), [&](const Sample* sample) {
      return std::ranges::all_of(
          identity, [sample](const auto& pair) { return label(sample, pair.first) == pair.second; });
    });
  };
  if (survey.coverage().is_unknown(identity, is_measured)) return false;
  if (is_measured()) return true;
  // The subject was removed. The cluster itself cannot be, so any gap may hide it.
  const auto is_gap = [](const Warning& warning) { return warning.reason != GapReason::none; };
  return survey.select(metric::kLockUnreadable, "scope", scope).empty() &&
         (!identity.empty() || std::ranges::none_of(survey.round().facts->warnings, is_gap));
}

/// Whether one round proves the end of a problem that it could not have found.
bool is_disproved(const Problem& problem, Survey& survey) {
  if (problem.impact == Impact::outage)
    return survey.has_completed(problem.labels.get("operation") == "read" ? "read" : "write");
  return problem.code->group == Group::split && survey.round().facts->unanswered.empty() &&
         describe_unlisted_voters(survey.round().facts->warnings).empty() &&
         survey.select(metric::kLeaderClaim, "scope", problem.labels.get("scope"), is_positive).size() == 1;
}

double threshold_of_lag(const Problem& problem, const Survey& survey) {
  const auto specs = threshold_specs();
  const auto threshold = std::ranges::find(specs, problem.code->alert, &ThresholdSpec::alert)->threshold;
  return thresholds_of(survey, problem.labels).effective(threshold);
}

/// The threshold of a lag that is only a lower bound in this round, and otherwise nothing.
std::optional<double> threshold_of_bounded_lag(const Problem& problem, Survey& survey) {
  const bool is_of_replica = problem.code->metric == metric::kReplicationLagSeconds;
  if (!is_of_replica && problem.code->metric != metric::kConsumerLagSeconds) return std::nullopt;
  const auto* const bound = survey.find(
      is_of_replica ? metric::kReplicationLagIsLowerBound : metric::kConsumerLagErrorSeconds, problem.labels);
  if (bound == nullptr || !(is_of_replica ? bound->value > 0 : std::isinf(bound->value))) return std::nullopt;
  const double threshold = threshold_of_lag(problem, survey);
  return std::isinf(threshold) ? std::nullopt : std::optional(threshold);
}

/// For how many seconds a new probe must observe the subject before its silence about the problem counts.
double warm_up_of(const Problem& problem, Survey& survey, bool is_measured) {
  // The lag starts again at 0, and a stuck subject passes the threshold only after that time.
  if (const auto threshold = threshold_of_bounded_lag(problem, survey)) return *threshold + kSignalWindow;
  if (const auto* backlog = survey.find(metric::kConsumerLagMessages, problem.labels);
      backlog != nullptr && backlog->value == 0)
    return 0;
  if (problem.code->needs_history) return std::max(kSignalWindow, problem.code->wait);
  return is_measured ? 0 : kSignalWindow;
}

/// A consumer that is restarted often handles a message or a batch before it hangs again.
bool has_backlog_shrunk(const Problem& stall, Survey& survey) {
  const auto* const backlog = survey.find(metric::kConsumerLagMessages, stall.labels);
  if (!stall.backlog || backlog == nullptr || backlog->value <= *stall.backlog / 2) return true;
  return backlog->value < *stall.backlog && stall.absent > kSignalWindow;
}

Evidence evidence_of_measurement(const Problem& problem, Survey& survey) {
  const auto* const measurement = survey.find(problem.code->metric, problem.labels);
  const bool is_measured = measurement != nullptr;
  auto subject = problem.labels;
  // Without a leader, the lag is absent or only a lower bound, and depends on the members that are missing.
  const bool lacks_leader =
      problem.code->metric == metric::kReplicationLagSeconds &&
      survey.select(metric::kLeaderClaim, "scope", subject.get("scope"), is_positive).empty();
  if (lacks_leader) subject.set("member", "");
  // The spread of the clocks leaves out those that cannot be read.
  const auto is_read = [&survey](const std::string& member) {
    return !survey.select(metric::kClockOffsetSeconds, "member", member).empty();
  };
  const bool is_complete = is_measured && std::ranges::all_of(problem.witnesses, is_read) &&
                           !(lacks_leader && threshold_of_bounded_lag(problem, survey));
  if (survey.coverage().is_unknown(subject, [is_complete] { return is_complete; })) return Evidence::missing;
  if (problem.code->metric == metric::kConsumerStatus && is_measured) {
    const auto status = label(measurement, "status");
    // The group has lost its offsets, and its own alert takes over. Its backlog is only the last known one.
    if (status == "forgotten") return Evidence::ended;
    if (status == "unknown" || (status == subject.get("status") && is_status_remembered(survey, subject)))
      return Evidence::missing;
  }
  // The ratio is still high, but rests on too few packets to confirm the problem.
  if (problem.code->id == ProblemCode::heavy_packet_loss && is_measured && measurement->value > kHeavyLoss)
    return Evidence::missing;
  // The same for a lag whose error has grown.
  if (problem.code->id == ProblemCode::consumer_lag_long && is_measured &&
      measurement->value > threshold_of_lag(problem, survey))
    return Evidence::missing;
  if (problem.is_restored && problem.warmed_up < warm_up_of(problem, survey, is_measured))
    return Evidence::warming_up;
  return has_backlog_shrunk(problem, survey) ? Evidence::ended : Evidence::unchanged;
}

}  // namespace

bool has_history(const Subject& target, SteadyTime now) {
  return now - std::max(target.watched_since, target.last_failed) >= kSignalsWarmUp &&
         target.responding_rounds > kWarmUpRounds;
}

Evidence evidence_for(const Problem& problem, Survey& survey, const Subject& target) {
  const auto& code = *problem.code;
  // A restart, or another split brain, makes the signal forget the lost data.
  if (!survey.round().success || problem.lasted < code.period) return Evidence::awaited;
  if (code.is_measured()) return evidence_of_measurement(problem, survey);

  if (code.needs_history && problem.is_restored && !has_history(target, survey.round().finished) &&
      !is_disproved(problem, survey))
    return Evidence::missing;
  return shows_end_of(problem, survey) ? Evidence::ended : Evidence::missing;
}

}  // namespace qw::health
