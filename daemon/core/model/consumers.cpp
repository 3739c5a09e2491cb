#include "daemon/core/model/consumers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

constexpr std::array<std::string_view, kConsumerStatuses> kNames{
    "truncated",  "lossy",       "stopped",   "forgotten",    "poison",  "failing", "stalled",
    "unattended", "abandoned",   "blocked",   "rebalancing",  "rewound", "slow",    "leaderless",
    "unknown",    "uncommitted", "recreated", "unsubscribed", "parked",  "ok"};

using Field = std::optional<double> ConsumerRow::*;
constexpr std::pair<std::string_view, Field> kOfTopic[] = {
    {metric::kConsumerLagMessages, &ConsumerRow::messages},
    {metric::kConsumerLagSeconds, &ConsumerRow::seconds},
    {metric::kConsumerLagErrorSeconds, &ConsumerRow::error_seconds},
    {metric::kConsumerLagBlockedMessages, &ConsumerRow::blocked},
    {metric::kConsumerLostMessagesTotal, &ConsumerRow::lost},
    {metric::kConsumerBeyondEndMessages, &ConsumerRow::beyond_end},
    {metric::kConsumerPartitionsUnknown, &ConsumerRow::unknown_partitions},
    {metric::kConsumerCatchUpSeconds, &ConsumerRow::catch_up_seconds},
    {metric::kConsumerRetentionSeconds, &ConsumerRow::retention_seconds},
    {metric::kConsumerMembers, &ConsumerRow::members},
    {metric::kConsumerUnacknowledgedMessages, &ConsumerRow::unacknowledged},
    {metric::kConsumerDroppedMessagesTotal, &ConsumerRow::dropped},
};

std::string messages(double count) {
  return fmt::format("{:.0f} message{}", count, count == 1 ? "" : "s");
}
std::string waiting(const ConsumerRow& row) {
  return row.messages ? messages(*row.messages) + (*row.messages == 1 ? " is pending" : " are pending")
                      : "messages are pending";
}
std::string waited(const ConsumerRow& row) {
  return row.messages ? "a backlog of " + messages(*row.messages) : "a backlog";
}

std::string_view scheduling_hint(const ConsumerRow& row) {
  if (row.messages != row.unacknowledged) return "";
  return "; the broker cannot distinguish stuck messages from scheduled ones, so set 'holds_messages' if the "
         "consumers keep messages until they are due";
}

/// Empty: the words for a log fit.
std::string describe_queue(const ConsumerRow& row) {
  const auto held = row.unacknowledged.value_or(0);
  if (row.status == ConsumerStatus::stopped && !row.members)
    return waiting(row) + ", and no progress is seen; the consumers are dead or stuck";
  if (row.status == ConsumerStatus::stopped) return "no consumer is active, and " + waiting(row);
  if (row.status == ConsumerStatus::uncommitted) return "no consumer has ever read the queue";
  if (row.status == ConsumerStatus::leaderless)
    return "no messages can be delivered: the queue has crashed, has no leader, or is cut off from its "
           "origin";
  if (row.status == ConsumerStatus::forgotten)
    return "the server deleted the inactive consumer and its position, and messages are unconsumed";
  if (row.status == ConsumerStatus::unknown)
    return held > 0
               ? "the broker counts no acknowledgements for these consumers, so their progress is unknown"
               : "the queue could not be measured";
  if (row.status == ConsumerStatus::lossy && row.lost)
    return fmt::format("at least {} {} removed unread", messages(*row.lost), *row.lost == 1 ? "was" : "were");
  if (row.status == ConsumerStatus::parked && row.purpose_inferred)
    return "the queue's name or settings suggest that it needs no consumer";
  if (row.status != ConsumerStatus::stalled) return "";
  // Only a count is known, and a steady backlog looks the same.
  if (held == 0 && !row.seconds)
    return waiting(row) + ", and their number does not change; the service does not report any progress";
  if (held == 0) return waiting(row) + ", and consumers are not receiving any";
  return fmt::format("{}, including {:.0f} delivered but not acknowledged{}", waiting(row), held,
                     scheduling_hint(row));
}

