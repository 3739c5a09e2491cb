#pragma once
#include <optional>
#include <span>
#include <vector>

#include "daemon/model/lock_facts.hpp"
#include "probes/signals/common/succession.hpp"

namespace qw::signals {

/// Who holds one lock, how often it changed hands and why, and how long it has had no holder. A holder is a
/// leader and a change of hands an election, so that the rules for clusters serve locks too.
class Lock {
 public:
  void begin() { heard_ = false; }
  /// `clock_error`: how far the clocks of the keepers are proven to be off at least.
  void observe(const Grant& grant, Nanoseconds clock_error);
  /// As Judgement::resume_absence().
  void resume_absence(SteadyTime since);
  void report(SteadyTime now, ScopeSamples& out);
  /// The lock was read in this round, and there is no evidence that anything uses it.
  bool is_unused() const { return heard_ && !in_use_; }

  static std::span<const MetricFamily* const> families();

 private:
  /// The current hold, or the last one.
  struct Hold {
    Grant grant;                      ///< as it was last seen
    std::optional<Nanoseconds> ttl;   ///< as told, or the most that was ever left of it
    SteadyTime renewed_by;            ///< the last renewal was no later than this
    std::optional<SteadyTime> lasts;  ///< it cannot run out before this
    bool given_back = false;
    bool succeeded = false;  ///< by a holder that no look met

    Nanoseconds unrenewed() const;
    /// Of a record that outlives its holder: it is seen to have stood still for its time-to-live.
    bool expired() const { return grant.renewed && ttl && unrenewed() > *ttl; }
  };

  std::uint64_t count_changes(const Grant& grant);
  ElectionCause explain(const Grant& next) const;
  void follow_hold(const Grant& grant);
  bool is_delayed() const;
  std::optional<Nanoseconds> failover_time() const;
  void report_risks(ScopeSamples& out) const;

  std::optional<Grant> last_;
  std::optional<Hold> hold_;
  bool heard_ = false;  ///< `last_` is of this round
  bool in_use_ = false;
  bool token_counts_ = true;  ///< false: it was seen to rise within one hold
  SteadyTime first_asked_;
  std::vector<Nanoseconds> round_trips_;  ///< of the last few questions
  Nanoseconds clock_error_{};
  ElectionTally elections_;
  Absence absence_;
  std::optional<Nanoseconds> overdue_;  ///< the absence at the last read, if it exceeded its limit
};

}  // namespace qw::signals
