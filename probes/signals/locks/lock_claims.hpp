#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/model/facts.hpp"

namespace qw::signals {

/// Which members of an application lead without its lock. The lock is read at other times than they are
/// asked, so only a word of its keeper counts that lies between two claims of the member (truth rule 4).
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
    std::optional<SteadyTime> without_since = std::nullopt;  ///< the keeper has named another, or nobody
    bool proven = false;                                     ///< it leads without the lock
  };
  void follow_claimants();
  bool led_when_lock_was_read(const LockClaim& claim) const;

  std::vector<LockClaim> claims_;  ///< of this round
  std::map<std::string, Claimant> claimants_;
  std::optional<Nanoseconds> ttl_;  ///< the longest that was told; a lock that is free tells none
};

}  // namespace qw::signals