/// Empty if the status applies to all partitions, or its usual description already fits a part.
std::string describe_some_partitions(const ConsumerRow& row) {
  if (row.affected_partitions == 0) return "";
  const auto partitions = fmt::format("{} of {} partitions", row.affected_partitions, row.partitions);
  const std::string_view have = row.affected_partitions == 1 ? "has" : "have";
  if (row.status == ConsumerStatus::stalled)
    return fmt::format("{} {} not advanced, and {}", partitions, have, waiting(row));
  if (row.status == ConsumerStatus::stopped && row.members > 0.0)
    return fmt::format("{} {} no consumer, and {}", partitions, have, waiting(row));
  if (row.status == ConsumerStatus::slow)
    return "messages are produced faster than they are consumed on " + partitions;
  return "";
}

}  // namespace

std::string name_consumer(std::string_view group, std::string_view topic) {
  return group.empty() ? std::string(topic) : fmt::format("{} on {}", group, topic);
}

std::string_view name(ConsumerStatus status) {
  return kNames[static_cast<std::size_t>(status)];
}

std::string_view purpose_name(QueueUse use) {
  switch (use) {
    case QueueUse::parking:
      return "parked";
    case QueueUse::dead_letters:
      return "dead_letters";
    case QueueUse::delaying:
      return "delay";
    case QueueUse::reply:
      return "reply";
    case QueueUse::work:
    case QueueUse::unread:
      break;
  }
  return "work";
}

std::optional<ConsumerStatus> consumer_status(std::string_view name) {
  const auto found = std::ranges::find(kNames, name);
  if (found == kNames.end()) return std::nullopt;
  return static_cast<ConsumerStatus>(found - kNames.begin());
}

std::vector<ConsumerRow> consumers_of(std::span<const Sample> samples) {
  std::map<std::pair<std::string_view, std::string_view>, ConsumerRow> rows;
  std::map<std::string_view, double> members;
  for (const auto& [series, value] : samples) {
    const auto family = series->family->name;
    if (!family.starts_with(metric::kConsumerPrefix)) continue;
    const auto group = series->labels.get("consumer_group"), topic = series->labels.get("topic");
    if (family == metric::kConsumerMembers && topic.empty()) members[group] = value;
    if (topic.empty() || !series->labels.get("partition").empty()) continue;
    if (family == metric::kConsumerPartitions) {
      auto& row = rows[{group, topic}];
      (series->labels.has("state", "all") ? row.partitions : row.affected_partitions) =
          static_cast<std::size_t>(value);
    }
    if (family == metric::kConsumerStatus) {
      if (value == 1) {
        rows[{group, topic}].status =
            consumer_status(series->labels.get("status")).value_or(ConsumerStatus::unknown);
      }
      continue;
    }
    if (family == metric::kConsumerPurpose) {
      auto& row = rows[{group, topic}];
      row.purpose = series->labels.get("kind");
      row.purpose_inferred = series->labels.get("source") == "inferred";
    }
    const auto known = std::ranges::find(kOfTopic, family, &std::pair<std::string_view, Field>::first);
    if (known != std::end(kOfTopic)) rows[{group, topic}].*known->second = value;
  }
  std::vector<ConsumerRow> out;
  out.reserve(rows.size());
  for (auto& [key, row] : rows) {
    row.group = key.first;
    row.topic = key.second;
    row.queue = row.members || row.unacknowledged || !row.purpose.empty();
    if (row.queue && row.purpose.empty()) row.purpose = purpose_name(QueueUse::work);
    if (const auto count = members.find(key.first); count != members.end()) row.members = count->second;
    out.push_back(std::move(row));
  }
  const auto rank = [](const ConsumerRow& row) {
    return std::tuple(row.status, -row.seconds.value_or(0), std::string_view(row.group),
                      std::string_view(row.topic));
  };
  std::ranges::sort(out, {}, rank);
  return out;
}

