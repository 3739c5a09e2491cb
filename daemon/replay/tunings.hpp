#pragma once
#include <map>

#include "daemon/model/round.hpp"

namespace qw::replay {

/// The thresholds and labels for a replay. Like the rules, they come from the current configuration and are
/// not recorded, so one recording can be replayed with different values.
struct Tunings {
  std::map<TargetId, TuningPtr> by_target;
  TuningPtr others;      ///< for recorded targets that are not in the configuration
  bool explain = false;  ///< `causes.explain`

  TuningPtr of(const TargetId& id) const {
    const auto found = by_target.find(id);
    return found == by_target.end() ? others : found->second;
  }
  bool operator==(const Tunings&) const = default;
};

}  // namespace qw::replay
