#pragma once
#include <cstdint>
#include <optional>
#include "probes/signals/consumers/queue_reading.hpp"

namespace qw::signals {

/// Detects failing messages in a queue whose consumers appear busy.
class QueueFailures {
 public:
  /// What happened between two polls.
  struct Step {
    std::uint64_t added = 0, done = 0, redelivered = 0;
    std::uint64_t left = 0;  ///< messages that left the queue in any way
  };
  void observe(const QueueReading& before, const Backlog& now, const Step& step, Nanoseconds window);

  /// More is redelivered than acknowledged, poll after poll.
  bool mostly_repeats() const;
  /// The oldest message keeps returning, whatever happens to the others.
  bool oldest_repeats() const;
  /// Since when the oldest message is known to be retried; nullopt if it is not.
  std::optional<SteadyTime> oldest_retried_since() const;
  /// Messages were dropped recently, or most of them are moved to another queue as failed.
  bool is_failing(SteadyTime now) const;

 private:
  /// Consecutive polls with more redeliveries than acknowledgements.
  struct Repeats {
    unsigned polls = 0;
    std::uint64_t messages = 0, most_held = 1;
    SteadyTime last;
  };
  /// Redeliveries since the floor last moved.
  struct Retries {
    std::uint64_t messages = 0, most_retrying = 1;
    SteadyTime first, last;
  };
  /// Failed messages, compared with all that left the queue, one period at a time.
  struct Period {
    SteadyTime start;
    std::uint64_t left = 0, failed = 0;
    std::uint64_t streak = 0;  ///< failures in the consecutive earlier periods in which most messages failed
  };

  void count_repeats(const Backlog& now, const Step& step, Nanoseconds window);
  void count_retries(const QueueReading& before, const Backlog& now, const Step& step, Nanoseconds window);
  void count_failed(const QueueReading& before, const Backlog& now, const Step& step, Nanoseconds window);

  Repeats repeats_;
  Retries retries_;
  Period period_;
  std::optional<SteadyTime> dropped_at_;
};

/// Fewer deliveries of one message are retries that an ordinary deployment explains.
inline constexpr std::uint64_t kPoisonDeliveries = 5;

}  // namespace qw::signals
