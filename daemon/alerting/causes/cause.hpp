#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/round.hpp"

namespace qw::causes {

/// In order of precedence: a symptom belongs to the first cause that explains it.
enum class Kind : std::uint8_t {
  monitor_isolated,      ///< this daemon reaches no other host, or a minority of the mesh
  resolver_failing,      ///< DNS lookups time out
  login_rejected,        ///< several targets reject this daemon
  host_unreachable,      ///< no endpoint of a host responds
  host_partitioned,      ///< a host responds, but is cut off from its peers
  disk_fault,            ///< a disk is full, fails or hangs
  link_fault,            ///< a path is cut, one-way, flapping or drops large packets
  bad_path,              ///< a path has packet loss or high latency
  process_unresponsive,  ///< one member does not respond, but its host does
  member_isolated,       ///< one member responds, but is not connected to its peers
  clock_skewed,          ///< the clock of one host disagrees with the majority
};
/// The value of the `cause` label.
std::string_view name(Kind kind);
/// The built-in alert that reports the cause. Empty if it has no alert of its own.
std::string_view alert_of(Kind kind);

/// What a cause does to one target. The lists are sorted.
struct Affected {
  TargetId target;
  std::vector<std::string> members;  ///< the members at fault
  /// Healthy members that suffer from it, such as the replicas of an unreachable primary.
  std::vector<std::string> dependents = {};
  /// The cause also explains symptoms of the whole target, because no other member has a problem.
  bool whole = false;
  /// The members whose probes or packets fail because of it.
  std::vector<std::string> obstructed = {};
  /// The daemon cannot know whether the cluster has a leader or a quorum.
  bool blind = false;
  /// The cause can produce an outage, an election or a split brain, because it hits a leader or the quorum.
  bool can_damage = false;
  /// Other members that the daemon probes across a lossy or slow path.
  std::vector<std::string> delayed = {};
  /// The cause began after the split brain of the target, as when a side is stopped for the repair.
  bool follows_split = false;
  bool operator==(const Affected&) const = default;
};

/// A round-trip time, and the words with which a summary states it.
struct Delay {
  double seconds = 0;
  std::string text = {};
  bool operator==(const Delay&) const = default;
};

struct Cause {
  Kind kind = Kind::host_unreachable;
  /// As machine_of() names it. For monitor_isolated it is the daemon's own host, or empty if no member runs
  /// there. For a path that begins at this daemon, it is the other end.
  std::string host;
  std::string member = {};  ///< only for a cause that is one process
  WallTime since = {};      ///< when the evidence began
  /// Whole sentences: "Host 10.0.0.1 is down or cut off." It may contain text from servers.
  std::string summary = {};
  std::vector<std::string> evidence = {};  ///< one observation each, without a full stop
  std::vector<Affected> affected = {};     ///< in order of target
  std::string peer = {};                   ///< the second end of a path; empty if it is in no target
  /// The resources of which at least one is faulty, such as "host a" or "path a b".
  std::vector<std::string> suspects = {};
  bool critical = false;
  std::string incident = {};  ///< its ID; empty in `once`
  unsigned episodes = 1;      ///< of the incident
  /// Sorted: the hosts that became unreachable together. `host` is then empty.
  std::vector<std::string> hosts = {};
  Delay delay = {};  ///< of a slow path
  double loss = 0;   ///< the median ratio of its lossy paths

  /// Null if the cause does not affect the target.
  const Affected* find(const TargetId& target) const;
  /// The `host` and `peer` labels of its alert, which are the same on every daemon.
  std::pair<std::string_view, std::string_view> ends() const;
  bool operator==(const Cause&) const = default;
};

/// In order of kind, host, peer and member.
using Causes = std::vector<Cause>;

/// "etcd control"
std::string describe(const TargetId& target);

}  // namespace qw::causes
