#pragma once
#include <optional>
#include "daemon/core/model/consumer_activity.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/queue_facts.hpp"
#include "probes/signals/common/position_history.hpp"
#include "probes/signals/common/rhythm.hpp"
#include "probes/signals/consumers/catch_up.hpp"
#include "probes/signals/consumers/consumer_window.hpp"
#include "probes/signals/consumers/oldest_message.hpp"
#include "probes/signals/consumers/queue_failures.hpp"
#include "probes/signals/consumers/queue_reading.hpp"

namespace qw::signals {

/// Follows one queue from poll to poll, and determines its status.
class QueueProgress {
 public:
  /// `window`: how long a consumer may take for one message. `holds_messages`: as in ConsumerTuning.
  /// `most_points`: of the history that dates the oldest message.
  void observe(const Backlog& backlog, ConsumerWindow window, bool holds_messages, std::size_t most_points);

  const QueueReading& last() const { return last_; }
  std::uint64_t depth() const { return last_.depth(); }
  ConsumerStatus status() const { return status_; }
  std::uint64_t redelivered() const { return redelivered_; }
  /// Zero unless connected consumers acknowledge in slow, regular batches.
  Nanoseconds allowed_pause() const { return in_batches_ ? rhythm_.allowed_pause({}) : Nanoseconds{}; }
  /// False if the queue is down, or is known to work without a consumer.
  bool may_need_consumer() const;
  /// Without the key.
  ConsumerActivity activity() const;
  bool is_purpose_inferred() const {
    return last_.basis == UseBasis::name || last_.basis == UseBasis::settings;
  }

  /// Of the oldest message that is due and not done.
  struct Age {
    Nanoseconds value{};
    std::optional<Nanoseconds> error;  ///< nullopt: the value is a lower bound
  };
  Age age() const;
  /// Over one window or two. Nullopt if the system does not count messages.
  std::optional<MessageRates> pace() const;

 private:
  using Step = QueueFailures::Step;
  struct Mark {
    SteadyTime at;
    std::uint64_t depth = 0, out = 0, added = 0;
  };

  // `backlog` is the fact from which last_ was just taken.
  void suspend(const Backlog& backlog);
  void follow(const QueueReading& before, const Backlog& backlog, ConsumerWindow window);
  bool has_moved(const QueueReading& before, const Backlog& backlog, const Step& step,
                 Nanoseconds window) const;
  bool has_throughput(Nanoseconds window) const;
  bool has_abandoned_message(const Backlog& backlog, Nanoseconds window) const;
  bool has_poison_message(const Backlog& backlog, Nanoseconds window) const;
  ConsumerStatus evaluate(const Backlog& backlog, ConsumerWindow window) const;
  ConsumerStatus evaluate_work(const Backlog& backlog, ConsumerWindow window) const;
  ConsumerStatus evaluate_waiting(const Backlog& backlog, Nanoseconds window) const;
  bool has_stopped(Nanoseconds window) const;

  SteadyTime now() const { return last_.asked.received; }
  bool is_within(std::optional<SteadyTime> at, Nanoseconds span) const { return at && now() - *at < span; }
  /// Whether only the depth is known, which cannot show the work of consumers while it rises.
  bool has_only_depth() const { return !last_.done && !last_.oldest && !last_.floor && !last_.added; }
  Nanoseconds frozen() const;
  /// The messages that a working consumer would finish soon.
  std::uint64_t due() const { return scheduled_ || abandoned_ ? last_.waiting : depth(); }
  Mark mark() const { return {.at = now(), .depth = depth(), .out = out_, .added = added_}; }

  QueueReading last_;
  std::uint64_t out_ = 0, added_ = 0, redelivered_ = 0;  ///< since the first poll
  std::uint64_t low_water_ = 0;  ///< the depth at the last progress, or when the consumers last changed
  PositionHistory arrivals_;     ///< of out_ + depth(), since nothing was last due
  Nanoseconds interval_{};
  std::optional<SteadyTime> frozen_since_, moved_at_, floor_moved_at_, lost_at_;
  Mark older_, newer_;
  QueueFailures failures_;
  OldestMessage oldest_;
  ConsumerStatus status_ = ConsumerStatus::unknown;
  bool polled_ = false;     ///< messages were done without a subscribed consumer, so a client fetches them
  bool scheduled_ = false;  ///< the unacknowledged messages are held until they are due
  bool abandoned_ = false;
  bool in_batches_ = false;
  Rhythm rhythm_;
  bool has_grown_ = false, is_discovered_ = false;
  Nanoseconds window_{};
};

}  // namespace qw::signals
