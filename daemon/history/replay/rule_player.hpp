#pragma once
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/promql/store_source.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/alerting/rules/seen_target.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/history/journal/alert_watch.hpp"
#include "daemon/history/journal/watch.hpp"
#include "daemon/history/replay/fired.hpp"
#include "daemon/history/replay/focus.hpp"
#include "daemon/history/replay/round_counters.hpp"

namespace qw::replay {

/// Evaluates rules on past rounds when the daemon would have: on each group's interval, when a `for` ends,
/// and after a round that reports a change.
class RulePlayer {
 public:
  /// With a `focus`, which must outlive the player, only the series that it reads get a history.
  RulePlayer(std::vector<rules::RuleGroup> groups, rules::GroupSettings settings,
             const Focus* focus = nullptr, OnAlerts on_alerts = {});

  /// In order of time. What is due before the round ends is evaluated without it. A derived round holds the
  /// series of the causes, and precedes the probe round that led to it.
  void observe(const RoundPtr& round);
  /// The causes have changed. Call it before the probe round that changed them.
  void set_causes(causes::Causes causes);
  /// What the journal would have recorded about the targets, up to kMaxEvents. Empty with a focus.
  std::vector<journal::Event> take_changes() { return std::exchange(journaled_, {}); }
  /// The alert events since the last call.
  std::vector<journal::Event> take_events() { return std::exchange(events_, {}); }
  /// The next round is the first of a new process, which has the alerts of the last one but not its history.
  void observe_restart() { restarts_ = true; }
  /// An estimate of the memory that its series and alerts take. Walks over all series.
  std::size_t bytes() const;
  const rules::RuleEngine& engine() const { return engine_; }
  const store::Store& series() const { return store_; }
  const journal::Watch& watch() const { return changes_; }

 private:
  struct Due {
    rules::Millis at = 0;
    rules::Millis last = 0;
  };
  struct Target {
    explicit Target(const TargetId& id) : counters(id) {}

    rules::SeenTarget seen;
    std::vector<std::size_t> groups;  ///< that select its series
    RoundCounters counters;
  };

  void restart(rules::Millis now);
  RoundPtr part_in_focus(const RoundPtr& round);
  void observe_causes(const RoundPtr& series);
  void hurry(const std::vector<std::size_t>& groups);
  void evaluate_due(rules::Millis now);
  bool has_changes(const Round& round);
  void evaluate(std::size_t group, rules::Millis at);
  void publish_alerts(rules::Millis at);
  void write_series(const rules::ActiveGroup& group, const rules::ActiveGroup::Output& output);
  std::shared_ptr<const rules::DataHealth> health();

  std::vector<rules::RuleGroup> groups_;
  rules::GroupSettings settings_;
  const Focus* focus_;
  OnAlerts on_alerts_;
  rules::AlertView::Made published_;
  std::optional<rules::Millis> published_at_;  ///< nothing: not yet by this process
  std::map<const MetricFamily*, bool> in_focus_;
  store::Store store_{store::Store::Options()};
  promql::StoreIndex index_{store_};
  rules::RuleEngine engine_;
  std::vector<Due> due_;  ///< of each group
  std::map<TargetId, Target> targets_;
  journal::Watch changes_;
  std::vector<journal::Event> journaled_;
  causes::Causes latest_causes_;
  std::size_t causes_ = 0;                           ///< series of quorumwatch_cause
  std::shared_ptr<const rules::DataHealth> health_;  ///< null: it changed
  rules::Millis since_ = 0, latest_ = 0;
  std::uint64_t rounds_ = 0;  ///< that rules have written
  bool restarts_ = false;
  journal::AlertWatch watch_;
  std::uint64_t transitions_ = 0;
  std::vector<journal::Event> events_;
};

}  // namespace qw::replay
