#pragma once
#include <cstdint>
#include <optional>

#include "daemon/core/base/time.hpp"

namespace qw::signals {

/// For how long a consumer usually leaves a backlog between two commits, and for how long it does so now.
class CommitPace {
 public:
  struct Pause {
    Nanoseconds length;
    Nanoseconds limit;  ///< a longer pause means that the consumer hangs
  };

  /// Call it in each round that has measured the consumer.
  void observe(SteadyTime now, bool has_committed, std::uint64_t backlog);
  /// The current pause. A lone commit after an unusual gap ends it only if the backlog shrinks. Nothing if
  /// the backlog has not grown in it, or if the pace is unknown.
  std::optional<Pause> pause(Nanoseconds window) const;

 private:
  bool is_unusual(Nanoseconds gap) const;
  void learn(Nanoseconds gap);

  SteadyTime now_{}, pause_since_{}, gap_since_{}, usual_seen_{};
  Nanoseconds usual_{};
  Nanoseconds outlier_{};            ///< the last gap that was far longer than usual
  std::uint64_t first_backlog_ = 0;  ///< of the current pause; 0 if there is none
  std::uint64_t backlog_ = 0;        ///< in the latest round
  std::uint8_t commits_ = 0;
};

}  // namespace qw::signals
