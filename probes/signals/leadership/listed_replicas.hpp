#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace qw::signals {

/// Counts the replicas that only their leader reports. A leader that is cut off keeps listing them until a
/// timeout, so a replica counts only if it has been seen to advance.
class ListedReplicas {
 public:
  /// One probe round, with the position of each replica and the end of the leader's log. Returns nothing if
  /// no replica is known to follow, but one may.
  std::optional<unsigned> count(const std::map<std::string, std::uint64_t>& positions, std::uint64_t end);

 private:
  struct Replica {
    std::uint64_t position = 0;
    bool has_advanced = false;
    unsigned rounds_stuck = 0;  ///< in which it stood still behind the leader
  };
  std::map<std::string, Replica> replicas_;
};

}  // namespace qw::signals
