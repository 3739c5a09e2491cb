#pragma once
#include <span>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/causes/cause_series.hpp"
#include "daemon/alerting/causes/incidents.hpp"
#include "daemon/alerting/causes/peer_reach.hpp"
#include "daemon/alerting/causes/settling.hpp"
#include "daemon/alerting/causes/sharing.hpp"
#include "daemon/alerting/causes/target_state.hpp"

namespace qw::causes {

/// The searches for causes, and the state that they pass on to each other.
class Search {
 public:
  /// Works on the finder's snapshot, so any thread may call it.
  void run();
  /// The result's series, as in Finder::Update.
  const RoundPtr& series() const { return round_; }

 private:
  friend class Finder;
  void run_on(const TargetStates& targets, const PeerObservations& peers);

  TargetStates targets_;
  PeerObservations peers_;
  SteadyTime now_;
  WallTime wall_;
  bool has_problem_ = false;

  Settling settling_;
  Incidents incidents_;
  CauseSeries series_;
  Causes causes_;
  ReachedMembers reached_by_peers_;
  bool changed_ = false;
  std::size_t shared_observations_ = 0;
  RoundPtr round_;
};

/// Finds causes in the probe rounds of all targets. The rounds also supply the time.
class Finder {
 public:
  struct Update {
    bool changed = false;        ///< causes() differs from before
    RoundPtr series = nullptr;   ///< a derived round to publish; null if the previous one still holds
    bool is_search_due = false;  ///< there is a new pending_search()
  };

  /// In order of time.
  Update on_round(const Round& round);
  /// The target is no longer probed.
  Update forget(const TargetId& target);
  /// Continues an incident of an earlier run, from the next search on.
  void restore(PastEpisode past) { restored_.push_back(std::move(past)); }
  /// The state to save, as of the last search.
  const PastEpisodesPtr& episodes() const { return episodes_; }

  /// A search of more members takes too long for a round's callback, and becomes a pending search.
  void set_max_inline_members(std::size_t members) { max_inline_members_ = members; }
  /// Run it once, and then call finish_search(). No other search begins meanwhile. Null if there is none.
  Search* pending_search() { return is_pending_ ? &search_ : nullptr; }
  Update finish_search();

  const Causes& causes() const { return causes_; }
  const ReachedMembers& reached_by_peers() const { return reached_by_peers_; }
  /// The observations for other daemons.
  const Observations& shared();

 private:
  Update search();
  Update take_result();

  TargetStates targets_;
  PeerObservations peers_;
  Search search_;
  std::size_t max_inline_members_ = 50;
  bool is_pending_ = false;
  bool has_removed_target_ = false;    ///< since the last search began
  std::vector<PastEpisode> restored_;  ///< for the next search
  PastEpisodesPtr episodes_;
  Causes causes_;
  ReachedMembers reached_by_peers_;
  Observations shared_;
  SteadyTime now_, searched_, selected_;
  WallTime wall_;               ///< at `now_`
  std::size_t members_ = 0;     ///< at the last search, including the observations of peers
  bool state_changed_ = false;  ///< since the last search
  bool has_problem_ = false;    ///< at the last search
};

/// The causes that a single round of each target supports, for `quorumwatch once`.
Causes find_in(std::span<const Round> rounds);

}  // namespace qw::causes
