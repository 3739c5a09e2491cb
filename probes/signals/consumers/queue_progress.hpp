#pragma once
#include <optional>
#include "daemon/model/consumers.hpp"
#include "daemon/model/queue_facts.hpp"
#include "probes/signals/common/position_history.hpp"
#include "probes/signals/consumers/consumer_window.hpp"

namespace qw::signals {

/// One queue from look to look, and how its consumers fare.
class QueueProgress {
 public:
  /// `window`: how long a consumer may take for one message.
  void observe(const Backlog& now, ConsumerWindow window);

  const Backlog& last() const { return last_; }
  /// Those that wait and those that are handed out.
  std::uint64_t depth() const { return last_.waiting + last_.unacknowledged.value_or(0); }
  ConsumerStatus status() const { return status_; }
  std::uint64_t redelivered() const { return redelivered_; }

  /// Of the oldest message that is not done.
  struct Age {
    Nanoseconds value{};
    std::optional<Nanoseconds> error;  ///< nothing: it is at least so old
  };
  Age age() const;
  /// Messages a second, over one window or two.
  struct Pace {
    double in, out;
  };
  /// Nothing where the system does not count them.
  std::optional<Pace> pace() const;

 private:
  /// By how much the counters have risen since the look before.
  struct Step {
    std::uint64_t added = 0, done = 0, redelivered = 0;
  };
  struct Mark {
    SteadyTime at;
    std::uint64_t depth = 0, out = 0;
  };
  /// Looks in a row in which more was handed out again than was done.
  struct Repeats {
    unsigned looks = 0;
    std::uint64_t messages = 0, most_held = 1;
    SteadyTime last;
  };

  void follow(const Backlog& before, Nanoseconds window);
  bool has_moved(const Backlog& before, const Step& step) const;
  void count_repeats(const Step& step, Nanoseconds window);
  ConsumerStatus judge(ConsumerWindow window) const;
  ConsumerStatus judge_waiting(Nanoseconds window) const;
  SteadyTime now() const { return last_.asked.received; }

  Backlog last_;
  ConsumerStatus status_ = ConsumerStatus::unknown;
  std::uint64_t out_ = 0, redelivered_ = 0;  ///< since the first look
  PositionHistory arrivals_;                 ///< of out_ + depth(), since the queue was last empty
  Nanoseconds interval_{};
  std::optional<SteadyTime> frozen_since_, lost_at_;
  bool polled_ = false;  ///< messages were done while it had no consumer: somebody fetches them one by one
  Mark older_, newer_;
  Repeats repeats_;
};

}  // namespace qw::signals
