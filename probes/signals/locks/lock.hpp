#pragma once
#include <optional>
#include <span>
#include <vector>

#include "daemon/core/model/lock_facts.hpp"
#include "probes/signals/common/succession.hpp"
#include "probes/signals/locks/lapses.hpp"

namespace qw::signals {

/// The holder of one lock, its changes and their causes, and the time without a holder. A holder is treated
/// as a leader and a change as an election, so that the rules for clusters also apply to locks.
class Lock {
 public:
  void begin() { current_ = false; }
  /// `clock_error` is the proven lower bound of the clock offset of the store's members.
  void observe(const Grant& grant, Nanoseconds clock_error);
  /// As Judgement::resume_absence().
  void resume_absence(SteadyTime since);
  void report(SteadyTime now, ScopeSamples& out);
  /// The lock was read in this round, and there is no evidence that anything uses it.
  bool is_unused() const { return current_ && !in_use_; }

  static std::span<const MetricFamily* const> families();

 private:
  /// The current hold, or the last one.
  struct Hold {
    Grant grant;                      ///< as it was last seen
    std::optional<Nanoseconds> ttl;   ///< as reported, or else the highest remaining TTL observed
    SteadyTime renewed_by;            ///< the last renewal was no later than this
    std::optional<SteadyTime> lasts;  ///< the earliest time at which it can expire
    bool given_back = false;
    bool succeeded = false;  ///< by a holder that was never observed

    Nanoseconds unrenewed() const;
    /// For a record that outlives its holder: it has been observed unchanged for its TTL.
    bool expired() const { return grant.renewed && ttl && unrenewed() > *ttl; }
  };

  std::uint64_t count_changes(const Grant& grant);
  void count_elections(const Grant& grant, std::uint64_t changes);
  ElectionCause explain(const Grant& next) const;
  void follow_hold(const Grant& grant);
  bool is_delayed() const;
  std::optional<Nanoseconds> failover_time() const;
  void report_risks(SteadyTime now, ScopeSamples& out) const;

  std::optional<Grant> last_;
  std::optional<Hold> hold_;
  bool current_ = false;  ///< `last_` is of this round
  bool in_use_ = false;
  bool token_counts_ = true;  ///< false once the token has increased within one hold
  SteadyTime first_read_;
  std::vector<Nanoseconds> round_trips_;  ///< of the last few requests
  Nanoseconds clock_error_{};
  ElectionTally elections_;
  LockLapses lapses_;
  Absence absence_;
  std::optional<Nanoseconds> overdue_;  ///< the absence at the last read, if it exceeded its limit
};

}  // namespace qw::signals