std::string describe(const ConsumerRow& row) {
  if (auto words = row.queue ? describe_queue(row) : describe_some_partitions(row); !words.empty())
    return words;
  switch (row.status) {
    case ConsumerStatus::poison:
      return "a message is redelivered repeatedly and never acknowledged" +
             (row.messages > 1 ? fmt::format("; {:.0f} more queued behind it", *row.messages - 1) : "");
    case ConsumerStatus::failing:
      return row.dropped > 0.0 ? fmt::format("consumers reject messages; at least {} dropped",
                                             messages(*row.dropped) + (*row.dropped == 1 ? " was" : " were"))
                               : "most messages fail and are moved to an error, dead-letter or retry queue";
    case ConsumerStatus::unattended:
      return "no consumer is active, and " + waiting(row) +
             "; set 'purpose' to say whether the queue needs one";
    case ConsumerStatus::abandoned:
      return "consumers are making progress, but an old message is still unacknowledged";
    case ConsumerStatus::parked:
      return "the queue intentionally has no consumers";
    case ConsumerStatus::truncated:
      return fmt::format("the committed offset is {} past the end of the log, so the log has lost messages",
                         messages(row.beyond_end.value_or(1)));
    case ConsumerStatus::lossy:
      return fmt::format(
          "{} deleted by retention before being consumed",
          row.lost ? messages(*row.lost) + (*row.lost == 1 ? " was" : " were") : "messages were");
    case ConsumerStatus::stopped:
      return fmt::format("{}, and {}",
                         row.members.value_or(0) > 0 ? "no member of the group consumes the topic"
                                                     : "the group has no members",
                         waiting(row));
    case ConsumerStatus::forgotten:
      return fmt::format(
          "the group lost its committed offsets with {}; it will reprocess or skip messages, depending on "
          "its offset reset policy",
          waited(row));
    case ConsumerStatus::stalled:
      return fmt::format(
          "{}{}, and no offsets are committed; a consumer is stuck, keeps failing on one "
          "message, or commits less often than 'consumer_window' allows",
          row.members ? fmt::format("{:.0f} member{} {} in the group, ", *row.members,
                                    *row.members == 1 ? "" : "s", *row.members == 1 ? "is" : "are")
                      : "",
          waiting(row));
    case ConsumerStatus::blocked:
      return fmt::format(
          "{} blocked by a producer's open transaction",
          row.blocked ? messages(*row.blocked) + (*row.blocked == 1 ? " is" : " are") : "the backlog is");
    case ConsumerStatus::rebalancing:
      return "the group is rebalancing, and consumption is paused";
    case ConsumerStatus::rewound:
      return "the committed offset moved backwards; offsets were reset, or old offsets were committed";
    case ConsumerStatus::slow:
      return "messages are produced faster than they are consumed";
    case ConsumerStatus::leaderless:
      return "a partition has no leader, so it cannot be read or written";
    case ConsumerStatus::unknown:
      return row.unknown_partitions.value_or(0) > 0
                 ? fmt::format("{:.0f} of the partitions could not be queried", *row.unknown_partitions)
                 : "the consumer could not be queried or was not observed for long enough, or its backlog "
                   "may contain no readable messages";
    case ConsumerStatus::uncommitted:
      return "the group has never committed an offset";
    case ConsumerStatus::recreated:
      return "the topic was deleted and recreated, so earlier committed offsets no longer apply";
    case ConsumerStatus::unsubscribed:
      return "the group no longer subscribes to this topic";
    case ConsumerStatus::ok:
      break;
  }
  if (row.messages.value_or(0) == 0) return "no backlog";
  return row.catch_up_seconds ? "catching up" : "keeping up";
}

}  // namespace qw
