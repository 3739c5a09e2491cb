#include "daemon/alerting/pipeline/pipeline.hpp"

#include <algorithm>

#include "daemon/alerting/pipeline/reserved_metrics.hpp"
#include "daemon/alerting/rules/history.hpp"
#include "daemon/alerting/rules/saved_episodes.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

/// History that no rule needs must be cheap. A series takes up to 1 kB in five minutes.
constexpr std::size_t kMostSeriesWithoutRules = 10'000;
/// Just below the lookback of a query, after which all samples are stale.
constexpr Nanoseconds kLongPause = std::chrono::minutes(4);
/// This much of each pause counts towards `for`, so that the alerts of a starved daemon still fire.
constexpr Nanoseconds kToleratedPause = std::chrono::seconds(5);

}  // namespace

Pipeline::Pipeline(store::Store& store, Nanoseconds line, SteadyTime started)
    : store_(&store), line_(line), started_(started) {}

rules::Millis Pipeline::time_of(SteadyTime time) const {
  return std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch() + line_).count();
}

void Pipeline::on_round(const RoundPtr& measured, SteadyTime now) {
  note_pause(now);
  const auto round = engine_.verdict().continue_lag(measured);
  store_->publish(hooks_.stored_part ? hooks_.stored_part(round) : round);
  const auto update = finder_.on_round(*round);

  auto& verdict = engine_.verdict();
  if (update.changed) verdict.on_causes(finder_.causes());
  if (update.series) verdict.on_symptoms(update.series);
  const bool verdict_changed = verdict.on_round(*round, finder_.reached_by_peers());
  if (verdict_changed) health_ = nullptr;
  publish_verdict(round->finished);
  if (verdict_changed) hurry(engine_.groups_of({}, {std::string(metric::kProblem)}), now);
  if (verdict_changed && hooks_.on_verdict_changed) hooks_.on_verdict_changed();

  if (hooks_.journal_round) hooks_.journal_round(*round, verdict.problems_of(round->target));
  publish_causes(update, now);
  note_series(*round, verdict_changed, now);
}

void Pipeline::note_series(const Round& round, bool has_changes, SteadyTime now) {
  const auto found = targets_.find(round.target);
  if (found == targets_.end()) return;
  auto& target = found->second;
  // An evaluation that began after the round finished can read it, and its alerts must not seem older.
  const auto update = target.observe(round, time_of(round.finished));
  if (update.changed) health_ = nullptr;
  if (update.names) {
    target.groups = engine_.groups_of(round.target, *update.names);
    target.share_names(names_by_system_[round.target.system]);
  }
  if (has_changes || update.reachability_changed) hurry(target.groups, now);
}

void Pipeline::finish_search(SteadyTime now) {
  const auto update = finder_.finish_search();
  if (update.changed) engine_.verdict().on_causes(finder_.causes());
  publish_causes(update, now);
}

void Pipeline::publish_causes(const causes::Finder::Update& update, SteadyTime now) {
  engine_.set_cause_episodes(finder_.episodes());
  if (update.is_search_due && hooks_.on_search_due) hooks_.on_search_due();
  if (!update.series) return;
  if (hooks_.on_cause_series) hooks_.on_cause_series(*update.series);
  store_->publish(update.series);
  engine_.verdict().on_symptoms(update.series);
  if (!update.changed) return;
  if (hooks_.journal_causes) hooks_.journal_causes(finder_.causes());
  hurry(engine_.groups_of(update.series->target, {std::string(metric::kCause)}), now);
}

void Pipeline::note_pause(SteadyTime now) {
  const auto pause = now - std::max(last_active_, schedule_.next().at);
  last_active_ = std::max(last_active_, now);
  if (pause <= kToleratedPause) return;
  paused_ += pause - kToleratedPause;
  engine_.verdict().on_pause(pause - kToleratedPause);
  health_ = nullptr;
  if (pause < kLongPause) return;
  // Stale samples are no recovery, so the rules treat a long pause like a restart.
  for (auto& [id, target] : targets_) target.watched_since.reset();
}

void Pipeline::publish_verdict(SteadyTime now) {
  note_pause(now);
  const rules::DataHealth times{.targets = {},
                                .since = time_of(started_),
                                .paused = std::chrono::floor<std::chrono::milliseconds>(paused_).count()};
  engine_.publish_verdict(*store_, now, time_of(now), times);
}

void Pipeline::hurry(const std::vector<std::size_t>& groups, SteadyTime now) {
  if (schedule_.hurry(groups, now) && hooks_.on_due_sooner) hooks_.on_due_sooner();
}

void Pipeline::add_target(const TargetId& target) {
  if (targets_.try_emplace(target).second) health_ = nullptr;
}

void Pipeline::forget_causes(const TargetId& target, SteadyTime now) {
  publish_causes(finder_.forget(target), now);
  engine_.verdict().on_causes(finder_.causes());
}

