#pragma once
#include <bitset>
#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/common/scope_samples.hpp"

namespace qw::signals {

/// Describes the sides of a split brain in a cluster whose members all accept writes. It recommends no side,
/// because these systems do not distinguish the writes of clients from those of write checks.
class LeaderlessSides {
 public:
  /// Call it once in each probe round.
  void observe(std::span<const ClusterView> views);
  /// Adds a series for the first member of each side. Its labels point into this object.
  void report(std::span<const ClusterView> views, const MetricFamily& family, ScopeSamples& out);

 private:
  struct Commits {
    std::uint64_t last = 0;
    /// The latest probe rounds: those with a result, and those with commits.
    std::bitset<3> measured = {}, advanced = {};
  };

  std::string_view describe_commits(const std::string& member) const;

  std::map<std::string, Commits> commits_;           ///< by member
  std::map<std::string, std::string> descriptions_;  ///< by member
};

}  // namespace qw::signals
