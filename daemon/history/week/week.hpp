#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "daemon/history/week/history.hpp"

namespace qw::status {

/// Seven days of each target's availability, leader and lag, in slots that keep the worst value seen. Equal
/// slots are stored once, so a healthy target takes a few bytes.
struct Week {
  static constexpr Nanoseconds kSlot = std::chrono::minutes(5);
  static constexpr std::uint32_t kSlots = 7 * 24 * 12;
  /// Of all targets together, at 12 bytes each. Beyond that, the oldest days are dropped.
  static constexpr std::size_t kMaxRuns = 200'000;
  static constexpr std::size_t kMaxTargets = 2000;
  static constexpr std::size_t kMaxLeaderNames = 32;
  static constexpr std::size_t kLongestName = 128;

  struct State {
    History::Reach service = History::Reach::unknown;
    History::Leader leader = {};
    std::uint8_t lag = 0;  ///< 0: unknown; see lag_of_level()
    bool operator==(const State&) const = default;
  };
  struct Run {
    std::uint32_t first = 0;  ///< slots since 1970
    std::uint32_t length = 0;
    State state;
    bool operator==(const Run&) const = default;
  };
  struct Target {
    std::vector<std::string> leader_names;
    std::vector<Run> runs;  ///< in order of time
    bool operator==(const Target&) const = default;
  };

  WallTime until;  ///< the end of the newest sample
  std::map<TargetId, Target> targets;
  /// The time before this process started in which no daemon ran. It may be part of a slot. Not saved.
  WallTime stopped = {}, started = {};
  std::uint32_t updates_ahead = 0;  ///< consecutive updates that found slots in the future; not saved
  bool operator==(const Week&) const = default;
};
using WeekPtr = std::shared_ptr<const Week>;

/// Adds the complete slots of `history` that the week lacks. `end` is History::end as wall time. The clock
/// may be wrong, so old slots expire only as new ones are added, and future slots after a week of updates.
void add_history(Week& week, const History& history, WallTime end);

/// The `length` before `end` in 120 slots, each with the worst of the time that it covers. `week` and
/// `history` may be null.
History::Target history_of(const TargetId& target, const Week* week, const History* history, WallTime end,
                           Nanoseconds length);

}  // namespace qw::status
