#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/tuning.hpp"
#include "daemon/history/replay/replay.hpp"

namespace qw {

/// What a replay may add to the daemon's memory.
inline constexpr std::size_t kReplayMebibytes = 32;

/// What the rules of today would have raised in the last week, as far back as the recording goes.
struct ReplayedWeek {
  WallTime made;
  replay::Outcome outcome;  ///< of one set of rules
  std::vector<replay::Fired> then;
  bool too_large = false;                          ///< the replay was given up, and `outcome` is empty
  std::optional<double> threshold = std::nullopt;  ///< that the reader tries for all targets
};

/// The threshold that the alert uses, or null.
const ThresholdSpec* threshold_of_alert(std::string_view alert);

/// The page of one alert, at `path`.
std::string replay_page(std::string_view alert, std::string_view path, const ReplayedWeek& week);

/// While the replay runs. `reached` is the time of its latest probe round, or 0 if it has not begun.
std::string replay_progress_page(std::string_view alert, WallTime reached, WallTime now);

}  // namespace qw
