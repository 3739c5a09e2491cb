#pragma once
#include <chrono>
#include <string>
#include <vector>

#include "daemon/web/pages/view.hpp"

namespace qw::status {

inline constexpr std::chrono::minutes kRecentPeriod{15};

/// Something that a person who was just paged wants to know although it is over, such as a change of leader.
struct RecentEvent {
  const journal::Event* event = nullptr;  ///< the newest of its kind
  std::string text;                       ///< without the target
};

/// Changes of leadership first, and otherwise the newest first. `target` selects as in journal::is_about().
std::vector<RecentEvent> recent_events(const View& view, std::size_t most, std::string_view target = {});

/// The other problems that have ended in that period, the newest first. Each is listed once, with its count.
std::vector<RecentEvent> ended_problems(const View& view, std::size_t most, std::string_view target = {});

/// The elections of a cluster since that time, as far as the journal has them in memory. Those of shards and
/// locks do not count.
double count_elections(const View& view, const TargetId& target, WallTime since);

}  // namespace qw::status
