#include "daemon/model/consumers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "daemon/model/metric_names.hpp"

namespace qw {
namespace {

constexpr std::array<std::string_view, kConsumerStatuses> kNames{
    "truncated",   "lossy",       "stopped",      "forgotten", "poison",     "stalled",
    "blocked",     "rebalancing", "rewound",      "slow",      "leaderless", "unknown",
    "uncommitted", "recreated",   "unsubscribed", "parked",    "ok"};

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
};

std::string messages(double count) {
  return fmt::format("{:.0f} message{}", count, count == 1 ? "" : "s");
}
std::string waiting(const ConsumerRow& row) {
  return row.messages ? messages(*row.messages) + (*row.messages == 1 ? " waits" : " wait") : "messages wait";
}
std::string waited(const ConsumerRow& row) {
  return row.messages ? messages(*row.messages) + " waited" : "messages waited";
}

/// Empty: the words for a log fit.
std::string describe_queue(const ConsumerRow& row) {
  const auto held = row.unacknowledged.value_or(0);
  if (row.status == ConsumerStatus::stopped) return "no consumer is there, and " + waiting(row);
  if (row.status == ConsumerStatus::uncommitted) return "nobody has ever read it";
  if (row.status != ConsumerStatus::stalled) return "";
  if (held == 0) return waiting(row) + ", and consumers take none";
  return fmt::format("{}, of which consumers have taken {:.0f} and do not acknowledge them", waiting(row),
                     held);
}

}  // namespace

std::string name_consumer(std::string_view group, std::string_view topic) {
  return group.empty() ? std::string(topic) : fmt::format("{} on {}", group, topic);
}

std::string_view name(ConsumerStatus status) {
  return kNames[static_cast<std::size_t>(status)];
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
    if (family == metric::kConsumerStatus) {
      if (value == 1) {
        rows[{group, topic}].status =
            consumer_status(series->labels.get("status")).value_or(ConsumerStatus::unknown);
      }
      continue;
    }
    const auto known = std::ranges::find(kOfTopic, family, &std::pair<std::string_view, Field>::first);
    if (known != std::end(kOfTopic)) rows[{group, topic}].*known->second = value;
  }
  std::vector<ConsumerRow> out;
  out.reserve(rows.size());
  for (auto& [key, row] : rows) {
    row.group = key.first;
    row.topic = key.second;
    row.queue = row.members || row.unacknowledged;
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
  if (auto words = row.queue ? describe_queue(row) : ""; !words.empty()) return words;
  switch (row.status) {
    case ConsumerStatus::poison:
      return "a message is handed out again and again, and never done" +
             (row.messages > 1 ? fmt::format("; {:.0f} more wait behind it", *row.messages - 1) : "");
    case ConsumerStatus::parked:
      return "it has no consumers on purpose";
    case ConsumerStatus::truncated:
      return fmt::format("it has committed {} beyond the end of the log: the log has lost messages",
                         messages(row.beyond_end.value_or(1)));
    case ConsumerStatus::lossy:
      return fmt::format(
          "{} deleted before it read them: retention has overtaken it",
          row.lost ? messages(*row.lost) + (*row.lost == 1 ? " was" : " were") : "messages were");
    case ConsumerStatus::stopped:
      return fmt::format(
          "{}, and {}",
          row.members.value_or(0) > 0 ? "none of the group's members reads it" : "nobody is in the group",
          waiting(row));
    case ConsumerStatus::forgotten:
      return fmt::format(
          "its place was forgotten while {}: it will read all again or skip them, as it is set to",
          waited(row));
    case ConsumerStatus::stalled:
      return fmt::format("{} in the group, {}, and nothing is committed: it hangs, or fails on one message",
                         row.members
                             ? fmt::format("{:.0f} member{} {}", *row.members, *row.members == 1 ? "" : "s",
                                           *row.members == 1 ? "is" : "are")
                             : "members are",
                         waiting(row));
    case ConsumerStatus::blocked:
      return fmt::format("{} a transaction that a producer has left open",
                         row.blocked
                             ? messages(*row.blocked) + (*row.blocked == 1 ? " belongs to or waits behind"
                                                                           : " belong to or wait behind")
                             : "what waits belongs to");
    case ConsumerStatus::rebalancing:
      return "its members are sharing out the partitions again; nobody reads meanwhile";
    case ConsumerStatus::rewound:
      return "it went back to earlier messages: offsets were reset, or old ones committed";
    case ConsumerStatus::slow:
      return "it reads, but less than comes in";
    case ConsumerStatus::leaderless:
      return "a partition has no leader: nobody can read or write it";
    case ConsumerStatus::unknown:
      return row.unknown_partitions.value_or(0) > 0
                 ? fmt::format("{:.0f} of its partitions could not be asked", *row.unknown_partitions)
                 : "it could not be asked, or not for long enough to judge; or what waits may be no messages";
    case ConsumerStatus::uncommitted:
      return "it has never committed anything";
    case ConsumerStatus::recreated:
      return "the topic was deleted and made again: what it had committed counts no more";
    case ConsumerStatus::unsubscribed:
      return "its members read this topic no more";
    case ConsumerStatus::ok:
      break;
  }
  if (row.messages.value_or(0) == 0) return "it has read everything";
  return row.catch_up_seconds ? "it is catching up" : "it keeps up";
}

}  // namespace qw
