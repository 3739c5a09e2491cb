#pragma once
#include <cstdint>
#include <optional>
#include "daemon/core/base/time.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {

/// Counts the failed messages of one queue, for which RabbitMQ has no counter. A rejected message was
/// delivered, was never acknowledged, and is gone. Channels and queues report their statistics at different
/// times, so only a difference that lasts is counted, and the result is a lower bound.
class RabbitmqRejects {
 public:
  /// `moved`: the publish counter of the queue's error queues, if it has any.
  void observe(const wire::RabbitmqQueue& queue, std::optional<std::uint64_t> moved, SteadyTime now);

  /// Rejected without a dead-letter exchange.
  std::uint64_t dropped() const { return dropped_; }
  /// Dead-lettered, or published to an error queue.
  std::uint64_t failed() const { return failed_; }
  SteadyTime last_seen() const { return seen_; }

 private:
  /// From the statistics of channels. They wrap around, so only their differences have a meaning.
  struct Counters {
    std::uint64_t unsettled = 0;  ///< first deliveries that were not acknowledged
    std::uint64_t undone = 0;     ///< published and not acknowledged, including expired and purged messages
  };
  static Counters counters_of(const wire::RabbitmqQueue& queue);
  /// Uses only the depths of `queue`.
  std::int64_t estimate(const Counters& counters, const wire::RabbitmqQueue& queue) const;
  void start_span(const wire::RabbitmqQueue& queue, SteadyTime now);

  // At the first poll, or when the counters last started again.
  std::uint64_t first_unsettled_ = 0, first_balance_ = 0;
  std::uint64_t delivered_ = 0, done_ = 0;
  std::optional<std::uint64_t> moved_;
  Counters at_span_start_;
  std::int64_t lowest_ = 0;  ///< of the estimates in this span
  std::int64_t counted_ = 0, most_in_flight_ = 0;
  std::uint64_t dropped_ = 0, failed_ = 0;
  SteadyTime seen_, span_start_, delivered_at_, done_at_;
};

}  // namespace qw::probes
