#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/locks/lapses.hpp"

namespace qw::signals {

/// Finds members of an application that lead without its lock. The lock and the members are read at different
/// times, so only a read of the lock between two claims of the member counts (truth rule 4).
class LockClaims {
 public:
  void begin() { claims_.clear(); }
  void observe(const Facts& facts);
  void report(Samples& out);

  static std::span<const MetricFamily* const> families();

 private:
  /// A member that has claimed to lead in every round since `since`.
  struct Claimant {
    SteadyTime since;
    std::optional<SteadyTime> without_since =
        std::nullopt;     ///< the lock has been free or held by another member
    bool proven = false;  ///< it leads without the lock
    LockLapses lapses = {};
  };
  void follow_claimants();
  bool led_when_lock_was_read(const LockClaim& claim) const;

  std::vector<LockClaim> claims_;  ///< of this round
  std::map<std::string, Claimant> claimants_;
  std::optional<Nanoseconds> ttl_;  ///< the longest reported; a free lock has none
  bool has_lapsed_ = false;         ///< lapses were reported in this or an earlier round
};

}  // namespace qw::signals
