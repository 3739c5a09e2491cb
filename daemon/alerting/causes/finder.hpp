#pragma once
#include <span>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/causes/cause_series.hpp"
#include "daemon/alerting/causes/incidents.hpp"
#include "daemon/alerting/causes/settling.hpp"
#include "daemon/alerting/causes/sharing.hpp"
#include "daemon/alerting/causes/target_state.hpp"

namespace qw::causes {

/// Finds causes in the probe rounds of all targets. The rounds also supply the time.
class Finder {
 public:
  struct Update {
    bool changed = false;       ///< causes() differs from before
    RoundPtr series = nullptr;  ///< a derived round to publish; null if the previous one still holds
  };

  /// `causes.explain`: whether the series that fold symptoms are exported.
  void set_explain(bool explain);
  /// In order of time.
  Update on_round(const Round& round);
  /// The target is no longer probed.
  Update forget(const TargetId& target);
  void restore(const PastEpisode& past, SteadyTime now, WallTime wall) {
    incidents_.restore(past, now, wall);
  }

  const Causes& causes() const { return causes_; }
  /// The observations for other daemons.
  const Observations& shared();

 private:
  Update search();

  TargetStates targets_;
  PeerObservations peers_;
  Settling settling_;
  Incidents incidents_;
  Causes causes_;
  CauseSeries series_;
  Observations shared_;
  bool explain_ = false;
  SteadyTime now_, searched_, selected_;
  WallTime wall_;               ///< at `now_`
  std::size_t members_ = 0;     ///< at the last search, including the observations of peers
  bool state_changed_ = false;  ///< since the last search
  bool has_problem_ = false;    ///< at the last search
};

/// The causes that a single round of each target supports, for `quorumwatch once`.
Causes find_in(std::span<const Round> rounds);

}  // namespace qw::causes
