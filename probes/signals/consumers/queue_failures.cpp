#include "probes/signals/consumers/queue_failures.hpp"

#include <algorithm>

namespace qw::signals {
namespace {

/// A consumer that restarts returns all its messages at once, which two polls may share.
constexpr unsigned kPoisonPolls = 3;
/// A message that has not returned for this many windows is scheduled, not retried.
constexpr int kRetryWindows = 10;
/// One message that goes through a few retries stays below this.
constexpr std::uint64_t kFewestFailures = 10;
/// Failures are counted some seconds after the messages have left, which would distort a shorter period.
constexpr Nanoseconds kShortestPeriod = std::chrono::seconds(30);
/// Longer than the `for` of QuorumwatchConsumerFailing, so that a single drop raises it.
constexpr Nanoseconds kDropShownFor = std::chrono::minutes(5);

}  // namespace

void QueueFailures::observe(const QueueReading& before, const Backlog& now, const Step& step,
                            Nanoseconds window) {
  count_repeats(now, step, std::max(window, now.asked.received - before.asked.received));
  count_retries(before, now, step, window);
  count_failed(before, now, step, window);
  if (rise_of(before.dropped, QueueCount(now.dropped)) > 0) dropped_at_ = now.asked.received;
}

void QueueFailures::count_repeats(const Backlog& now, const Step& step, Nanoseconds window) {
  const auto at = now.asked.received;
  const bool empty = now.waiting + now.unacknowledged.value_or(0) == 0;
  if (empty || step.done > step.redelivered || at - repeats_.last > 2 * window) repeats_ = {};
  if (empty || step.redelivered <= step.done) return;
  ++repeats_.polls;
  repeats_.messages += step.redelivered;
  repeats_.most_held = std::max(repeats_.most_held, now.unacknowledged.value_or(0));
  repeats_.last = at;
}

void QueueFailures::count_retries(const QueueReading& before, const Backlog& now, const Step& step,
                                  Nanoseconds window) {
  const auto at = now.asked.received;
  const bool same_oldest = now.floor && QueueCount(now.floor) == before.floor && now.retrying > 0;
  if (!same_oldest || at - retries_.last > kRetryWindows * window) retries_ = {};
  if (!same_oldest || step.redelivered == 0) return;
  if (retries_.messages == 0) retries_.first = before.asked.received;
  retries_.messages += step.redelivered;
  retries_.most_retrying = std::max(retries_.most_retrying, now.retrying);
  retries_.last = at;
}

void QueueFailures::count_failed(const QueueReading& before, const Backlog& now, const Step& step,
                                 Nanoseconds window) {
  if (period_.start == SteadyTime()) period_.start = before.asked.received;
  period_.left += step.left;
  period_.failed += rise_of(before.failed, QueueCount(now.failed));
  if (now.asked.received - period_.start < std::max(window, kShortestPeriod)) return;
  const bool most_failed = period_.failed > period_.left / 2;
  period_ = {.start = now.asked.received, .streak = most_failed ? period_.streak + period_.failed : 0};
}

bool QueueFailures::mostly_repeats() const {
  return repeats_.polls >= kPoisonPolls && repeats_.messages / kPoisonDeliveries >= repeats_.most_held;
}

bool QueueFailures::oldest_repeats() const {
  return retries_.messages / (kPoisonDeliveries - 1) >= retries_.most_retrying;
}

std::optional<SteadyTime> QueueFailures::oldest_retried_since() const {
  return retries_.messages > 0 ? std::optional(retries_.first) : std::nullopt;
}

bool QueueFailures::is_failing(SteadyTime now) const {
  return period_.streak >= kFewestFailures || (dropped_at_ && now - *dropped_at_ < kDropShownFor);
}

}  // namespace qw::signals
