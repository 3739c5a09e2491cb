#include "probes/systems/rabbitmq/rabbitmq_rejects.hpp"

#include <algorithm>
#include <limits>

namespace qw::probes {
namespace {

/// More than two of the broker's default statistics intervals.
constexpr Nanoseconds kRejectSpan = std::chrono::seconds(12);
/// More than the longest statistics interval in common use. Counters that are this old are final.
constexpr Nanoseconds kCountersFinalAfter = std::chrono::seconds(70);
/// Messages in flight that no poll has seen.
constexpr std::int64_t kUnseenInFlight = 10;
constexpr std::uint64_t kLargestPrefetch = std::numeric_limits<std::uint32_t>::max();

}  // namespace

RabbitmqRejects::Counters RabbitmqRejects::counters_of(const wire::RabbitmqQueue& queue) {
  const auto done = queue.done.value_or(0);
  return {.unsettled = queue.delivered - queue.redelivered.value_or(0) - done,
          .undone = queue.published.value_or(0) - done};
}

/// An unsettled message that is not in flight may have been requeued. It cannot have been if the queue is too
/// short to hold it, or if as many messages have left the queue.
std::int64_t RabbitmqRejects::estimate(const Counters& counters, const wire::RabbitmqQueue& queue) const {
  const auto unsettled = counters.unsettled - first_unsettled_;
  const auto depth = queue.messages.value_or(0);
  const auto not_in_queue = static_cast<std::int64_t>(unsettled - depth);
  const auto not_in_flight = static_cast<std::int64_t>(unsettled - queue.unacknowledged.value_or(0));
  const auto left = static_cast<std::int64_t>(counters.undone - depth - first_balance_);
  return std::max({std::int64_t{0}, not_in_queue, std::min(not_in_flight, left)});
}

void RabbitmqRejects::start_span(const wire::RabbitmqQueue& queue, SteadyTime now) {
  span_start_ = now;
  at_span_start_ = counters_of(queue);
  lowest_ = estimate(at_span_start_, queue);
}

void RabbitmqRejects::observe(const wire::RabbitmqQueue& queue, std::optional<std::uint64_t> moved,
                              SteadyTime now) {
  if (moved && moved_ && *moved > *moved_) failed_ += *moved - *moved_;
  moved_ = moved;

  const auto counters = counters_of(queue);
  const auto done = queue.done.value_or(0);
  if (seen_ == SteadyTime() || queue.delivered < delivered_ || done < done_) {
    first_unsettled_ = counters.unsettled;
    first_balance_ = counters.undone - queue.messages.value_or(0);
    counted_ = 0;
    start_span(queue, now);
  }
  if (queue.delivered != delivered_) delivered_at_ = now;
  if (done != done_) done_at_ = now;
  delivered_ = queue.delivered;
  done_ = done;
  seen_ = now;
  const auto in_flight = std::min(queue.unacknowledged.value_or(0), kLargestPrefetch);
  most_in_flight_ = std::max(most_in_flight_, static_cast<std::int64_t>(in_flight));
  // The depth of a growing queue can lag behind the counters at every poll. Messages that were missing at the
  // start of the span, and have appeared in the queue since, are held or waiting and were not rejected.
  lowest_ = std::min({lowest_, estimate(counters, queue), estimate(at_span_start_, queue)});

  // If no counter has changed, the next statistics may still be due.
  const bool busy = done_at_ >= span_start_;
  const bool fresh = busy || delivered_at_ > span_start_;
  if (now - span_start_ < (fresh ? kRejectSpan : kCountersFinalAfter)) return;

  // While acknowledgements arrive, the estimate is off by as much as is in flight.
  const auto certain = lowest_ - (busy ? (2 * most_in_flight_) + kUnseenInFlight : 0);
  if (certain > counted_) {
    (queue.dead_letter_exchange ? failed_ : dropped_) += static_cast<std::uint64_t>(certain - counted_);
    counted_ = certain;
  }
  start_span(queue, now);
}

}  // namespace qw::probes
