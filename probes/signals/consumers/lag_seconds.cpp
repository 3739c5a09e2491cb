#include "probes/signals/consumers/lag_seconds.hpp"

#include <algorithm>
#include <limits>

#include <optional>
#include "probes/signals/consumers/catch_up.hpp"
#include "probes/signals/consumers/consumer_evidence.hpp"
#include "probes/signals/consumers/consumer_progress.hpp"

namespace qw::signals {
namespace {

constexpr double kUnbounded = std::numeric_limits<double>::infinity();

/// A log keeps as many messages as it kept when it last deleted some. The unread ones fill that room at the
/// pace at which they have come.
std::optional<double> time_until_full(const PartitionState& log, const Place& place, SteadyTime now) {
  const auto age = seconds(now - place.about);
  if (log.room == 0 || place.lag < log.room / 2 || age <= 0) return std::nullopt;
  const auto left = static_cast<double>(log.room) - static_cast<double>(place.lag);
  return std::max(0.0, left * age / static_cast<double>(place.lag));
}

/// Seconds until retention may delete the oldest message that was not read; nothing: never, nothing waits, or
/// it cannot be foreseen. Logs delete in segments, so it may live on for a while, but not be sure of it.
std::optional<double> time_until_lost(const TopicState& topic, const PartitionState& log, const Place& place,
                                      SteadyTime now) {
  if (place.lag == 0 || !place.dated || !topic.deletes) return std::nullopt;
  std::optional<double> left;
  // A copy that came with its old stamps goes when those are too old.
  const auto since = place.stamped == SteadyTime{} ? place.about : std::min(place.about, place.stamped);
  if (topic.retention) left = std::max(0.0, seconds(*topic.retention - (now - since)));
  if (!topic.limited_in_size) return left;
  const auto full = time_until_full(log, place, now);
  return left && full ? std::min(*left, *full) : full ? full : left;
}

double non_negative(Nanoseconds d) {
  return std::max(0.0, seconds(d));
}

const PartitionState* log_of(const Consumer& consumer, const Place& place) {
  return consumer.log ? consumer.log->find(place.partition) : nullptr;
}

/// The worst partition counts; but another one may truly be further behind, as far as errors allow.
class Worst {
 public:
  void add(const Place& place, const LagSeconds& lag) {
    sure_ = std::max(sure_, lag.value - lag.below);
    possible_ = std::max(possible_, lag.value + lag.above);
    if (place_ && std::pair(lag.value, place.lag) <= std::pair(worst_.value, place_->lag)) return;
    worst_ = lag;
    place_ = &place;
  }
  const Place* place() const { return place_; }
  LagSeconds lag() const {
    auto lag = worst_;
    lag.below = std::max(0.0, worst_.value - sure_);
    lag.above = std::max(0.0, possible_ - worst_.value);
    return lag;
  }

