#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "daemon/alerting/health/consumer_limits.hpp"
#include "daemon/alerting/health/consumer_words.hpp"
#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

void set_lag(Problem& problem, const ConsumerRow& row) {
  // Without a lag, the value is the problem's age, for which the messages have waited too.
  const bool is_exact = row.seconds && !std::isinf(row.error_seconds.value_or(0));
  problem.value = row.seconds;
  // Slow consumers may have finished every message that waited when the problem began.
  if (!row.seconds && row.status == ConsumerStatus::slow) problem.value = 0;
  problem.precision = is_exact ? "about" : "at least";
}

std::string first_step_for(const Problem& problem, const ConsumerRow& row, const ConsumerLimits& limits) {
  using enum ConsumerStatus;
  const auto code = problem.code->id;
  if (row.status == stopped && limits.expectation == Expectation::none &&
      problem.code->severity != Severity::critical)
    return fmt::format(
        "Check whether the consumers of {} should be running. If they should, start them, and do not purge "
        "the backlog. If they are no longer used, exclude them from the target.",
        name_consumers(row));
  if (code == ProblemCode::consumer_stopped ? row.status != stalled
                                            : row.status == stopped && code != ProblemCode::consumer_hung)
    return fmt::format("Check why the consumers of {} stopped, and start them. Do not purge the backlog.",
                       name_consumers(row));
  if (row.status == blocked) return "Find the producer that has the open transaction, and read its log.";
  if (code == ProblemCode::consumer_slow)
    return "Check whether the producers have become faster or the consumers slower.";
  if (row.status == stalled || problem.code->metric == metric::kConsumerStatus)
    return "Read the log of the consumer that is not advancing. It may be stuck, or keep failing on one "
           "message. Do not skip messages or purge the backlog.";
  if (code == ProblemCode::consumer_lag_long)
    return fmt::format(
        "Check whether the consumers of {} are running and making progress. If they are only too slow, add "
        "consumers.",
        name_consumers(row));
  return "Check on the status page whether the lag is falling. If it is not, check that the consumers are "
         "running, and read their logs.";
}

void describe_status(Problem& problem, const Round& round, const ConsumerRow& row,
                     const ConsumerLimits& limits) {
  const ConsumerWords wording(round, row, problem.figures);
  const bool pages = problem.code->severity == Severity::critical;
  // A page does not depend on the status, which may be too hopeful to describe it.
  auto text = pages && row.status > ConsumerStatus::blocked ? wording.waiting_backlog() : wording.status();
  text += pages ? wording.lag() : wording.lag(limits.warning);
  problem.text.insert(0, text);
  problem.first_step = first_step_for(problem, row, limits);
  set_lag(problem, row);
  if (problem.precision == "about") problem.built_up_in = row.seconds;
  if (problem.labels.get("status") == "stalled") problem.backlog = row.messages;
}

/// The value of the problem is the lag that the finder has judged, or the pause that stands in for it.
void describe_lag(Problem& problem, const Round& round, ConsumerRow row, const ConsumerLimits& limits) {
  const double threshold =
      problem.code->id == ProblemCode::consumer_lag_long ? limits.critical : limits.warning;
  const double lag = problem.value.value_or(0);
  if (row.seconds < lag) row.seconds.reset();
  problem.text.insert(0, ConsumerWords(round, row, problem.figures).lagging(threshold));
  problem.first_step = first_step_for(problem, row, limits);
  set_lag(problem, row);
  problem.value = lag;
  problem.entry = {
      .kind = journal::Kind::consumer,
      .statement = fmt::format("{}{} {}; the threshold is {}",
                               problem.precision == "about" ? "" : "at least ", spoken_duration(lag),
                               row.seconds ? "behind" : "without progress", spoken_duration(threshold)),
      .evidence = {{std::string(row.seconds ? metric::kConsumerLagSeconds : metric::kConsumerPauseSeconds),
                    journal::print_number(lag)}},
      .size = lag};
}

void describe_retention(Problem& problem, const Survey& survey, const ConsumerRow& row) {
  const double left = std::max(0.0, row.retention_seconds.value_or(0));
  const double margin = thresholds_of(survey, problem.labels).effective(Threshold::retention_margin);
  problem.text.insert(0, ConsumerWords(survey.round(), row, problem.figures).retention(left, margin));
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

/// As a pattern in single quotes that matches only this name.
std::string quote_as_pattern(std::string_view name) {
  constexpr std::string_view kSpecial = R"(\.+*?()|[]{}^$)";
  std::string out = "'";
  for (const char letter : name) {
    if (kSpecial.contains(letter)) out += '\\';
    if (letter == '\'') out += '\'';
    out += letter;
  }
  return out + "'";
}

/// The configuration that makes a consumer page, or keeps a scheduled job quiet. It begins with a space, or
/// is empty.
std::string suggest_declaration(const Round& round, const Problem& problem, const ConsumerRow& row) {
  // Only the first entry that matches applies.
  const auto add = [&](std::string_view key) {
    if (round.tuning && round.tuning->find(row.group, row.topic) != nullptr)
      return fmt::format("add `{}` to its entry in `consumers`", key);
    return fmt::format("add `{{match: {}, {}}}` to `consumers`",
                       quote_as_pattern(row.group.empty() ? row.topic : row.group), key);
  };
  if (problem.code->id == ProblemCode::retention_near)
    return fmt::format(" The consumer has not been seen in regular use. To page for it, {}.",
                       add("purpose: work"));
  if (problem.code->id != ProblemCode::consumer_lagging) return "";
  return fmt::format(
      " If it should always run, {}. If it is a scheduled job, set a `consumer_window` above its period "
      "there instead.",
      add("purpose: work"));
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
        metric::kConsumerMembers, metric::kConsumerPartitions, metric::kConsumerCatchUpSeconds,
        metric::kConsumerPurpose, metric::kConsumerUnacknowledgedMessages, metric::kConsumerRetentionSeconds})
    add(survey.select(name));

  std::map<ConsumerName, ConsumerRow> out;
  for (auto& row : consumers_of(samples)) {
    if (const auto name = wanted.find({row.group, row.topic}); name != wanted.end())
      out.emplace(*name, std::move(row));
  }
  return out;
}

void describe_consumer_problems(Survey& survey, const ConsumerHistories& histories) {
  const auto name_of = [](const Problem& problem) {
    return ConsumerName(problem.labels.get("consumer_group"), problem.labels.get("topic"));
  };
  std::set<ConsumerName> wanted;
  for (const auto& problem : survey.found()) {
    if (is_of_consumer(problem)) wanted.insert(name_of(problem));
  }
  if (wanted.empty()) return;

  auto rows = consumer_rows(survey, wanted);
  const auto& round = survey.round();
  for (auto& problem : survey.found()) {
    if (!is_of_consumer(problem)) continue;
    const auto [group, topic] = name_of(problem);
    const auto& row = rows[{group, topic}];
    const auto limits =
        limits_of(round.tuning.get(), find_history(histories, consumer_key(group, topic)), group, topic);
    if (problem.code->metric == metric::kConsumerStatus) {
      describe_status(problem, round, row, limits);
    } else if (problem.code->metric == metric::kConsumerLagSeconds) {
      describe_lag(problem, round, row, limits);
    } else {
      describe_retention(problem, survey, row);
    }
    problem.text += describe_claimed_age(survey, problem);
    if (limits.expectation == Expectation::none) problem.text += suggest_declaration(round, problem, row);
  }
}

}  // namespace qw::health
