#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/affected_partitions.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {
namespace {

using Pair = std::pair<std::string_view, std::string_view>;  // group and topic

Pair pair_of(const Sample& sample) {
  return {sample.series->labels.get("consumer_group"), sample.series->labels.get("topic")};
}

std::string name_of(const Pair& pair) {
  return subject_of(name_consumer(pair.first, pair.second));
}

/// Nothing: it is not wrong. A group that never committed may be new.
std::optional<Severity> severity_of(ConsumerStatus status) {
  switch (status) {
    case ConsumerStatus::truncated:
    case ConsumerStatus::lossy:
    case ConsumerStatus::leaderless:
      return Severity::critical;
    case ConsumerStatus::stopped:  // the verdict raises it for a consumer that is expected to run
    case ConsumerStatus::forgotten:
    case ConsumerStatus::poison:
    case ConsumerStatus::failing:
    case ConsumerStatus::unattended:
    case ConsumerStatus::abandoned:
    case ConsumerStatus::stalled:
    case ConsumerStatus::blocked:
    case ConsumerStatus::slow:
    case ConsumerStatus::rewound:
      return Severity::warning;
    case ConsumerStatus::rebalancing:
    case ConsumerStatus::recreated:
      return Severity::info;
    case ConsumerStatus::unknown:
    case ConsumerStatus::uncommitted:
    case ConsumerStatus::unsubscribed:
    case ConsumerStatus::parked:
    case ConsumerStatus::ok:
      break;
  }
  return std::nullopt;
}

std::string_view alert_for(ConsumerStatus status) {
  using enum ConsumerStatus;
  static constexpr std::pair<ConsumerStatus, std::string_view> kAlerts[] = {
      {truncated, "QuorumwatchTopicTruncated"},    {lossy, "QuorumwatchMessagesLost"},
      {stopped, "QuorumwatchConsumerStopped"},     {leaderless, "QuorumwatchPartitionsLeaderless"},
      {forgotten, "QuorumwatchConsumerForgotten"}, {poison, "QuorumwatchConsumerPoisoned"},
      {failing, "QuorumwatchConsumerFailing"},     {unattended, "QuorumwatchQueueUnattended"},
      {abandoned, "QuorumwatchMessagesAbandoned"}, {stalled, "QuorumwatchConsumerStalled"},
      {blocked, "QuorumwatchConsumerBlocked"},     {slow, "QuorumwatchConsumerSlow"}};
  for (const auto& [reported, alert] : kAlerts) {
    if (reported == status) return alert;
  }
  return {};
}

Evidence evidence_of(const ConsumerRow& row) {
  Evidence out{{std::string(metric::kConsumerStatus), std::string(name(row.status))}};
  add_evidence(out, metric::kConsumerLagMessages, row.messages);
  add_evidence(out, metric::kConsumerLagSeconds, row.seconds);
  add_evidence(out, metric::kConsumerMembers, row.members);
  add_evidence(out, metric::kConsumerLagBlockedMessages, row.blocked);
  add_evidence(out, metric::kConsumerBeyondEndMessages, row.beyond_end);
  add_evidence(out, metric::kConsumerRetentionSeconds, row.retention_seconds);
  return out;
}

/// The rows of these groups and topics alone: of thousands few are in trouble.
std::vector<ConsumerRow> rows_of(const Picked& samples, const std::set<Pair>& wanted) {
  if (wanted.empty()) return {};
  std::set<std::string_view> groups;
  for (const auto& [group, topic] : wanted) groups.insert(group);
  std::vector<Sample> some;
  for (const auto* list : {&samples.consumer_statuses, &samples.consumers}) {
    for (const auto* sample : *list) {
      const auto pair = pair_of(*sample);
      if (pair.second.empty() ? groups.contains(pair.first) : wanted.contains(pair)) some.push_back(*sample);
    }
  }
  return consumers_of(some);
}

/// What would be too many labels.
std::string name_culprit(const ConsumerRow& row, const Backlog* said) {
  if (said == nullptr) return "";
  if (row.status == ConsumerStatus::poison && !said->message.empty()) {
    return said->deliveries == 0 ? fmt::format(" ({})", said->message)
                                 : fmt::format(" ({}, delivered {} times)", said->message, said->deliveries);
  }
  return said->holder.empty() ? ""
                              : fmt::format("; {} has held a message for {}", said->holder,
                                            spoken_duration(seconds(said->held)));
}

void find_status(const Round& round, const ConsumerRow& row, const Backlog* said, Findings& out) {
  const auto severity = severity_of(row.status);
  if (!severity) return;
  const auto owners = describe_owners(partitions_with_status(round, row).owners);
  out.notes.push_back(
      {.kind = Kind::consumer,
       .severity = *severity,
       .what = std::string(name(row.status)),
       .subject = name_of(Pair{row.group, row.topic}),
       .text = fmt::format("{}; {}{}{}", name(row.status), describe(row), name_culprit(row, said),
                           owners.empty() ? "" : fmt::format("; {} {}", name(row.status), owners)),
       .evidence = evidence_of(row),
       .size = row.messages,
       .alert = std::string(alert_for(row.status))});
}

void find_counts(const Picked& samples, Counters& counters, Findings& out) {
  for (const auto* sample : samples.rebalances) {
    const double count = counters.rise(*sample);
    if (count <= 0) continue;
    out.events.push_back(
        {.kind = Kind::consumer,
         .severity = Severity::info,
         .what = "rebalanced",
         .subject = subject_of(pair_of(*sample).first),
         .text = fmt::format("consumer group rebalanced{}",
                             count == 1 ? "" : fmt::format(" {:.0f} times", count)),
         .evidence = {{std::string(metric::kConsumerRebalancesTotal), print_number(sample->value)}}});
  }
  for (const auto* sample : samples.lost) {
    const double count = counters.rise(*sample);
    if (count <= 0) continue;
    out.events.push_back(
        {.kind = Kind::consumer,
         .severity = Severity::critical,
         .what = "messages_lost",
         .subject = name_of(pair_of(*sample)),
         .text = fmt::format(
             "{}{:.0f} {} deleted before the group read {}",
             system_profile(sample->series->labels.get("system")).counts_all_lost_messages ? "" : "at least ",
             count, plural(count, "message was", "messages were"), plural(count, "it", "them")),
         .evidence = {{std::string(metric::kConsumerLostMessagesTotal), print_number(sample->value)}},
         .alert = std::string(alert_for(ConsumerStatus::lossy))});
  }
}

}  // namespace

