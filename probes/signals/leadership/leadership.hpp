#pragma once
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/facts.hpp"
#include "probes/signals/common/scope_samples.hpp"

namespace qw::signals {

class Replication;

/// Who leads, since when, how often that changed and why, and whether two led at the same instant
/// (truth rules 3 and 4). State is kept between rounds; no clock, no I/O.
class Leadership {
 public:
  Leadership();
  ~Leadership();
  Leadership(Leadership&&) noexcept;
  Leadership& operator=(Leadership&&) noexcept;

  void begin();
  void observe(const Facts& facts);
  /// As Judgement::resume_absence().
  void resume_absence(SteadyTime since);
  /// Others are members no more.
  void keep_only(const MemberNames& members);
  std::vector<std::string> ask_again() const;
  /// `replication` says how far two histories have diverged. `of_views` is what the members' cluster views
  /// show about quorum and split brain; it is merged into `out`.
  void report(SteadyTime now, const Replication& replication, const ScopeSamples& of_views,
              ScopeSamples& out);
  /// As of the last report(): the members hear from a leader that nobody asks.
  bool is_led_by_stranger() const;
  /// `into` has the probe's warnings. After report().
  void add_gaps(std::vector<Warning>& into) const;

  static std::span<const MetricFamily* const> families();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace qw::signals
