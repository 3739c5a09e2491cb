#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "probes/signals/leadership/standing.hpp"

namespace qw::signals {

/// Detects an unfenced leader that is cut off from the majority, for a daemon that cannot see the other side.
///
/// Failed probes describe only the daemon's own network path. They count against the leader if the leader has
/// lost the same members, or if the daemon runs on the leader's host.
class Isolation {
 public:
  void begin();
  void observe(const Facts& facts);
  /// `standing` must have a leader.
  bool is_isolated(const Roster& roster, const Standing& standing, const Traits& traits) const;

 private:
  /// What a leader reports about one of its replicas.
  struct Acknowledgement {
    std::uint64_t position = 0;
    std::optional<SteadyTime> behind_since = std::nullopt;  ///< at this same position
    bool current = false;                                   ///< reported in this round
    bool in_contact = false;
  };

  void note_acknowledgement(const ReplicaPosition& replica, const Facts& facts);
  unsigned count_in_contact(const std::string& leader) const;
  unsigned count_lost_replicas(const Roster& roster, const Member& leader, const Traits& traits) const;

  std::map<std::pair<std::string, std::string>, Acknowledgement> replicas_;  ///< by leader and replica
  /// For members with a cluster view: whether they keep working in a minority.
  std::map<std::string, bool> in_minority_;
};

/// Whether a member that did not respond may be a leader. A refused connection means a stopped process.
bool is_unchecked(const Member& member, const Roster& roster, const Standing& standing, const Traits& traits);

}  // namespace qw::signals
