#pragma once
#include <map>
#include <span>
#include <string_view>

#include "daemon/core/model/observation.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::causes {

/// What other daemons have observed. The `nodes` targets fetch it.
class PeerObservations {
 public:
  /// Returns whether the failures differ from those of the target's previous round.
  bool update(const Round& round);
  void forget(const TargetId& target) { by_target_.erase(target); }
  /// Those that are still current, without this daemon's own, which peers pass back.
  Observations current(std::string_view own, SteadyTime now) const;
  bool has_failures() const;

 private:
  std::map<TargetId, Observations> by_target_;
};

/// Each observation once, in its newest version. A failure is dropped once its daemon has stopped reporting
/// it.
Observations newest_observations(Observations observations);

/// What a daemon passes on: its own view of the mesh, a few witnesses of each failure, and the successes that
/// bear on those failures. It includes what other daemons shared, so that it reaches those that are no direct
/// peers. The size does not grow with the mesh.
Observations select_shared(std::span<const Observation* const> observations);

}  // namespace qw::causes
