#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/common/position_history.hpp"

namespace qw::signals {

/// Measures replicas while no leader responds, against the furthest position that any of them has or knows
/// of. The leader may be further ahead, so every result is a lower bound.
class UpstreamLag {
 public:
  struct Context {
    bool has_outside_leader = false;  ///< a member is in contact with a leader that is not a member
    bool all_responded = true;
  };
  struct Behind {
    Nanoseconds age{};
    std::uint64_t distance = 0;
  };

  /// `replicas` has one position for each replica of this probe round.
  void observe(std::span<const ReplicaPosition* const> replicas, Context context);
  std::optional<Behind> measure(const ReplicaPosition& replica) const;

 private:
  struct Log {
    PositionHistory past;
    PositionHistory::Point end{};
    unsigned witnesses = 0;  ///< positions that were reported in this round
    bool interrupted = true;
  };

  std::map<std::string, Log> logs_;  ///< by lineage
  Context context_;
};

}  // namespace qw::signals
