#include "daemon/alerting/health/consumer_words.hpp"

#include <fmt/format.h>

#include <cmath>
#include <utility>

#include "daemon/core/base/words.hpp"

namespace qw::health {
namespace {

std::string name_topic(const ConsumerRow& row) {
  return (row.queue ? "the queue " : "the topic ") + words::quoted(row.topic);
}

std::string name_clients(std::span<const PartitionOwner> owners) {
  constexpr std::size_t kMaxClients = 5;
  std::vector<std::string> clients;
  for (const auto& owner : owners) {
    clients.push_back(fmt::format(
        "{}{}{}", owner.client_id.empty() ? "a client without an ID" : words::quoted(owner.client_id),
        owner.host.empty() ? "" : " on ", owner.host));
  }
  return words::list(std::move(clients), kMaxClients);
}

/// `2 of 6 partitions (1, 5) of the topic "orders"`
std::string name_part_of_topic(const ConsumerRow& row, const AffectedPartitions& affected) {
  const bool is_whole = affected.ids.empty() || affected.total == 1;
  return is_whole ? name_topic(row) : name_partitions(affected) + " of " + name_topic(row);
}

/// `2 of 6 partitions (1, 5), assigned to "billing-1" on 10.0.0.7`
std::string name_with_owners(const AffectedPartitions& affected) {
  return name_partitions(affected) +
         (affected.owners.empty() ? "" : ", assigned to " + name_clients(affected.owners));
}

std::string describe_extent(const AffectedPartitions& affected) {
  // A single partition without an owner adds nothing.
  if (affected.ids.empty() || (affected.total == 1 && affected.owners.empty())) return "";
  return fmt::format(" This affects {}.", name_with_owners(affected));
}

/// Unlike describe(), it neither repeats the backlog nor advises on the configuration.
std::string explain_status(const ConsumerRow& row) {
  switch (row.status) {
    case ConsumerStatus::ok:
      return row.catch_up_seconds > 0.0
                 ? "it should catch up in about " + words::duration(row.catch_up_seconds.value_or(0))
                 : "it has not been found stopped, stalled or slow";
    case ConsumerStatus::stopped:
      if (!row.members) return "no progress is seen";
      return row.members > 0.0 ? "no member consumes the backlog" : "no consumer is active";
    case ConsumerStatus::stalled:
      return row.queue ? "no progress is seen" : "no offsets are committed";
    case ConsumerStatus::slow:
      return "messages are produced faster than they are consumed";
    case ConsumerStatus::unattended:
      return "no consumer is active";
    default:
      return describe(row);
  }
}

}  // namespace

std::string name_consumers(const ConsumerRow& row) {
  return row.group.empty() ? "the queue " + words::quoted(row.topic)
                           : "the group " + words::quoted(row.group);
}

std::string ConsumerWords::figure(std::string text) const {
  return text.empty() ? text : figures_->emplace_back(std::move(text));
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
  if (row.queue && !row.members)
    return fmt::format("{} shows no progress, and {}. Its consumers are dead or stuck.", consumer(),
                       waiting());
  if (row.queue) return fmt::format("{} has no active consumer, and {}.", consumer(), waiting());
  // More partitions have a backlog as time passes.
  const auto where = figure(name_part_of_topic(row, partitions_with_status(*round_, row)));
  if (row.members.value_or(0) == 0)
    return fmt::format("{} has no members, and {} in {}.", name_consumers(row), waiting(), where);
  return fmt::format("no member of {} consumes {}, and {}.", name_consumers(row), where, waiting());
}

std::string ConsumerWords::stalled_log() const {
  const auto& row = *row_;
  const auto stalled = partitions_with_status(*round_, row);
  auto out = fmt::format("{} is not committing offsets on {}, and {}.", name_consumers(row),
                         name_part_of_topic(row, stalled), waiting());
  if (!stalled.owners.empty())
    return out + fmt::format(" The stalled {} assigned to {}.",
                             words::agree(stalled.ids.size(), "partition is", "partitions are"),
                             name_clients(stalled.owners));
  if (row.members > 0.0)
    out += fmt::format(" It still has {}.", words::count(row.members.value_or(0), "member"));
  return out;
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
  return out + " All of them were delivered but not acknowledged.";
}

/// States the status. Its partitions are left out if they are the ones that the text has already `named`.
std::string ConsumerWords::reason(const AffectedPartitions& named) const {
  const auto& row = *row_;
  const auto affected = partitions_with_status(*round_, row);
  const bool is_known = affected.ids.empty() || affected.ids == named.ids;
  auto text = fmt::format(" Its status is {}{}: {}.", words::quoted(name(row.status)),
                          is_known ? "" : " on " + name_with_owners(affected), explain_status(row));
  // Other statuses can change in every probe round.
  const bool is_lasting = row.status == ConsumerStatus::stopped || row.status == ConsumerStatus::stalled;
  return is_lasting ? text : figure(std::move(text));
}

std::string ConsumerWords::threshold_and_reason(double threshold, const AffectedPartitions& affected) const {
  const auto extent = figure(describe_extent(affected));
  return fmt::format(" The threshold is {}.{}{}", words::duration(threshold), extent, reason(affected));
}

std::string ConsumerWords::status() const {
  const auto& row = *row_;
  const auto extent = [&] { return figure(describe_extent(partitions_with_status(*round_, row))); };
  switch (row.status) {
    case ConsumerStatus::stopped:
      return stopped();
    case ConsumerStatus::stalled:
      return row.queue ? stalled_queue() : stalled_log();
    case ConsumerStatus::blocked:
      return fmt::format("{} is blocked by a producer's open transaction, and {}.{}", consumer(), waiting(),
                         extent());
    case ConsumerStatus::slow:
      return fmt::format(
          "{} is falling behind, and {}. Messages are produced faster than they are consumed.{}", consumer(),
          waiting(), extent());
    default:
      return fmt::format("{} is not making progress, and {}.{}", consumer(), waiting(), reason({}));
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
  const auto behind = partitions_beyond(*round_, row, 0);
  const auto extent = figure(describe_extent(behind));
  if (row.status == ConsumerStatus::rebalancing)
    return fmt::format("{} keeps rebalancing, and {}.{}", consumer(), waiting(), extent);
  return fmt::format("{} is not working off its backlog, and {}.{}{}", consumer(), waiting(), extent,
                     row.status == ConsumerStatus::ok ? "" : reason(behind));
}

std::string ConsumerWords::lag(std::optional<double> threshold) const {
  if (row_->seconds.value_or(0) < 1) return "";
  const bool has_threshold = threshold && std::isfinite(*threshold);
  return fmt::format(" The lag is {}{}.", lag_figure(),
                     has_threshold ? ", and its threshold is " + words::duration(*threshold) : "");
}

std::string ConsumerWords::lagging(double threshold) const {
  const auto& row = *row_;
  const auto backlog = row.messages.value_or(0) < 1 ? "" : ", and " + waiting();
  if (row.seconds.value_or(0) <= 0)
    return fmt::format("{} has shown no progress for more than {}{}.{}", consumer(),
                       words::duration(threshold), backlog, reason({}));
  const auto lag = lag_figure();
  const auto why = threshold_and_reason(threshold, partitions_beyond(*round_, row, threshold));
  if (row.group.empty())
    return fmt::format("the consumers of {} are {} behind{}.{}", consumer(), lag, backlog, why);
  return fmt::format("{} is {} behind on {}{}.{}", name_consumers(row), lag, name_topic(row), backlog, why);
}

std::string ConsumerWords::retention(double seconds_left, double margin) const {
  const auto& row = *row_;
  const auto time = figure(seconds_left < 1 ? "at any moment" : "in about " + words::duration(seconds_left));
  const auto endangered = select_partitions(*round_, row, [margin](const PartitionLag& one) {
    return static_cast<double>(one.retention_seconds) < margin;
  });
  return fmt::format("{}, retention may delete messages of {} that {} has not consumed.{}", time,
                     name_topic(row), row.group.empty() ? "its consumer" : name_consumers(row),
                     threshold_and_reason(margin, endangered));
}

}  // namespace qw::health
