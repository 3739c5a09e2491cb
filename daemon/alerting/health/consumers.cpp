#include "daemon/core/model/consumers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "daemon/alerting/health/consumer_pages.hpp"
#include "daemon/alerting/health/consumer_words.hpp"
#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/stalled_owners.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::health {
namespace {

/// Matching every consumer against the configured patterns would cost more than the rest of the round.
double lowest_lag_threshold(const Tuning* tuning) {
  const auto lowest_in = [](const Thresholds& set) {
    return std::min(set.effective(Threshold::consumer_lag), set.effective(Threshold::consumer_lag_critical));
  };
  if (tuning == nullptr) return lowest_in({});
  double lowest = lowest_in(tuning->thresholds);
  for (const auto& entry : tuning->consumers) lowest = std::min(lowest, lowest_in(entry.thresholds));
  return lowest;
}

void find_statuses(Survey& survey) {
  using enum ProblemCode;
  for (const auto* sample : survey.select(metric::kConsumerStatus, is_positive)) {
    const auto status = label(sample, "status");
    if (status == "ok" || is_status_remembered(survey, consumer_of(sample))) continue;
    if (status == "stalled") survey.add(consumer_stalled, sample, "");
    if (status == "blocked") survey.add(consumer_blocked, sample, "");
    if (status == "slow") survey.add(consumer_slow, sample, "");
    // A Redis list goes from stalled to stopped, and routes rely on its first alert.
    if (status == "stopped" && survey.round().target.system == "redis" &&
        label(sample, "consumer_group").empty()) {
      auto& stall = survey.add(consumer_stalled, sample, "");
      stall.labels.set("status", "stalled");
      stall.implied_by = ConsumerStatus::stopped;
    }
  }
}

/// A job that does not join its group commits at its checkpoints. While it keeps that pace, the age of its
/// commits is not lag.
bool keeps_its_pace(Survey& survey, const Sample* lag, std::string_view status) {
  const auto* const pause = survey.find(metric::kConsumerAllowedPauseSeconds, consumer_of(lag));
  if (pause != nullptr && lag->value < pause->value) return true;
  const auto* const members =
      survey.find(metric::kConsumerMembers, {{"consumer_group", std::string(label(lag, "consumer_group"))}});
  return status == "ok" && members != nullptr && members->value == 0;
}

/// A scheduled job declares with its own `consumer_window` how long its backlog may wait.
bool is_within_declared_window(const Survey& survey, const Sample* lag) {
  const auto& tuning = survey.round().tuning;
  const auto* const entry =
      tuning ? tuning->find(label(lag, "consumer_group"), label(lag, "topic")) : nullptr;
  return entry != nullptr && entry->window && lag->value < seconds(*entry->window);
}

double least_lag_of(const Survey& survey, const Sample* lag) {
  const auto& listing = survey.round().consumers;
  const auto key = consumer_key(label(lag, "consumer_group"), label(lag, "topic"));
  const auto found = std::ranges::lower_bound(listing, key, {}, &ConsumerActivity::key);
  return found != listing.end() && found->key == key ? found->least_lag : 0;
}

/// A message that arrived during a gap in the probes may be much younger than its estimate, so a page needs
/// the whole range of the error to exceed the threshold.
State state_of_long_lag(Survey& survey, const Sample* lag, double threshold) {
  if (lag->value <= threshold) return State::healthy;
  const auto* const error = survey.find(metric::kConsumerLagErrorSeconds, consumer_of(lag));
  // An infinite error marks a lower bound.
  const bool is_certain = error == nullptr || std::isinf(error->value) ||
                          lag->value - error->value > threshold || least_lag_of(survey, lag) > threshold;
  return is_certain ? State::failing : State::unknown;
}

void find_lag(Survey& survey) {
  const double lowest = lowest_lag_threshold(survey.round().tuning.get());
  for (const auto* sample : survey.select(metric::kConsumerLagSeconds)) {
    if (sample->value <= lowest) continue;
    const auto set = thresholds_of(survey, sample->series->labels);
    if (state_of_long_lag(survey, sample, set.effective(Threshold::consumer_lag_critical)) == State::failing)
      survey.add(ProblemCode::consumer_lag_long, sample, "");
    if (sample->value <= set.effective(Threshold::consumer_lag)) continue;

    // A configured threshold has no exceptions.
    const bool is_default = !set[Threshold::consumer_lag];
    const auto* const current = survey.find(metric::kConsumerStatus, consumer_of(sample));
    const auto status = current != nullptr ? label(current, "status") : "";
    if (is_default && (keeps_its_pace(survey, sample, status) || is_within_declared_window(survey, sample)))
      continue;
    auto& lag = survey.add(ProblemCode::consumer_lagging, sample, "");
    if (is_default && survey.round().target.system != "kafka") lag.implied_by = consumer_status(status);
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

void set_lag(Problem& problem, const ConsumerRow& row) {
  // Without a lag, the value is the problem's age, for which the messages have waited too.
  const bool is_exact = row.seconds && !std::isinf(row.error_seconds.value_or(0));
  problem.value = row.seconds;
  // Slow consumers may have finished every message that waited when the problem began.
  if (!row.seconds && row.status == ConsumerStatus::slow) problem.value = 0;
  problem.precision = is_exact ? "about" : "at least";
}

std::string step_for_status(const Problem& problem, const ConsumerRow& row) {
  if (problem.code->id == ProblemCode::consumer_inactive)
    return fmt::format(
        "Check whether the consumers of {} should be running. If they should, start them, and do not purge "
        "the backlog. If they are no longer used, exclude them from the target.",
        name_consumers(row));
  if (problem.code->id == ProblemCode::consumer_stopped && row.status != ConsumerStatus::stalled)
    return fmt::format("Check why the consumers of {} stopped, and start them. Do not purge the backlog.",
                       name_consumers(row));
  if (problem.code->id == ProblemCode::consumer_blocked)
    return "Find the producer that has the open transaction, and read its log.";
  if (problem.code->id == ProblemCode::consumer_slow)
    return "Check whether the producers have become faster or the consumers slower.";
  return "Read the log of the consumer that is not advancing. It may be stuck, or keep failing on one "
         "message. "
         "Do not skip messages or purge the backlog.";
}

void describe_status(Problem& problem, const ConsumerRow& row, const StalledOwners& stalled) {
  const ConsumerWords wording(row, problem.figures);
  // A page does not depend on the status, which may be too hopeful to describe it.
  const bool has_own_words =
      problem.code->severity != Severity::critical || row.status <= ConsumerStatus::blocked;
  problem.text.insert(0,
                      (has_own_words ? wording.status(stalled) : wording.waiting_backlog()) + wording.lag());
  problem.first_step = step_for_status(problem, row);
  set_lag(problem, row);
  if (problem.precision == "about") problem.built_up_in = row.seconds;
  if (problem.labels.get("status") == "stalled") problem.backlog = row.messages;
}

void describe_lag(Problem& problem, const ConsumerRow& row, const Thresholds& set) {
  const bool pages = problem.code->id == ProblemCode::consumer_lag_long;
  const auto threshold =
      spoken_duration(set.effective(pages ? Threshold::consumer_lag_critical : Threshold::consumer_lag));
  problem.text.insert(0, ConsumerWords(row, problem.figures).lagging());
  problem.first_step =
      pages ? fmt::format(
                  "Check whether the consumers of {} are running and making progress. If they are "
                  "only too slow, add consumers.",
                  name_consumers(row))
            : "Check on the status page whether the lag is falling. If it is not, check that the consumers "
              "are running, and read their logs.";
  set_lag(problem, row);
  const double lag = row.seconds.value_or(0);
  problem.entry = {.kind = journal::Kind::consumer,
                   .statement = fmt::format("{}{} behind; the threshold is {}",
                                            problem.precision == "about" ? "" : "at least ",
                                            spoken_duration(lag), threshold),
                   .evidence = {{problem.metric, journal::print_number(lag)}},
                   .size = lag};
}

void describe_retention(Problem& problem, const ConsumerRow& row) {
  const double left = std::max(0.0, row.retention_seconds.value_or(0));
  problem.text.insert(0, ConsumerWords(row, problem.figures).retention(left));
  problem.first_step = fmt::format(
      "If there is enough disk space, double the retention of {} to gain time. Then find out why its "
      "consumers are behind.",
      words::quoted(row.topic));
  problem.value = left;
  problem.entry = {.kind = journal::Kind::consumer,
                   .statement = "retention may delete unconsumed messages in " + spoken_duration(left),
                   .evidence = {{problem.metric, journal::print_number(left)}},
                   .size = std::nullopt};
}

/// A lower bound does not show whether the backlog is a minute or a month old.
std::string describe_claimed_age(Survey& survey, const Problem& problem) {
  const auto* const stamp = survey.find(metric::kConsumerOldestMessageTimestampSeconds, problem.labels);
  if (problem.precision != "at least" || stamp == nullptr || stamp->value <= 0 ||
      stamp->value > seconds(survey.round().at))
    return "";
  const auto text = format_time(WallTime(std::chrono::seconds(std::llround(stamp->value))));
  return fmt::format(" According to its producer, the oldest message is from about {} {} UTC.",
                     text.substr(0, 10), text.substr(11, 5));
}

bool is_of_consumer(const Problem& problem) {
  return problem.code->metric.starts_with(metric::kConsumerPrefix);
}

/// A consumer that is restarted often handles a message or a batch before it hangs again.
bool has_backlog_shrunk(const Problem& stall, Survey& survey) {
  const auto* const backlog = survey.find(metric::kConsumerLagMessages, stall.labels);
  if (!stall.backlog || backlog == nullptr || backlog->value <= *stall.backlog / 2) return true;
  return backlog->value < *stall.backlog && stall.absent > kSignalWindow;
}

}  // namespace

std::map<ConsumerName, ConsumerRow> consumer_rows(const Survey& survey,
                                                  const std::set<ConsumerName>& wanted) {
  std::vector<Sample> samples;
  const auto add = [&](const Survey::Selection& selection) {
    for (const auto* sample : selection) {
      const auto topic = label(sample, "topic");
      if (topic.empty() || wanted.contains({label(sample, "consumer_group"), topic}))
        samples.push_back(*sample);
    }
  };
  add(survey.select(metric::kConsumerStatus, is_positive));
  for (const auto name :
       {metric::kConsumerLagMessages, metric::kConsumerLagSeconds, metric::kConsumerLagErrorSeconds,
        metric::kConsumerMembers, metric::kConsumerPartitions, metric::kConsumerPartitionStatus,
        metric::kConsumerPurpose, metric::kConsumerUnacknowledgedMessages, metric::kConsumerRetentionSeconds})
    add(survey.select(name));

  std::map<ConsumerName, ConsumerRow> out;
  for (auto& row : consumers_of(samples)) {
    if (const auto name = wanted.find({row.group, row.topic}); name != wanted.end())
      out.emplace(*name, std::move(row));
  }
  return out;
}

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
  find_lag(survey);
  find_retention(survey);
}

void describe_consumer_problems(Survey& survey) {
  const auto name_of = [](const Problem& problem) {
    return ConsumerName(problem.labels.get("consumer_group"), problem.labels.get("topic"));
  };
  std::set<ConsumerName> wanted;
  for (const auto& problem : survey.found()) {
    if (is_of_consumer(problem)) wanted.insert(name_of(problem));
  }
  if (wanted.empty()) return;

  auto rows = consumer_rows(survey, wanted);
  const StalledOwners stalled(survey.round());
  for (auto& problem : survey.found()) {
    if (!is_of_consumer(problem)) continue;
    const auto& row = rows[name_of(problem)];
    if (problem.code->metric == metric::kConsumerStatus) {
      describe_status(problem, row, stalled);
    } else if (problem.code->metric == metric::kConsumerLagSeconds) {
      describe_lag(problem, row, thresholds_of(survey, problem.labels));
    } else {
      describe_retention(problem, row);
    }
    problem.text += describe_claimed_age(survey, problem) + suggest_declaration(survey, problem);
  }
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
    if (status == "unknown" ||
        (status == open.labels.get("status") && is_status_remembered(survey, open.labels)))
      return {State::unknown};
  }
  const auto judgement = judge_by_backlog(open, survey);
  if (judgement.state == State::healthy && !has_backlog_shrunk(open, survey))
    return {State::unknown, Doubt::remains};
  return judgement;
}

Judgement judge_consumer_lag(const Problem& open, Survey& survey) {
  const bool pages = open.code->id == ProblemCode::consumer_lag_long;
  const double threshold = thresholds_of(survey, open.labels)
                               .effective(pages ? Threshold::consumer_lag_critical : Threshold::consumer_lag);
  const auto* const lag = survey.find(metric::kConsumerLagSeconds, open.labels);
  if (survey.is_unknown(open.labels, lag != nullptr)) return {State::unknown};
  if (pages && lag != nullptr && state_of_long_lag(survey, lag, threshold) != State::healthy)
    return {State::unknown};
  // The bound of a new probe starts at 0, so a stuck consumer passes the threshold only after that time.
  const auto* const error = survey.find(metric::kConsumerLagErrorSeconds, open.labels);
  if (error != nullptr && std::isinf(error->value) && !std::isinf(threshold))
    return healthy_after_warm_up(open, threshold + kSignalWindow);
  return judge_by_backlog(open, survey);
}

}  // namespace qw::health
