#pragma once
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/causes/cause.hpp"
#include "daemon/causes/target_state.hpp"

namespace qw::causes {

/// One member of one target.
struct Endpoint {
  const TargetState* target;
  const MemberState* member;
};
using Endpoints = std::vector<Endpoint>;

/// The targets, arranged by the machines that they share. It points into the states that it was made from.
struct Hosts {
  Hosts(std::vector<const TargetState*> all, const Causes& found_before, SteadyTime time, bool one_round);

  std::vector<const TargetState*> targets;
  std::map<std::string_view, Endpoints> by_name;  ///< each in order of target
  std::string_view own;                           ///< where the daemon runs; empty if no member does
  const Causes* before;
  SteadyTime now;
  bool single_round;

  /// Evidence must be seen in two consecutive rounds, if there can be a second one.
  bool confirms(const Streak& streak) const { return streak.rounds >= (single_round ? 1U : 2U); }
  /// Whether `witness` responded while `failing` was failing, and not merely before or after that.
  bool witnesses(const Endpoint& witness, const Endpoint& failing) const;
  /// The cause, if the previous search found it. It takes less evidence to keep a cause than to claim it.
  const Cause* found_before(Kind kind, std::string_view host, std::string_view member = {}) const;
};

using AtFault = std::function<bool(const MemberState&)>;
/// The members at fault, and the replicas that depend on them.
Affected affected_in(const TargetState& target, const AtFault& at_fault);
/// The same for each target of `endpoints` that has a member at fault.
std::vector<Affected> affected_on(const Endpoints& endpoints, const AtFault& at_fault);

/// "etcd control"
std::string describe(const TargetId& target);

}  // namespace qw::causes
