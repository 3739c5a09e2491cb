#include "probes/signals/consumers/queue_progress.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

/// Fewer deliveries of one message are retries that an ordinary deployment explains.
constexpr std::uint64_t kPoisonDeliveries = 5;
/// A consumer that restarts gives all its messages back at once, which two looks may share.
constexpr unsigned kPoisonLooks = 3;
/// A job that keeps no other waiting may take so many windows.
constexpr int kLongJob = 10;

std::uint64_t rise_of(std::optional<std::uint64_t> before, std::optional<std::uint64_t> now) {
  return before && now > before ? *now - *before : 0;
}

}  // namespace

void QueueProgress::observe(const Backlog& now, ConsumerWindow window) {
  const auto before = std::exchange(last_, now);
  const auto at = now.asked.received;
  if (arrivals_.last() != nullptr) {
    follow(before, window.length);
  } else {
    older_ = newer_ = {at, depth(), 0};
  }
  if (now.lost.value_or(0) > before.lost.value_or(0)) lost_at_ = at;
  if (depth() == 0) {
    arrivals_ = {};
    repeats_ = {};
    frozen_since_.reset();
  } else if (!frozen_since_) {
    frozen_since_ = at;
  }
  arrivals_.add(at, out_ + depth());
  if (at - newer_.at >= window.length) older_ = std::exchange(newer_, {at, depth(), out_});
  status_ = judge(window);
}

void QueueProgress::follow(const Backlog& before, Nanoseconds window) {
  interval_ = now() - before.asked.received;
  Step step;
  if (before.lineage == last_.lineage) {
    step = {rise_of(before.added, last_.added), rise_of(before.done, last_.done),
            rise_of(before.redelivered, last_.redelivered)};
  }
  // What expires or is purged leaves the queue too, and no counter tells of it.
  const auto had = before.waiting + before.unacknowledged.value_or(0) + step.added;
  out_ += std::max(step.done, rise_of(depth(), had));
  redelivered_ += step.redelivered;
  count_repeats(step, window);
  if (!has_moved(before, step)) return;
  frozen_since_.reset();
  polled_ = before.consumers == 0U && last_.consumers == 0U;
}

bool QueueProgress::has_moved(const Backlog& before, const Step& step) const {
  if (before.done && last_.done) return step.done > 0;
  // An oldest message that is younger than the time between two looks explains is another one.
  constexpr Nanoseconds kCoarsestClock = std::chrono::seconds(1);
  const auto between = last_.asked.sent - before.asked.received;
  const bool another =
      before.oldest && last_.oldest &&
      (*last_.oldest + kCoarsestClock < *before.oldest + between || last_.oldest < before.oldest);
  return another || last_.waiting < before.waiting;
}

void QueueProgress::count_repeats(const Step& step, Nanoseconds window) {
  if (step.done > step.redelivered || now() - repeats_.last > 2 * window) repeats_ = {};
  if (step.redelivered <= step.done) return;
  ++repeats_.looks;
  repeats_.messages += step.redelivered;
  repeats_.most_held = std::max(repeats_.most_held, last_.unacknowledged.value_or(0));
  repeats_.last = now();
}

ConsumerStatus QueueProgress::judge(ConsumerWindow window) const {
  using enum ConsumerStatus;
  if (last_.use != QueueUse::work && last_.consumers.value_or(0) == 0)
    return last_.use == QueueUse::unread ? uncommitted : parked;
  if (lost_at_ && now() - *lost_at_ < window.for_events()) return lossy;
  const bool repeats =
      repeats_.looks >= kPoisonLooks && repeats_.messages / kPoisonDeliveries >= repeats_.most_held;
  // A message that kills its consumer leaves the queue without one most of the time.
  if (repeats) return poison;
  const bool pauses = window.allows_pauses && age().value < window.length;
  const auto status = depth() == 0 || pauses ? ok : judge_waiting(window.length);
  return status != stopped && last_.deliveries >= kPoisonDeliveries ? poison : status;
}

ConsumerStatus QueueProgress::judge_waiting(Nanoseconds window) const {
  using enum ConsumerStatus;
  const auto frozen = now() - frozen_since_.value_or(now());
  const bool nobody = last_.consumers == 0U;
  if (std::max(frozen, last_.held) >= kLongJob * window) return nobody ? stopped : stalled;
  if (last_.waiting == 0 && (nobody || depth() <= last_.consumers.value_or(1))) return ok;
  const bool first_look = interval_ == Nanoseconds{};
  if (nobody && (first_look ? last_.oldest >= window : frozen > (polled_ ? window : Nanoseconds{})))
    return stopped;
  if (frozen >= window) return stalled;
  return depth() > older_.depth && age().value >= window ? slow : ok;
}

QueueProgress::Age QueueProgress::age() const {
  if (depth() == 0) return {.error = Nanoseconds{}};
  if (last_.oldest) {
    return {*last_.oldest, last_.oldest_exact ? std::optional(now() - last_.asked.sent) : std::nullopt};
  }
  // First in, first out: the oldest came when more had come than have left by now. Without counters it
  // is not known how many passed through.
  const auto came = arrivals_.passed(out_);
  if (!came || !last_.done) return {now() - frozen_since_.value_or(now()), std::nullopt};
  return {now() - came->at, came->at_latest ? std::nullopt : std::optional(2 * interval_)};
}

std::optional<QueueProgress::Pace> QueueProgress::pace() const {
  const double over = seconds(now() - older_.at);
  if (!last_.done || !last_.counted || over <= 0) return std::nullopt;
  const auto out = out_ - older_.out;
  return Pace{.in = static_cast<double>(rise_of(older_.depth, out + depth())) / over,
              .out = static_cast<double>(out) / over};
}

}  // namespace qw::signals
