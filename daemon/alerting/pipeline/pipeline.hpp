#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "daemon/alerting/causes/finder.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/pipeline/group_schedule.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/alerting/rules/seen_target.hpp"
#include "daemon/core/series/store.hpp"

namespace qw {

/// The path from probe rounds to the alerts of the verdict and of the rules. The daemon, `replay` and the
/// simulator share it, and supply the time, the peers and the delivery (README.md).
class Pipeline {
 public:
  /// Each of these may be null.
  struct Hooks {
    /// These two write the journal.
    std::function<void(const Round&, const health::Problems&)> journal_round;
    std::function<void(const causes::Causes&)> journal_causes;
    std::function<void(const Round&)> on_cause_series;
    std::function<void()> on_due_sooner;
    /// The finder has a pending search. The driver runs it, and then calls finish_search().
    std::function<void()> on_search_due;
    std::function<void()> on_verdict_changed;
    /// The part of a round that is stored; by default all of it.
    std::function<RoundPtr(const RoundPtr&)> stored_part;
  };
  struct Configuration {
    std::vector<rules::RuleGroup> groups;
    rules::GroupSettings settings;
    std::vector<TargetId> targets = {};    ///< that this daemon probes
    std::vector<TargetId> elsewhere = {};  ///< that another daemon probes, or none yet
    Nanoseconds history = {};              ///< kept for queries, besides what the rules need
  };

  /// Adding `line` to a steady time gives the time of the rules.
  Pipeline(store::Store& store, Nanoseconds line, SteadyTime started);

  void on_round(const RoundPtr& round, SteadyTime now);
  /// The last step of on_round(), for a round that is already stored.
  void note_series(const Round& round, bool has_changes, SteadyTime now);
  void finish_search(SteadyTime now);
  void add_target(const TargetId& target);
  /// The target's last round has ended. remove_target() or let_go() must follow.
  void forget_causes(const TargetId& target, SteadyTime now);
  void remove_target(const TargetId& target, SteadyTime now);
  /// Ends the problems of the targets that this daemon does not probe.
  void forget_unprobed();

  // Do not call these during an evaluation. Each state must have passed rules::resume_state().
  void configure(Configuration next, SteadyTime now);
  void restore(rules::SavedState state, SteadyTime now);
  /// Continues the alerts of an earlier run that a peer has kept.
  void inherit(rules::SavedState state);
  void take(const TargetId& target, std::optional<rules::SavedState> alerts);
  void let_go(const TargetId& target, SteadyTime now);
  /// The recent alerts that restore() has set aside because the target was not placed here.
  std::optional<rules::SavedState> extract_unplaced(const TargetId& target, SteadyTime now);

  /// Up to 0.5.0, only the journal had the episodes of causes. Does nothing if the saved state had any.
  void migrate_episode(const causes::PastEpisode& past);
  /// Since when the scopes of a target have had no leader, for its new probe. Those that were last observed
  /// more than `max_age` ago are left out.
  std::map<std::string, SteadyTime> absences(const TargetId& target, Nanoseconds max_age,
                                             const Clock& clock) const;

  /// Records the verdict's alerts, and stores its gauges. Call it before each evaluation.
  void publish_verdict(SteadyTime now);
  const std::shared_ptr<const rules::DataHealth>& data_health();
  rules::Millis time_of(SteadyTime time) const;

  Hooks& hooks() { return hooks_; }
  GroupSchedule& schedule() { return schedule_; }
  causes::Finder& finder() { return finder_; }
  const causes::Causes& causes() const { return finder_.causes(); }
  const causes::ReachedMembers& reached_by_peers() const { return finder_.reached_by_peers(); }
  rules::RuleEngine& engine() { return engine_; }
  const rules::RuleEngine& engine() const { return engine_; }
  const store::Store& series() const { return *store_; }

 private:
  struct Target : rules::SeenTarget {
    std::vector<std::size_t> groups;  ///< that select its series
  };

  void restore_episodes(const rules::SavedState& state);
  void note_pause(SteadyTime now);
  void hurry(const std::vector<std::size_t>& groups, SteadyTime now);
  void publish_causes(const causes::Finder::Update& update, SteadyTime now);

  store::Store* store_;
  Nanoseconds line_;
  SteadyTime started_;
  SteadyTime last_active_ = started_;
  Nanoseconds paused_{};
  bool has_saved_episodes_ = false;
  Hooks hooks_;
  causes::Finder finder_;
  rules::RuleEngine engine_;
  GroupSchedule schedule_;
  std::map<TargetId, Target> targets_;
  std::map<std::string, std::shared_ptr<const Target::Names>> names_by_system_;
  std::vector<TargetId> elsewhere_;
  std::map<TargetId, rules::SavedState> unplaced_;
  std::shared_ptr<const rules::DataHealth> health_;  ///< null after a change
};

}  // namespace qw
