#include "probes/signals/consumers/queue_progress.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

/// A job that keeps no other waiting may take this many windows.
constexpr int kLongJob = 10;
/// Where retries are normal, a message may be retried for this many windows.
constexpr int kLongRetries = 5;

}  // namespace

void QueueProgress::observe(const Backlog& backlog, ConsumerWindow window, bool holds_messages,
                            std::size_t most_points) {
  if (backlog.state != QueueState::up) {
    suspend(backlog);
    return;
  }

  const auto before = std::exchange(last_, QueueReading(backlog));
  const auto at = last_.asked.received;
  oldest_.observe(last_.oldest, last_.asked);
  if (arrivals_.last() != nullptr) {
    follow(before, backlog, window);
  } else {
    older_ = newer_ = mark();
    frozen_since_ = at - backlog.unmoved;
    low_water_ = depth();
  }

  if (last_.lost.value_or(0) > before.lost.value_or(0)) lost_at_ = at;
  in_batches_ = last_.consumers.value_or(0) > 0 && rhythm_.period() > window.length / 2;
  abandoned_ =
      !holds_messages && backlog.held >= allowed_pause() && has_abandoned_message(backlog, window.length);
  scheduled_ = !abandoned_ && last_.consumers != 0U &&
               (holds_messages || (backlog.consumer_is_waiting && last_.waiting == 0));

  if (due() == 0) {
    arrivals_.clear();
    frozen_since_.reset();
  } else if (!frozen_since_) {
    frozen_since_ = at;
    low_water_ = depth();
  }

  arrivals_.add(at, out_ + depth(), most_points);
  if (at - newer_.at >= window.length) older_ = std::exchange(newer_, mark());
  status_ = evaluate(backlog, window);
  window_ = window.length;
  has_grown_ = depth() > before.depth();
  is_discovered_ = backlog.is_discovered;
}

/// The history starts again when the queue is back, because its consumers need time to reconnect.
void QueueProgress::suspend(const Backlog& backlog) {
  status_ = backlog.state == QueueState::gone ? ConsumerStatus::forgotten : ConsumerStatus::leaderless;
  // A reply queue goes down with the node that its client was connected to.
  if (backlog.use == QueueUse::reply) status_ = ConsumerStatus::unknown;
  const auto before = std::exchange(last_, QueueReading(backlog));
  last_.lost = before.lost;
  arrivals_ = {};
  failures_ = {};
}

void QueueProgress::follow(const QueueReading& before, const Backlog& backlog, ConsumerWindow window) {
  interval_ = now() - before.asked.received;
  Step step;
  if (before.lineage == last_.lineage) {
    step = {.added = rise_of(before.added, last_.added),
            .done = rise_of(before.done, last_.done),
            .redelivered = rise_of(before.redelivered, last_.redelivered)};
  }
  // Messages that expire or are purged leave the queue too, and no counter shows them.
  const auto had = before.depth() + step.added;
  step.left = std::max(step.done, rise_of(depth(), had));
  out_ += step.left;
  added_ += step.added;
  redelivered_ += step.redelivered;
  failures_.observe(before, backlog, step, window.for_events());
  if (before.floor && last_.floor && before.floor != last_.floor) floor_moved_at_ = now();
  if (before.consumers != last_.consumers) low_water_ = depth();
  if (!has_moved(before, backlog, step, window.length)) return;
  rhythm_.add(before.consumers.value_or(0) > 0 ? frozen() - interval_ : Nanoseconds{}, before.depth(),
              depth());
  frozen_since_.reset();
  moved_at_ = now();
  polled_ = before.consumers == 0U && last_.consumers == 0U;
}

bool QueueProgress::has_moved(const QueueReading& before, const Backlog& backlog, const Step& step,
                              Nanoseconds window) const {
  const bool floor_moved = floor_moved_at_ == now();
  if (before.done && last_.done) {
    if (step.done > 0) return true;
    // Some clients bypass the counter. Only a new low counts, since expiring messages make the depth waver.
    const bool removed = backlog.evicts || rise_of(before.lost, last_.lost) > 0;
    return !removed && last_.consumers != 0U && (floor_moved || (frozen_since_ && depth() < low_water_));
  }
  const bool fell = depth() < before.depth() || (last_.waiting < before.waiting && !last_.done);
  return oldest_.was_replaced() || floor_moved || fell || (step.added > 0 && has_throughput(window));
}

