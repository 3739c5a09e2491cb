#pragma once
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "daemon/alerting/pipeline/pipeline.hpp"
#include "daemon/alerting/promql/store_source.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/history/journal/alert_watch.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/watch.hpp"
#include "daemon/history/replay/fired.hpp"
#include "daemon/history/replay/focus.hpp"
#include "daemon/history/replay/round_counters.hpp"
#include "daemon/history/replay/unrecorded.hpp"

namespace qw::replay {

/// Thrown if the alert in focus depends on rules that the focus omits.
struct FocusTooNarrow {};

/// Drives the pipeline on simulated time, on which an evaluation takes no time.
class RulePlayer {
 public:
  /// With a `focus`, which must outlive the player, only the series that it reads get a history.
  RulePlayer(std::vector<rules::RuleGroup> groups, rules::GroupSettings settings,
             const Focus* focus = nullptr, OnAlerts on_alerts = {}, store::Store::Options limits = {});

  /// Plays a recorded round. A long gap before it is the daemon's downtime.
  void observe(const RoundPtr& round);

  /// Begins a new process, which has the saved alerts of the last one but not its history.
  void restart(SteadyTime now, std::vector<TargetId> targets = {}, std::vector<TargetId> elsewhere = {});
  /// In order of time. What is due before the round ends is evaluated without it.
  void play(const RoundPtr& round);
  void run_until(SteadyTime end);
  /// The process does not run before this time.
  void pause_until(SteadyTime end) { now_ = std::max(now_, end); }

  /// How long a search for causes takes if it runs outside a round's callback.
  void set_search_time(Nanoseconds time) { search_time_ = time; }

  /// The beginnings and ends of causes since the last call. Empty with a focus.
  std::vector<journal::Event> take_causes() { return std::exchange(cause_events_, {}); }
  /// What the journal would have recorded about the targets, up to kMaxEvents. Empty with a focus.
  std::vector<journal::Event> take_changes() { return std::exchange(journaled_, {}); }
  /// The alert events since the last call.
  std::vector<journal::Event> take_events() { return std::exchange(events_, {}); }
  FailedRules take_failed_rules() { return std::exchange(failed_rules_, {}); }
  /// The next round is the first of a new process, which has the alerts of the last one but not its history.
  void observe_restart() { restarts_ = true; }
  /// An estimate of the memory that its series and alerts take. Walks over all series.
  std::size_t bytes() const;
  Pipeline& pipeline() { return *pipeline_; }
  const causes::Causes& causes() const { return pipeline_->causes(); }
  const rules::RuleEngine& engine() const { return pipeline_->engine(); }
  const store::Store& series() const { return store_; }
  journal::Watch& watch() { return changes_; }
  const journal::Watch& watch() const { return changes_; }

 private:
  void connect_hooks();
  void reopen_causes();
  RoundPtr part_in_focus(const RoundPtr& round);
  void journal_round(const Round& round, const health::Problems& problems);
  void journal_causes(std::vector<journal::Event> events);
  void evaluate(std::size_t group);
  /// Gives the alerts to the delivery and to the journal.
  void pass_on(rules::Millis at);
  void publish_alerts(rules::Millis at);
  void write_series(const rules::ActiveGroup& group, const rules::ActiveGroup::Output& output);

  std::vector<rules::RuleGroup> groups_;
  rules::GroupSettings settings_;
  const Focus* focus_;
  OnAlerts on_alerts_;
  rules::AlertView::Made published_;
  std::optional<rules::Millis> published_at_;  ///< nothing: not yet by this process
  std::map<const MetricFamily*, bool> in_focus_;
  store::Store store_;
  promql::StoreIndex index_{store_};
  std::unique_ptr<Pipeline> pipeline_ = std::make_unique<Pipeline>(store_, Nanoseconds{}, SteadyTime());
  std::map<TargetId, RoundCounters> counters_;
  journal::Watch changes_;
  std::vector<journal::Event> journaled_;
  journal::CauseWatch cause_watch_;
  journal::OpenEvents open_causes_;
  std::vector<journal::Event> cause_events_;
  SteadyTime started_, now_;
  Nanoseconds search_time_ = std::chrono::milliseconds(100);
  SteadyTime search_ends_ = SteadyTime::max();
  WallTime wall_;             ///< at the end of the last round
  std::uint64_t rounds_ = 0;  ///< that rules have written
  bool restarts_ = false;
  journal::AlertWatch watch_;
  std::uint64_t transitions_ = 0;
  std::vector<journal::Event> events_;
  FailedRules failed_rules_;
};

}  // namespace qw::replay
