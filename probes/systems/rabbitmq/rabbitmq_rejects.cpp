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

// These wrap around, so only their differences have a meaning.
/// First deliveries that were not acknowledged.
std::uint64_t count_unsettled(const wire::RabbitmqQueue& queue) {
  return queue.delivered - queue.redelivered.value_or(0) - queue.done.value_or(0);
}
/// Published messages that left without an acknowledgement, which includes expired and purged ones.
std::uint64_t count_balance(const wire::RabbitmqQueue& queue) {
  return queue.published.value_or(0) - queue.done.value_or(0) - queue.messages.value_or(0);
}

}  // namespace

/// An unsettled message that is not in flight may have been requeued. It cannot have been if the queue is too
/// short to hold it, or if as many messages have left the queue.
std::int64_t RabbitmqRejects::estimate(const wire::RabbitmqQueue& queue) const {
  const auto unsettled = count_unsettled(queue) - first_unsettled_;
  const auto not_in_queue = static_cast<std::int64_t>(unsettled - queue.messages.value_or(0));
  const auto not_in_flight = static_cast<std::int64_t>(unsettled - queue.unacknowledged.value_or(0));
  const auto left = static_cast<std::int64_t>(count_balance(queue) - first_balance_);
  return std::max({std::int64_t{0}, not_in_queue, std::min(not_in_flight, left)});
}

void RabbitmqRejects::start_span(SteadyTime now) {
  span_start_ = now;
  lowest_ = std::numeric_limits<std::int64_t>::max();
}

void RabbitmqRejects::observe(const wire::RabbitmqQueue& queue, std::optional<std::uint64_t> moved,
                              SteadyTime now) {
  if (moved && moved_ && *moved > *moved_) failed_ += *moved - *moved_;
  moved_ = moved;

  const auto done = queue.done.value_or(0);
  if (seen_ == SteadyTime() || queue.delivered < delivered_ || done < done_) {
    first_unsettled_ = count_unsettled(queue);
    first_balance_ = count_balance(queue);
    counted_ = 0;
    start_span(now);
  }
  if (queue.delivered != delivered_) delivered_at_ = now;
  if (done != done_) done_at_ = now;
  delivered_ = queue.delivered;
  done_ = done;
  seen_ = now;
  const auto in_flight = std::min(queue.unacknowledged.value_or(0), kLargestPrefetch);
  most_in_flight_ = std::max(most_in_flight_, static_cast<std::int64_t>(in_flight));
  const auto current = estimate(queue);
  lowest_ = std::min(lowest_, current);
  if (now - span_start_ < kRejectSpan) return;

  // While acknowledgements arrive, the estimate is off by as much as is in flight. If no counter has changed,
  // the next statistics may still be due.
  const bool busy = done_at_ >= span_start_;
  const bool fresh = busy || delivered_at_ > span_start_;
  const bool settled = now - std::max(delivered_at_, done_at_) >= kCountersFinalAfter;
  const auto certain = lowest_ - (busy ? (2 * most_in_flight_) + kUnseenInFlight : 0);
  if ((fresh || settled) && certain > counted_) {
    (queue.dead_letter_exchange ? failed_ : dropped_) += static_cast<std::uint64_t>(certain - counted_);
    counted_ = certain;
  }
  start_span(now);
  lowest_ = current;
}

}  // namespace qw::probes
