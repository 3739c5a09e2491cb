#pragma once
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "daemon/alerting/rules/alert_state.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::rules {

/// Tracks the availability of one target's data for the rules.
struct SeenTarget {
  using Names = std::set<std::string, std::less<>>;

  Coverage coverage;
  std::shared_ptr<const Names> names;  ///< metrics of the last good round; null: there was none
  std::optional<Millis> watched_since;
  PageLayoutPtr layout;  ///< of the round from which `names` were read

  struct Update {
    bool reachability_changed = false;  ///< of the target or a member; also set in the first round
    bool changed = false;               ///< health() has changed
    /// The target's current and previous metrics. Null if they are unchanged.
    std::shared_ptr<const Names> names = nullptr;
  };
  Update observe(const Round& round, Millis now);
  /// Most targets of a system have the same metrics. Uses `common` if it equals `names`, or else replaces it.
  void share_names(std::shared_ptr<const Names>& common);
  TargetHealth health(const TargetId& id) const;
};

}  // namespace qw::rules
