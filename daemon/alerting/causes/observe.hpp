#pragma once
#include <span>
#include <string_view>

#include "daemon/alerting/causes/target_state.hpp"
#include "daemon/core/model/observation.hpp"

namespace qw::causes {

struct Viewpoint {
  std::string_view own;  ///< the daemon's host; empty if no member runs there
  SteadyTime now;
  /// There is no second round to confirm a failure, as in `once`.
  bool single_round = false;
  /// The address by which the peers of a mesh know this machine, whose servers may have another one.
  std::string_view own_in_mesh = own;
};

/// The confirmed failures of these targets, and the successes that bear on them or on the failures in
/// `shared`.
Observations observe(std::span<const TargetState* const> targets, const Observations& shared,
                     const Viewpoint& from);

}  // namespace qw::causes