void lower_losses_of_unused_consumers(std::span<const std::pair<Labels, bool>> consumers_in_use,
                                      const health::Policy& policy, Findings& findings) {
  const auto alert = alert_for(ConsumerStatus::lossy);
  std::vector<Finding*> losses;
  for (auto* list : {&findings.events, &findings.notes}) {
    for (auto& finding : *list) {
      if (finding.alert == alert) losses.push_back(&finding);
    }
  }
  if (losses.empty()) return;
  std::set<std::string> unused;
  for (const auto& [labels, is_in_use] : consumers_in_use) {
    if (!is_in_use) unused.insert(name_of(Pair{labels.get("consumer_group"), labels.get("topic")}));
  }
  // The last rule of this name is the one for unused consumers. An override can make it a page.
  const auto rule = policy.plain_alerts.find(alert);
  const auto highest = rule == policy.plain_alerts.end() ? Severity::warning
                                                         : health::severity_of_label(rule->second.severity);
  for (auto* loss : losses) {
    if (unused.contains(loss->subject)) loss->severity = std::min(loss->severity, highest);
  }
}

void find_consumers(const Round& round, const Picked& samples, Memory& memory, Findings& out) {
  std::set<Pair> wanted;
  for (const auto* sample : samples.consumer_statuses) {
    const auto status = consumer_status(sample->series->labels.get("status"));
    if (status && severity_of(*status) && wanted.size() < kMaxRecorded) wanted.insert(pair_of(*sample));
  }
  std::map<Pair, const Backlog*> backlogs;
  for (const auto& one : round.facts->backlogs) {
    if (wanted.contains({one.group, one.topic})) backlogs[{one.group, one.topic}] = &one;
  }
  for (const auto& row : rows_of(samples, wanted))
    find_status(round, row, backlogs[{row.group, row.topic}], out);
  find_counts(samples, memory.counters, out);
}

}  // namespace qw::journal
