#pragma once
#include <map>
#include <string>
#include <vector>

#include "probes/signals/common/scope_samples.hpp"
#include "probes/signals/leadership/leaderless_sides.hpp"
#include "probes/signals/membership/heartbeats.hpp"
#include "probes/signals/membership/liveness.hpp"
#include "probes/signals/membership/sides.hpp"
#include "probes/signals/membership/takeovers.hpp"

namespace qw::signals {

/// The membership signal: which nodes are down or cut off, which members serve clients, and the quorum and
/// split brain of clusters without a leader.
class ClusterViews {
 public:
  void begin();
  void observe(const Facts& facts);
  /// Returns the samples that the leadership signal reports for clusters with a leader.
  ScopeSamples report(SteadyTime now);
  /// The other results of the last report(). Unlike samples, readings can name nodes and reasons.
  const std::vector<Reading>& readings() const { return readings_; }

 private:
  struct History {
    Heartbeats heartbeats;
    Takeovers takeovers;
  };

  void add_member(const ClusterView& view, const Missed& missed);

  bool first_poll_ = true;
  std::vector<ClusterView> views_;
  MemberNames unreachable_;
  MemberNames without_view_;  ///< the unreachable members, and those that responded without a view
  std::map<std::string, History> histories_;  ///< by member
  Liveness liveness_;
  SplitSides split_;
  LeaderlessSides sides_;
  std::vector<Reading> readings_;
  MemberNames cut_off_;  ///< the members that accept writes while they are partitioned from a running node
};

}  // namespace qw::signals