void Pipeline::remove_target(const TargetId& target, SteadyTime now) {
  targets_.erase(target);
  engine_.verdict().forget_if([&target](const TargetId& id) { return id == target; });
  publish_verdict(now);
  store_->forget(target);
  health_ = nullptr;
}

void Pipeline::forget_unprobed() {
  engine_.verdict().forget_if([this](const TargetId& id) { return !targets_.contains(id); });
}

void Pipeline::configure(Configuration next, SteadyTime now) {
  engine_.replace(std::move(next.groups), next.settings, time_of(now));
  schedule_.set_groups(engine_, now);

  auto before = std::exchange(targets_, {});
  for (const auto& id : next.targets) {
    auto& target = targets_[id] = std::move(before[id]);
    // The next round finds the new groups that select its series.
    target.layout = nullptr;
  }
  elsewhere_ = std::move(next.elsewhere);
  health_ = nullptr;

  store_->reserve(metrics_for_alerts(engine_));
  const auto retention = std::max(next.history, rules::keep_history(*store_, engine_));
  if (engine_.rules() == 0) {
    store_->set_retention(retention, kMostSeriesWithoutRules);
  } else {
    // A retention of 0 would also drop the history that the rules request by name.
    store_->set_retention(std::max(retention, Nanoseconds(1)));
  }
}

void Pipeline::restore_episodes(const rules::SavedState& state) {
  for (auto& episode : rules::unpack_episodes(state)) {
    has_saved_episodes_ = true;
    finder_.restore(std::move(episode));
  }
}

void Pipeline::migrate_episode(const causes::PastEpisode& past) {
  if (!has_saved_episodes_) finder_.restore(past);
}

std::map<std::string, SteadyTime> Pipeline::absences(const TargetId& target, Nanoseconds max_age,
                                                     const Clock& clock) const {
  constexpr double kLongestAbsence = 1e9;
  std::map<std::string, SteadyTime> out;
  for (const auto& problem : engine_.verdict().problems_of(target)) {
    const auto id = problem.code->id;
    const auto age = clock.wall() - problem.last_observed;
    if ((id != ProblemCode::no_leader && id != ProblemCode::lock_not_held) ||
        problem.state == health::State::healthy || std::chrono::abs(age) >= max_age)
      continue;
    // The value of an observed problem may be from a round that finished before the state was restored.
    const bool is_observed = problem.state == health::State::failing;
    const std::chrono::duration<double> lasted(
        std::min(is_observed ? problem.lasted : problem.value.value_or(problem.lasted), kLongestAbsence));
    out.emplace(problem.labels.get("scope"), clock.steady() - std::max(age, Nanoseconds{}) -
                                                 std::chrono::duration_cast<Nanoseconds>(lasted));
  }
  return out;
}

void Pipeline::restore(rules::SavedState state, SteadyTime now) {
  restore_episodes(state);
  engine_.restore(std::move(state), time_of(now));
  health_ = nullptr;
  for (const auto& target : elsewhere_) {
    unplaced_[target] = engine_.view().save(time_of(now), target);
    engine_.let_go(target, time_of(now));
  }
}

void Pipeline::inherit(rules::SavedState state) {
  // The alerts of a `one_node` target come from the daemon that has probed it meanwhile.
  for (auto& rule : state.rules) {
    std::erase_if(rule.alerts, [this](const rules::ActiveAlert& alert) {
      return std::ranges::count(elsewhere_, TargetId{alert.system, alert.target}) > 0;
    });
  }
  restore_episodes(state);
  engine_.inherit(std::move(state));
  forget_unprobed();
  health_ = nullptr;
}

std::optional<rules::SavedState> Pipeline::extract_unplaced(const TargetId& target, SteadyTime now) {
  auto found = unplaced_.extract(target);
  if (!found || time_of(now) - found.mapped().at >= rules::kResolvedRetention) return std::nullopt;
  return std::move(found.mapped());
}

void Pipeline::take(const TargetId& target, std::optional<rules::SavedState> alerts) {
  targets_[target].watched_since.reset();
  if (alerts) engine_.adopt(std::move(*alerts), target);
  health_ = nullptr;
}

/// In one step and in this order, because the end of the problems or of the series would resolve the alerts.
void Pipeline::let_go(const TargetId& target, SteadyTime now) {
  engine_.let_go(target, time_of(now));
  remove_target(target, now);
}

const std::shared_ptr<const rules::DataHealth>& Pipeline::data_health() {
  if (health_) return health_;
  auto made = std::make_shared<rules::DataHealth>();
  made->since = time_of(started_);
  made->paused = std::chrono::floor<std::chrono::milliseconds>(paused_).count();
  made->targets.reserve(targets_.size());
  const auto& deferrals = engine_.verdict().deferrals();
  for (const auto& [id, target] : targets_) {
    auto& health = made->targets.emplace_back(target.health(id));
    if (const auto found = deferrals.find(id); found != deferrals.end()) health.deferral = found->second;
  }
  return health_ = std::move(made);
}

}  // namespace qw
