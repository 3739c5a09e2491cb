#include "daemon/core/model/consumers.hpp"

#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::health {
namespace {

void find_statuses(Survey& survey) {
  for (const auto* sample : survey.select(metric::kConsumerStatus, is_positive)) {
    const auto status = label(sample, "status");
    if ((status != "blocked" && status != "slow") || is_status_remembered(survey, consumer_of(sample)))
      continue;
    survey.add(status == "slow" ? ProblemCode::consumer_slow : ProblemCode::consumer_blocked, sample, "");
  }
}

/// The series is absent for a group that lags deliberately but stays within the retention.
void find_retention(Survey& survey) {
  for (const auto* sample : survey.select(metric::kConsumerRetentionSeconds)) {
    if (sample->value >= thresholds_of(survey, sample->series->labels).effective(Threshold::retention_margin))
      continue;
    const auto* const backlog = survey.find(metric::kConsumerLagMessages, consumer_of(sample));
    if (backlog != nullptr && backlog->value > 0) survey.add(ProblemCode::retention_overtakes, sample, "");
  }
}

/// A consumer that is restarted often handles a message or a batch before it hangs again.
bool has_backlog_shrunk(const Problem& stall, Survey& survey) {
  const auto* const backlog = survey.find(metric::kConsumerLagMessages, stall.labels);
  if (!stall.backlog || backlog == nullptr || backlog->value <= *stall.backlog / 2) return true;
  return backlog->value < *stall.backlog && stall.absent > kSignalWindow;
}

}  // namespace

Labels consumer_of(const Sample* sample) {
  return {{"consumer_group", std::string(label(sample, "consumer_group"))},
          {"topic", std::string(label(sample, "topic"))}};
}

bool is_status_remembered(Survey& survey, const Labels& consumer) {
  // Such a queue has its purpose, but none of its numbers.
  return survey.find(metric::kConsumerPurpose, consumer) != nullptr &&
         survey.find(metric::kConsumerLagErrorSeconds, consumer) == nullptr;
}

void find_consumer_problems(Survey& survey) {
  find_statuses(survey);
  find_retention(survey);
}

Judgement judge_by_backlog(const Problem& open, Survey& survey) {
  const auto judgement = judge_by_measurement(open, survey);
  const auto* const backlog = survey.find(metric::kConsumerLagMessages, open.labels);
  const bool is_empty = backlog != nullptr && backlog->value == 0;
  return judgement.doubt == Doubt::warm_up && is_empty ? Judgement{State::healthy} : judgement;
}

Judgement judge_consumer_status(const Problem& open, Survey& survey) {
  const auto* const sample = survey.find(metric::kConsumerStatus, open.labels);
  if (sample != nullptr && !survey.is_unknown(open.labels, /*is_measured=*/true)) {
    const auto status = label(sample, "status");
    // The group has lost its offsets, and its own alert takes over. Its backlog is only the last known one.
    if (status == "forgotten") return {State::healthy};
    const bool is_firing_warning = open.stage == Stage::reported && open.code->severity == Severity::warning;
    if (is_firing_warning && (status == "stopped" || status == "stalled"))
      return {State::unknown, Doubt::worse};
    if (status == "unknown" ||
        (status == open.labels.get("status") && is_status_remembered(survey, open.labels)))
      return {State::unknown};
  }
  const auto judgement = judge_by_backlog(open, survey);
  if (judgement.state == State::healthy && !has_backlog_shrunk(open, survey))
    return {State::unknown, Doubt::remains};
  return judgement;
}

}  // namespace qw::health