Nanoseconds QueueProgress::frozen() const {
  const bool rests_on_age = last_.oldest && !last_.done && !last_.floor && last_.consumers != 0U;
  const auto until = rests_on_age ? oldest_.updated() : now();
  return std::max(Nanoseconds{}, until - frozen_since_.value_or(until));
}

/// Whether clearly more was added than the depth grew. The two are sampled at different times, so this takes
/// a whole window.
bool QueueProgress::has_throughput(Nanoseconds window) const {
  const auto added = added_ - older_.added;
  return now() - older_.at >= window && rise_of(older_.depth, depth()) < added - (added / 4) - 1;
}

/// In a large batch the messages are old too, but its floor moves.
bool QueueProgress::has_abandoned_message(const Backlog& backlog, Nanoseconds window) const {
  if (backlog.held < kLongJob * window || is_within(floor_moved_at_, window)) return false;
  return backlog.consumer_is_waiting || is_within(moved_at_, backlog.held - window);
}

bool QueueProgress::has_poison_message(const Backlog& backlog, Nanoseconds window) const {
  const bool too_long = !backlog.retried_for || *backlog.retried_for >= kLongRetries * window;
  return backlog.keeps_failing || failures_.oldest_repeats() ||
         (backlog.deliveries >= kPoisonDeliveries && too_long);
}

ConsumerStatus QueueProgress::evaluate(const Backlog& backlog, ConsumerWindow window) const {
  using enum ConsumerStatus;
  const bool may_rest = last_.use != QueueUse::work && last_.consumers.value_or(0) == 0;
  // A consumer contradicts the guess that the queue needs none. A reply queue outlives its client by design.
  const bool contradicted =
      is_purpose_inferred() && backlog.had_consumer.value_or(false) && last_.use != QueueUse::reply;
  if (may_rest && !contradicted) return last_.use == QueueUse::unread ? uncommitted : parked;
  const auto status = evaluate_work(backlog, window);
  const bool dormant = !backlog.had_consumer.value_or(true) && !backlog.has_grown;
  if (status == stopped && (is_purpose_inferred() || dormant)) return unattended;
  return status;
}

ConsumerStatus QueueProgress::evaluate_work(const Backlog& backlog, ConsumerWindow window) const {
  using enum ConsumerStatus;
  if (is_within(lost_at_, window.for_events())) return lossy;
  // A message that kills its consumer leaves the queue without one most of the time.
  if (failures_.mostly_repeats()) return poison;
  const bool pauses = (window.allows_pauses && age().value < window.length) ||
                      (in_batches_ && std::max(frozen(), age().value) < allowed_pause());
  const auto status = due() == 0 || pauses ? ok : evaluate_waiting(backlog, window.length);
  if (status == stopped) return status;
  if (has_poison_message(backlog, window.length)) return poison;
  if (failures_.is_failing(now())) return failing;
  return abandoned_ && status != stalled ? abandoned : status;
}

ConsumerStatus QueueProgress::evaluate_waiting(const Backlog& backlog, Nanoseconds window) const {
  using enum ConsumerStatus;
  const bool no_consumers = last_.consumers == 0U;
  const bool grows = depth() > older_.depth;
  // Without a counter, a consumer that holds messages may be finishing as many as arrive.
  const bool invisible =
      !last_.done && !last_.oldest && !last_.floor && !no_consumers && last_.unacknowledged.value_or(0) > 0;
  if (invisible && frozen() >= window && last_.waiting == 0) return unknown;
  if (has_only_depth() && !no_consumers && depth() > low_water_ && frozen() >= window) return slow;
  if (invisible && frozen() >= window) return stalled;

  // A plain list shows no consumers, so dead ones cannot be told from stuck ones. The extra half window is a
  // margin for a job that only just exceeds its window.
  const bool hides_consumers = last_.floor && !last_.consumers && !last_.unacknowledged && !last_.done;
  if (hides_consumers && frozen() >= window * 3 / 2) return stopped;

  const auto held = scheduled_ || abandoned_ || is_within(moved_at_, window) ? Nanoseconds{} : backlog.held;
  if (std::max(frozen(), held) >= kLongJob * window) return no_consumers ? stopped : stalled;
  if (last_.waiting == 0 && (no_consumers || depth() <= last_.consumers.value_or(1))) return ok;
  if (no_consumers && has_stopped(window)) return stopped;
  if (frozen() >= window) return stalled;

  // A lower bound of the age cannot show that the backlog is young, so its own duration counts instead.
  const auto oldest = age();
  const bool old =
      oldest.value >= window || (!oldest.error && older_.depth > 0 && now() - older_.at >= window);
  return grows && old ? slow : ok;
}

