#pragma once
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/alerting/causes/member_state.hpp"

namespace qw::causes {

/// An unfenced leader, while another one may exist.
struct Reign {
  std::string tenure;
  bool has_token = false;  ///< equal tenures are then one server under two names
  Streak streak;
};

/// What the recent rounds of one target contribute to finding causes.
struct TargetState {
  TargetId id;
  TuningPtr tuning;
  std::vector<MemberState> members;  ///< in order of name
  SteadyTime started, previous_started;
  std::string own_host;
  /// The whole cluster has one address, so that is a proxy or a set of forwarded ports.
  bool forwarded = false;
  /// For this long, a voter may go on reporting contact with a peer that it has lost.
  Nanoseconds detection{};
  Nanoseconds settling{};  ///< as in Traits
  Streak own_clock_wrong;
  Streak without_most_peers;  ///< of a mesh
  std::size_t mesh_peers = 0;
  std::map<std::string, std::string> zones;  ///< of a mesh, by host
  bool is_split = false;                     ///< it has a split brain, or writes that one has left behind
  SteadyTime split_since;                    ///< while `is_split`
  bool lacks_leader = false;                 ///< likewise
  bool lacks_members = false;    ///< for a quorum or a commit; read only while a member has a problem
  std::size_t fatal_losses = 0;  ///< while it has no quorum: how many lost voters it takes to explain that
  std::map<std::pair<std::string, std::string>, Reign> reigns;  ///< by member and scope
  /// By mount point; only a `host` target has them. One that has never been seen healthy is left out.
  std::map<std::string, Reported, std::less<>> file_systems;
  Reported file_system;  ///< the one that failed last

  /// Returns whether a streak ended, began or was confirmed by this round.
  bool update(const Round& round);
  bool has_problem() const;
  MemberState* find(std::string_view member);
  const MemberState* find(std::string_view member) const;
  /// Null unless exactly one member leads.
  const MemberState* leader() const;
};
using TargetStates = std::map<TargetId, TargetState>;

}  // namespace qw::causes
