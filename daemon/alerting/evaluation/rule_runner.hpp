#pragma once
#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemon/alerting/evaluation/rule_data.hpp"
#include "daemon/alerting/evaluation/rule_metrics.hpp"
#include "daemon/alerting/evaluation/state_keeper.hpp"
#include "daemon/alerting/pipeline/pipeline.hpp"
#include "daemon/alerting/promql/store_source.hpp"
#include "daemon/core/async/condition_variable.hpp"
#include "daemon/core/async/slots.hpp"
#include "daemon/core/async/worker.hpp"
#include "daemon/core/model/alert.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/core/series/store.hpp"

namespace qw {

/// Evaluates the rules: each group on its interval, when the `for` of an alert ends, and right after a round
/// that it looks at and in which something began or ended. One group at a time, but no group waits long
/// for a slow one. The loop is held for a millisecond or two at most, and what takes longer is done by a
/// worker.
class RuleRunner {
 public:
  struct Parts {
    asio::any_io_executor executor;
    const Clock& clock;
    store::Store& store;
    promql::StoreIndex& index;  ///< of `store`
    /// What makes the daemon's time line of steady time; chosen at the start, and never changed.
    Nanoseconds line;
    async::WorkerPool& pool;  ///< used by nothing else; a rule fails after the pool's timeout
    async::WorkerPool& disk;
    RuleMetrics& metrics;
    std::function<void(AlertsPtr)> publish;
    /// After each change of an alert; `restored`: they are those of an earlier run. Reads only. Null: nobody
    /// wants to know.
    std::function<void(const rules::RuleEngine&, bool restored)> on_alerts = nullptr;
  };
  RuleRunner(Parts parts, StateStore state);

  /// Takes effect before the next evaluation. `history`: what is kept for queries, besides what rules need.
  /// `elsewhere`: targets that are asked by other daemons, or by nobody yet.
  void configure(std::vector<rules::RuleGroup> groups, rules::GroupSettings settings,
                 const std::vector<TargetId>& targets, Nanoseconds history = {},
                 std::vector<TargetId> elsewhere = {});
  Pipeline& pipeline() { return pipeline_; }
  /// This daemon asks the target from now on, with the alerts that another one had; nothing: none are known.
  /// Takes effect before the next evaluation, as the following does.
  void take(const TargetId& target, std::optional<rules::SavedState> alerts);
  /// Another daemon asks the target from now on, and tells of its alerts. Its series are forgotten, too.
  void let_go(const TargetId& target);
  /// Continues the alerts of an earlier run that were kept elsewhere, before the next evaluation.
  void inherit(rules::SavedState alerts);
  /// Whether the storage directory had an alert state; nothing: it has not been read yet.
  std::optional<bool> had_state() const { return restored_ ? std::optional(had_state_) : std::nullopt; }

  /// Goes on with the alerts of an earlier run, and evaluates until it is cancelled.
  Task<void> run();
  /// What saves them, to be run beside it.
  StateKeeper& state() { return state_; }

  const rules::RuleEngine& engine() const { return engine_; }
  /// As of the last evaluation.
  const rules::AlertView::Counts& counts() const { return counts_; }
  /// Since when one rule, or what follows it, is worked on; nothing: all rest.
  std::optional<SteadyTime> working_since() const;
  /// The present on the time line.
  rules::Millis now() const { return at(parts_.clock.steady()); }
  /// What makes wall time of the time line now.
  Nanoseconds wall_offset() const { return offset_; }

 private:
  struct HandOver {
    TargetId target;
    bool taken = false;  ///< otherwise let go
    std::optional<rules::SavedState> alerts;
  };

  void hand_over(HandOver what);
  void apply_hand_overs();
  void apply_inherited();
  void apply_configuration();
  Task<void> restore();
  Task<void> dispatch(async::TaskGroup& tasks);
  GroupSchedule::Next next_group();
  Task<void> search_causes();
  Task<void> cycle(std::size_t group);
  Task<void> evaluate(std::size_t group, std::size_t rule, const rules::DataHealth& health,
                      Nanoseconds& text_wait);
  void log_problem(const rules::ActiveGroup& group, std::size_t rule, std::string_view message,
                   const std::string& reason);
  Task<void> finish(std::size_t group, SteadyTime started, std::size_t missed);
  Task<void> publish_series(const rules::ActiveGroup& group, const rules::ActiveGroup::Output& output,
                            SteadyTime started);
  void throw_away(std::shared_ptr<const void> what, std::size_t size);
  Task<void> empty_trash();
  Task<void> publish_alerts(bool at_once);
  rules::Millis at(SteadyTime time) const { return pipeline_.time_of(time); }
  Nanoseconds wall_now() const;
  static TargetId id_of(const rules::ActiveGroup& group);
  static TargetId id_of(const TargetId& group, std::size_t part);

  Parts parts_;
  StateKeeper state_;
  Pipeline pipeline_;
  rules::RuleEngine& engine_ = pipeline_.engine();
  RuleData data_;
  Nanoseconds offset_;
  std::optional<Pipeline::Configuration> next_;
  std::vector<HandOver> hand_overs_;  ///< that wait for the state file or the end of an evaluation
  /// What a group has written, in parts of which each alert's series are in one, so that none is large.
  struct Written {
    std::uint64_t rounds = 0;
    std::array<bool, 64> parts{};  ///< those that have series
  };
  std::map<TargetId, Written> written_;  ///< of the groups
  /// Letting go of much takes its time too: it is left to a worker.
  std::vector<std::shared_ptr<const void>> trash_;
  async::ConditionVariable changed_;  ///< something became due
  bool restored_ = false;             ///< the state file was read, or there is none
  bool had_state_ = false;
  std::optional<rules::SavedState> inherited_;  ///< waits for the end of an evaluation
  struct Cycle {
    SteadyTime blocks_until;  ///< other groups start after this time
    SteadyTime step_began;
  };
  std::map<std::size_t, Cycle> cycles_;  ///< those that are running, by group
  std::optional<std::string> bug_;       ///< what one of the tasks has thrown
  async::ConditionVariable search_due_;
  std::shared_ptr<async::Slots> publishing_ = std::make_shared<async::Slots>(1);  ///< guards `made_`
  std::map<std::string, SteadyTime> quiet_until_;                                 ///< by rule and log message
  bool publish_ = false;  ///< alerts changed by a new configuration
  std::shared_ptr<rules::AlertView::Made> made_ = std::make_shared<rules::AlertView::Made>();
  std::uint64_t seen_ = 0;  ///< transitions of which the notifier and the save know
  SteadyTime published_;
  rules::AlertView::Counts counts_;
  std::optional<SteadyTime> working_;
};

}  // namespace qw
