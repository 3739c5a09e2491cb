#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/model/round.hpp"

namespace qw::causes {

/// In order of precedence: a symptom belongs to the first cause that explains it.
enum class Kind : std::uint8_t {
  monitor_isolated,      ///< this daemon reaches no other host
  host_unreachable,      ///< no endpoint of a host responds
  host_partitioned,      ///< a host responds, but is cut off from its peers
  bad_path,              ///< packet loss or high latency between this daemon and one host
  process_unresponsive,  ///< one member does not respond, but its host does
  clock_skewed,          ///< the clock of one host disagrees with the majority
};
/// The value of the `cause` label.
std::string_view name(Kind kind);
/// Whether the cause pages. The other causes are warnings.
bool is_critical(Kind kind);

/// What a cause does to one target.
struct Affected {
  TargetId target;
  std::vector<std::string> members;  ///< the members at fault, sorted
  /// Healthy members that suffer from it, such as the replicas of an unreachable primary. Sorted.
  std::vector<std::string> dependents = {};
  /// The cause also explains symptoms of the whole target, because no other member has a problem.
  bool whole = false;
  bool operator==(const Affected&) const = default;
};

struct Cause {
  Kind kind = Kind::host_unreachable;
  /// As machine_of() names it. For monitor_isolated it is the daemon's own host, or empty if no member runs
  /// there.
  std::string host;
  std::string member = {};  ///< only for process_unresponsive
  WallTime since = {};      ///< the first probe round that showed the evidence
  /// One sentence with a full stop: "Host 10.0.0.1 is down or cut off." It may contain text from servers.
  std::string summary = {};
  std::vector<std::string> evidence = {};  ///< one observation each, without a full stop
  std::vector<Affected> affected = {};     ///< in order of target

  /// Null if the cause does not affect the target.
  const Affected* find(const TargetId& target) const;
  bool operator==(const Cause&) const = default;
};

/// In order of kind, host and member.
using Causes = std::vector<Cause>;

}  // namespace qw::causes
