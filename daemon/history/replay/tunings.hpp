#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "config/config.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::replay {

/// The thresholds and labels for a replay. Like the rules, they come from the current configuration and are
/// not recorded, so one recording can be replayed with different values.
struct Tunings {
  std::map<TargetId, TuningPtr> by_target;
  TuningPtr others;  ///< for recorded targets that are not in the configuration
  /// For recorded targets that `group_by` discovered; may be null.
  using Lookup = std::function<std::optional<TuningPtr>(const TargetId&)>;
  std::shared_ptr<const Lookup> of_discovered = nullptr;

  TuningPtr of(const TargetId& id) const {
    const auto found = by_target.find(id);
    if (found != by_target.end()) return found->second;
    return of_discovered ? (*of_discovered)(id).value_or(others) : others;
  }
  bool operator==(const Tunings&) const = default;
};

Tunings tunings_of(const config::Config& config);
/// For a replay without the API server: a recorded target gets the values of the template that fits its name.
Tunings tunings_without_discovery(const config::Config& config);
/// With this value for every target and consumer, in place of the configured ones.
Tunings with_threshold(Tunings tunings, Threshold which, double value);

}  // namespace qw::replay