 private:
  const Place* place_ = nullptr;
  LagSeconds worst_;
  double sure_ = 0, possible_ = 0;
};

void note_claim(const Place& place, LagSummary& sum) {
  const bool is_bound = place.lag > 0 && place.dated && place.dated_by == DatedBy::at_least;
  if (is_bound && place.stamped != SteadyTime{})
    sum.claimed = std::min(sum.claimed.value_or(place.stamped), place.stamped);
}

void add_rates(const Consumer& consumer, LagSummary& sum) {
  const auto* base = consumer.base();
  if (!base) return;
  const auto span = seconds(consumer.now.at - base->at);
  sum.in = static_cast<double>(consumer.now.end - base->end) / span;
  sum.out = static_cast<double>(consumer.now.committed - base->committed) / span;
  if (!sum.messages || sum.unknown > 0) return;
  sum.catch_up = *sum.messages == 0
                     ? 0
                     : time_to_catch_up(*sum.messages, {.in = *sum.in, .out = *sum.out, .seconds = span});
}

}  // namespace

std::optional<LagSeconds> lag_seconds(const Group& group, const Consumer& consumer, const Place& place,
                                      std::uint32_t round) {
  const auto* log = log_of(consumer, place);
  if (!log || consumer.unsubscribed || beyond_end(consumer, place, round) > 0) return std::nullopt;
  if (place.lag == 0) return place.lag_known && place.has_commit ? std::optional(LagSeconds{}) : std::nullopt;
  if (!place.dated) return std::nullopt;
  const auto now = group.looked();
  const auto half = seconds(group.asked.received - group.asked.sent) / 2;
  const auto value = non_negative(now - place.about);
  LagSeconds lag{.value = value,
                 .below = std::min(value, non_negative(place.latest - place.about) + half),
                 .above = kUnbounded,
                 .by = place.dated_by};
  // Where nothing was committed, what was there before may wait as well.
  if (!place.has_commit) lag.by = DatedBy::at_least;
  if (lag.by != DatedBy::at_least) lag.above = non_negative(place.about - place.earliest) + half;
  // The mark at the end of a transaction, as it seems.
  if (place.lag == 1 && perhaps_nothing_waits(group, consumer, place))
    lag = {.value = 0, .below = 0, .above = lag.value + lag.above, .by = lag.by};
  return lag;
}

std::uint64_t beyond_end(const Consumer& consumer, const Place& place, std::uint32_t round) {
  const auto* log = log_of(consumer, place);
  return told_now(log, round) && place.committed > log->end ? place.committed - log->end : 0;
}

LagSummary summarize(const Group& group, const Consumer& consumer, std::uint32_t round,
                     std::vector<PartitionLag>& lagging) {
  LagSummary sum;
  if (consumer.unsubscribed) return sum;
  if (consumer.is_forgotten()) {
    sum.messages = static_cast<double>(consumer.unread);
    return sum;
  }
  Worst worst;
  std::uint64_t messages = 0, blocked = 0, beyond = 0, most = 0;
  std::size_t known = 0;
  bool stable = false;
  for (const auto& place : consumer.places) {
    // A member may have read a partition to its end without any commit.
    if (!place.has_commit && place.lag == 0) continue;
    messages += place.lag;
    if (place.lag_known && place.has_commit) {
      ++known;
      most = std::max(most, place.lag);
    } else {
      ++sum.unknown;
      beyond += beyond_end(consumer, place, round);
    }
    const auto* log = log_of(consumer, place);
    if (place.lag_known && log->has_stable_end) {
      stable = true;
      blocked += log->end - std::min(log->end, std::max(log->stable_end, place.position(*log)));
    }
    PartitionLag partition{.partition = place.partition, .status = place.status};
    if (const auto lag = lag_seconds(group, consumer, place, round)) {
      worst.add(place, *lag);
      partition.seconds = static_cast<float>(lag->value);
    }
    note_claim(place, sum);
    if (log && !perhaps_nothing_waits(group, consumer, place)) {
      const auto left = time_until_lost(*consumer.log, *log, place, group.looked());
      if (left && (!sum.retention || *left < *sum.retention)) sum.retention = left;
      if (left) partition.retention_seconds = static_cast<float>(*left);
    }
    if (place.lag > 0 || place.status != ConsumerStatus::ok) lagging.push_back(partition);
  }
  // Beside partitions that nobody knows, a zero would be false.
  if (known + sum.unknown > 0 && (sum.unknown == 0 || messages > 0))
    sum.messages = static_cast<double>(messages);
  if (worst.place() && (sum.unknown == 0 || worst.lag().value > 0)) {
    sum.seconds = worst.lag();
    sum.worst = worst.place();
  }
  if (stable) sum.blocked = static_cast<double>(blocked);
  if (beyond > 0) sum.beyond_end = static_cast<double>(beyond);
  if (messages > 0 && known > 0 && most > 0) {
    sum.skew =
        static_cast<double>(most) * static_cast<double>(known + sum.unknown) / static_cast<double>(messages);
  }
  add_rates(consumer, sum);
  // What lay in a partition without a commit when we first looked may wait, or may have been passed over on
  // purpose (auto.offset.reset=latest). The lag of the others stands, as a lower bound.
  for (const auto& place : consumer.places) {
    if (known == 0 || place.has_commit || place.lag > 0) continue;
    if (const auto* log = log_of(consumer, place); log && log->end > log->start) ++sum.unknown;
  }
  return sum;
}

}  // namespace qw::signals
