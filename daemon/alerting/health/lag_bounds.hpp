#pragma once
#include <map>
#include <string>
#include <vector>

#include "daemon/core/model/round.hpp"

namespace qw::health {

/// What is known about a lagging replica. It is saved with the alerts, because a new probe has no history.
struct LagBound {
  /// A replica that has not reached `position` is at least `age` seconds behind.
  struct Mark {
    std::uint64_t position = 0;
    double age = 0;
  };
  static constexpr std::size_t kMaxMarks = 128;

  std::string lineage;
  std::uint64_t position = 0;  ///< of the replica
  std::vector<Mark> marks;     ///< oldest first
  bool is_resumed = false;     ///< it is older than the probe
};
using LagBounds = std::map<std::pair<std::string, std::string>, LagBound>;  ///< by scope and member

/// Updates the bounds. Returns the round, or a copy in which the bounds raise a lag that is itself only a
/// lower bound. `elapsed` is the seconds since the previous round, without the daemon's downtime.
RoundPtr continue_lag(LagBounds& bounds, const RoundPtr& round, double elapsed);

}  // namespace qw::health
