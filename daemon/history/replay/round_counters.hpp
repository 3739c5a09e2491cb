#pragma once
#include <map>

#include "daemon/core/model/probe_counters.hpp"

namespace qw::replay {

/// Rebuilds the probe counters of one target from its recorded rounds.
class RoundCounters {
 public:
  explicit RoundCounters(const TargetId& id) : samples_(id.system, id.name) {}

  /// Counts `round`, and returns the counters as a round of their own for the store.
  RoundPtr count(const Round& round);

 private:
  Samples samples_;
  std::uint64_t rounds_ = 0;
  std::map<ErrorKind, std::uint64_t> failures_;
  std::map<ErrorKind, std::uint64_t> unanswered_;
};

}  // namespace qw::replay
