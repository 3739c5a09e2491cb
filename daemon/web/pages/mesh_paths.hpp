#pragma once
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "daemon/core/model/round.hpp"

namespace qw::status {

/// What one node measures to another.
struct MeshPath {
  /// Less loss than this is within the noise of a minute's packets.
  static constexpr double kNotableLoss = 0.01;

  std::optional<double> rtt_seconds, loss_ratio;
  bool is_cut = false;
  SteadyTime at;

  bool is_lossy() const { return !is_cut && loss_ratio >= kNotableLoss; }
  /// Greater is worse.
  std::pair<double, double> badness() const {
    return {is_cut ? 2 : is_lossy() ? loss_ratio.value_or(0) : 0, rtt_seconds.value_or(0)};
  }
};
/// The measuring node and the measured one.
using MeshEnds = std::pair<std::string, std::string>;
using MeshPaths = std::map<MeshEnds, MeshPath>;

/// The paths that this daemon measures, and those that its peers share.
MeshPaths mesh_paths_of(const Round& round);

/// The zone of each node that has one in the target's `zones`.
std::map<std::string, std::string> mesh_zones_of(const Round& round);

}  // namespace qw::status
