#pragma once
#include <chrono>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Reports a gap when a replica that the target does not list stops streaming, because it may have been
/// promoted. The daemon does not probe such a replica, which would send it the login.
class DepartedReplicas {
 public:
  /// A shorter stream may be a copy for a test or a migration.
  static constexpr Nanoseconds kEstablished = std::chrono::minutes(10);
  /// An hour, after the five minutes for which the alert waits.
  static constexpr Nanoseconds kReportedFor = std::chrono::minutes(65);

  /// Call it once in each round.
  void observe(const Facts& facts);
  void add_gaps(std::vector<Warning>& into) const;

 private:
  struct Replica {
    std::string address;
    SteadyTime first_seen;
    SteadyTime last_seen;
    bool has_left = false;
  };
  std::vector<Replica> replicas_;
};

}  // namespace qw::signals