bool QueueProgress::has_stopped(Nanoseconds window) const {
  if (frozen() >= window) return true;
  if (last_.oldest >= window && !abandoned_ && !is_within(moved_at_, window)) return true;
  // A client that fetches or holds messages may only be pausing, and so may one with a window of its own.
  const bool waits = polled_ || last_.unacknowledged.value_or(0) > 0 || window != ConsumerDetail().window;
  return !waits && frozen() > Nanoseconds{};
}

QueueProgress::Age QueueProgress::age() const {
  const auto retried = failures_.oldest_retried_since();
  if (retried && !last_.oldest) return {.value = now() - *retried, .error = std::nullopt};
  if (depth() == 0 || (scheduled_ && due() == 0)) return {.error = Nanoseconds{}};
  if (last_.oldest && !scheduled_) {
    return {*last_.oldest, last_.oldest_exact ? std::optional(now() - last_.asked.sent) : std::nullopt};
  }
  if (has_only_depth() && (last_.consumers != 0U || polled_)) return {.error = std::nullopt};
  // First in, first out: the oldest arrived when more had arrived than have been delivered or removed by
  // now. Without counters it is unknown how many passed through.
  const auto came = arrivals_.passed(out_ + depth() - due());
  if (!came || !last_.done) return {frozen(), std::nullopt};
  if (came->at_latest) return {std::max(now() - came->at, frozen()), std::nullopt};
  return {now() - came->at, 2 * interval_};
}

bool QueueProgress::may_need_consumer() const {
  return last_.state == QueueState::up && status_ != ConsumerStatus::parked &&
         status_ != ConsumerStatus::uncommitted && (last_.use == QueueUse::work || is_purpose_inferred());
}

ConsumerActivity QueueProgress::activity() const {
  ConsumerActivity out{.has_members = std::nullopt,
                       .has_progressed = moved_at_ == now(),
                       .has_grown = has_grown_,
                       .is_named = !last_.consumers && !last_.done && !is_discovered_,
                       .window = window_,
                       .positions = {}};
  // Redis and NATS show only the consumers that have read recently, and a held message may be a long task.
  const bool may_be_busy = last_.consumers == 0U && last_.unacknowledged.value_or(0) > 0;
  if (last_.consumers && !may_be_busy) out.has_members = last_.consumers != 0U;
  if (due() == 0 || status_ == ConsumerStatus::unknown) {
    // Without a counter, fast consumers leave no other trace.
    out.has_progressed = out.has_progressed || (!last_.done && out.has_members.value_or(false));
    return out;
  }
  out.pause = frozen();
  const auto oldest = age();
  out.least_lag = seconds(std::max(Nanoseconds{}, oldest.value - oldest.error.value_or(Nanoseconds{})));
  out.backlog = due();
  if (out.pause > Nanoseconds{} || !moved_at_)
    out.positions = {mix_hash(last_.lineage, last_.done.value_or(last_.floor.value_or(0)))};
  return out;
}

std::optional<MessageRates> QueueProgress::pace() const {
  const double over = seconds(now() - older_.at);
  if (!last_.done || !last_.counted || over <= 0) return std::nullopt;
  const auto out = out_ - older_.out;
  return MessageRates{.in = static_cast<double>(rise_of(older_.depth, out + depth())) / over,
                      .out = static_cast<double>(out) / over,
                      .seconds = over};
}

}  // namespace qw::signals
