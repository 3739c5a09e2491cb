#include "daemon/alerting/health/consumer_words.hpp"

#include <fmt/format.h>

#include <cmath>
#include <set>
#include <utility>

#include "daemon/core/base/words.hpp"

namespace qw::health {
namespace {

std::string name_topic(const ConsumerRow& row) {
  return (row.queue ? "the queue " : "the topic ") + words::quoted(row.topic);
}

std::string describe_clients(std::span<const PartitionOwner> owners) {
  std::set<std::string> clients;
  for (const auto& owner : owners) {
    clients.insert(fmt::format(
        "{}{}{}", owner.client_id.empty() ? "a client without an ID" : words::quoted(owner.client_id),
        owner.host.empty() ? "" : " on ", owner.host));
  }
  if (clients.empty()) return "";
  const bool is_one = owners.size() == 1 && owners.front().partitions.size() == 1;
  return fmt::format(" The stalled {} assigned to {}.", is_one ? "partition is" : "partitions are",
                     words::list(std::vector(clients.begin(), clients.end())));
}

}  // namespace

std::string name_consumers(const ConsumerRow& row) {
  return row.group.empty() ? "the queue " + words::quoted(row.topic)
                           : "the group " + words::quoted(row.group);
}

std::string ConsumerWords::figure(std::string text) const {
  return figures_->emplace_back(std::move(text));
}

std::string ConsumerWords::lag_figure() const {
  return figure(fmt::format("{} {}", std::isinf(row_->error_seconds.value_or(0)) ? "at least" : "about",
                            words::duration(row_->seconds.value_or(0))));
}

/// "over 6,000 messages are waiting"
std::string ConsumerWords::waiting() const {
  const double count = row_->messages.value_or(0);
  return (count < 1 ? "messages are" : figure(words::amount(count, "message is", "messages are"))) +
         " waiting";
}

/// The subject of a sentence that does not name the topic otherwise.
std::string ConsumerWords::consumer() const {
  return name_consumers(*row_) + (row_->group.empty() ? "" : " of " + name_topic(*row_));
}

std::string ConsumerWords::stopped() const {
  const auto& row = *row_;
  const auto topic = name_topic(row);
  if (row.queue && !row.members)
    return fmt::format("{} shows no progress, and {}. Its consumers are dead or stuck.", consumer(),
                       waiting());
  if (row.queue) return fmt::format("{} has no active consumer, and {}.", consumer(), waiting());
  if (row.members.value_or(0) == 0)
    return fmt::format("{} has no members, and {} in {}.", name_consumers(row), waiting(), topic);
  const auto partitions = describe_partitions(row);
  return fmt::format("no member of {} consumes {}{}{}, and {}.", name_consumers(row), partitions,
                     partitions.empty() ? "" : " of ", topic, waiting());
}

std::string ConsumerWords::stalled_log(const StalledOwners& owners) const {
  const auto& row = *row_;
  const auto partitions = describe_partitions(row);
  auto out = fmt::format("{} is not committing offsets on {}{}{}, and {}.", name_consumers(row), partitions,
                         partitions.empty() ? "" : " of ", name_topic(row), waiting());
  const auto clients = describe_clients(owners.of(row.group, row.topic));
  if (clients.empty() && row.members > 0.0)
    out += fmt::format(" It still has {}.", words::count(row.members.value_or(0), "member"));
  return out + clients;
}

std::string ConsumerWords::stalled_queue() const {
  const auto& row = *row_;
  const double held = row.unacknowledged.value_or(0);
  // Only a count is known, and a steady backlog looks the same.
  if (held == 0 && !row.seconds)
    return fmt::format("the backlog of {} does not change, and {}. The service does not report any progress.",
                       consumer(), waiting());
  if (held == 0)
    return fmt::format("the consumers of {} are not receiving any messages, although {}.", consumer(),
                       waiting());
  auto out =
      fmt::format("the consumers of {} are not acknowledging their messages, and {}.", consumer(), waiting());
  if (row.messages != row.unacknowledged)
    return out + fmt::format(" Of these, {} delivered but not acknowledged.",
                             figure(words::amount(held, "was", "were")));
  return out +
         " All of them were delivered but not acknowledged. If the consumers keep messages until they are "
         "due, set "
         "`holds_messages`.";
}

std::string ConsumerWords::status(const StalledOwners& owners) const {
  const auto& row = *row_;
  switch (row.status) {
    case ConsumerStatus::stopped:
      return stopped();
    case ConsumerStatus::stalled:
      return row.queue ? stalled_queue() : stalled_log(owners);
    case ConsumerStatus::blocked:
      return fmt::format("{} is blocked by a producer's open transaction, and {}.", consumer(), waiting());
    case ConsumerStatus::slow:
      return fmt::format(
          "{} is falling behind{}, and {}. Messages are produced faster than they are consumed.", consumer(),
          row.affected_partitions > 0 ? " on some partitions" : "", waiting());
    default:
      return fmt::format("{} is not making progress, and {}. Its status is {}: {}.", consumer(), waiting(),
                         words::quoted(name(row.status)), describe_without_counts(row));
  }
}

std::string ConsumerWords::waiting_backlog() const {
  const auto& row = *row_;
  if (row.status == ConsumerStatus::slow && !row.seconds)
    return fmt::format(
        "the backlog of {} grows and never falls, and {}. Only its size is known, so the consumers have "
        "either "
        "stopped or are slower than the producers.",
        consumer(), waiting());
  return fmt::format(
      "{} {}, and {}.", consumer(),
      row.status == ConsumerStatus::rebalancing ? "keeps rebalancing" : "is not working off its backlog",
      waiting());
}

std::string ConsumerWords::lag() const {
  return row_->seconds.value_or(0) < 1 ? "" : fmt::format(" The lag is {}.", lag_figure());
}

std::string ConsumerWords::lagging() const {
  const auto& row = *row_;
  const auto lag = lag_figure();
  const auto backlog = row.messages.value_or(0) < 1 ? "" : ", and " + waiting();
  if (row.group.empty()) return fmt::format("the consumers of {} are {} behind{}.", consumer(), lag, backlog);
  return fmt::format("{} is {} behind on {}{}.", name_consumers(row), lag, name_topic(row), backlog);
}

std::string ConsumerWords::retention(double seconds_left) const {
  const auto& row = *row_;
  const auto time = figure(seconds_left < 1 ? "at any moment" : "in about " + words::duration(seconds_left));
  return fmt::format("{}, retention may delete messages of {} that {} has not consumed.", time,
                     name_topic(row), row.group.empty() ? "its consumer" : name_consumers(row));
}

}  // namespace qw::health
