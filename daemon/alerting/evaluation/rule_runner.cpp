#include "daemon/alerting/evaluation/rule_runner.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/rules/history.hpp"
#include "daemon/alerting/rules/pace.hpp"
#include "daemon/alerting/rules/verdict_link.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

using std::chrono::milliseconds;

/// A group follows the news of rounds that it looks at, but not more often than this, and after a rest of so
/// many times as long as it took: with many targets there are always news.
constexpr Nanoseconds kLeastGap = milliseconds(rules::kLeastGapMillis);
constexpr int kRests = 20;
/// A rule that looks at more points than this is left to a worker: a quarter of a millisecond's work.
constexpr std::size_t kPointsOnLoop = 2'000;
/// So is one that reads more series, at 1.5 us each.
constexpr std::size_t kSeriesOnLoop = 500;
/// So is one with more alerts: expanding the texts of one takes some 5 us.
constexpr std::size_t kAlertsOnLoop = 32;
/// Letting go of an alert takes as long as letting go of so many points.
constexpr std::size_t kPointsOfAlert = 20;
/// History that no rule needs must not cost much: 1 kB a series in five minutes at worst.
constexpr std::size_t kMostSeriesWithoutRules = 10'000;
/// Series that are handled between two looks at the clock.
constexpr std::size_t kPiece = 1'000;
/// Queries of templates may depend on the answers of others this many times.
constexpr int kMostPasses = 8;
/// Values and annotations that change are passed on this often; transitions at once.
constexpr Nanoseconds kRefreshAlerts = std::chrono::seconds(1);
/// A smaller difference between wall and steady clock is slewing or noise; times of alerts stay as they are.
constexpr Nanoseconds kStep = std::chrono::seconds(1);

/// All series of one alert are in one part, whatever its state.
std::size_t part_of(const promql::SeriesLabels& series, std::size_t parts) {
  auto hash = series.hash;
  for (std::size_t i = 0; i < series.hashes.size(); ++i) {
    const auto& name = (series.labels.begin() + static_cast<std::ptrdiff_t>(i))->first;
    if (name == "__name__" || name == "alertstate") hash -= series.hashes[i].pair;
  }
  return hash % parts;
}

/// In any state.
std::size_t alerts_of(const rules::ActiveGroup& group) {
  std::size_t sum = 0;
  for (std::size_t rule = 0; rule < group.size(); ++rule) {
    const auto& states = group.alerts(rule);
    if (states) sum += states->all().size();
  }
  return sum;
}

std::size_t alerts_of(const rules::RuleEngine& engine) {
  std::size_t sum = 0;
  for (std::size_t i = 0; i < engine.size(); ++i) sum += alerts_of(engine.group(i));
  return sum;
}

}  // namespace

RuleRunner::RuleRunner(Parts parts, StateStore state)
    : parts_(std::move(parts)),
      state_({.clock = parts_.clock,
              .disk = parts_.disk,
              .metrics = parts_.metrics,
              .now = [this] { return now(); },
              .alerts = [this] { return engine_.view(); }},
             std::move(state)),
      data_(parts_.executor, parts_.clock, parts_.store, parts_.index, parts_.line),
      since_(now()),
      offset_(wall_now()),
      published_(parts_.clock.steady() - kRefreshAlerts) {}

rules::Millis RuleRunner::at(SteadyTime time) const {
  return std::chrono::floor<milliseconds>(time.time_since_epoch() + parts_.line).count();
}

/// In whole milliseconds, as the times are to which it is added.
Nanoseconds RuleRunner::wall_now() const {
  return std::chrono::floor<milliseconds>(parts_.clock.wall().time_since_epoch()) - milliseconds(now());
}

std::string RuleRunner::name_of(const rules::ActiveGroup& group) {
  return group.group().file + ";" + group.group().name;
}

TargetId RuleRunner::id_of(const rules::ActiveGroup& group) {
  return {.system = "", .name = name_of(group)};
}

TargetId RuleRunner::id_of(const TargetId& group, std::size_t part) {
  return {.system = "", .name = fmt::format("{};{}", group.name, part)};
}

void RuleRunner::configure(std::vector<rules::RuleGroup> groups, rules::GroupSettings settings,
                           const std::vector<TargetId>& targets, Nanoseconds history,
                           std::vector<TargetId> elsewhere) {
  next_ = Configuration{std::move(groups), std::move(settings), targets, history, std::move(elsewhere)};
  // Between two rules of a group nothing may change; otherwise it is as good now as later.
  if (!evaluating_) apply_configuration();
  changed_.notify_all();
}

void RuleRunner::apply_configuration() {
  if (!next_) return;
  auto next = std::exchange(next_, std::nullopt);
  std::map<TargetId, Due> before;
  for (std::size_t i = 0; i < engine_.size(); ++i) before[id_of(engine_.group(i))] = due_[i];
  // A worker reads the group, so it cannot be abandoned. Instead, the evaluator stops at the deadline.
  next->settings.promql.expired = [this] { return SystemClock().steady() >= rule_deadline_; };
  engine_.replace(std::move(next->groups), next->settings, now());
  due_.clear();
  std::map<std::string, RuleMetrics::Group> groups;
  const auto steady = parts_.clock.steady();
  for (std::size_t i = 0; i < engine_.size(); ++i) {
    const auto& group = engine_.group(i);
    const auto known = before.extract(id_of(group));
    const auto first = steady + milliseconds(std::min<rules::Millis>(group.interval(), 1000));
    due_.push_back(known ? known.mapped() : Due{.at = first, .regular = first, .last = std::nullopt});
    auto& totals = groups[name_of(group)] = parts_.metrics.groups[name_of(group)];
    totals.rules = group.size();
    totals.interval = milliseconds(group.interval());
  }
  for (const auto& [gone, due] : before) {
    for (std::size_t part = 0; part < written_[gone].parts.size(); ++part)
      parts_.store.forget(id_of(gone, part));
    written_.erase(gone);
  }
  std::map<TargetId, TargetState> targets;
  for (const auto& target : next->targets) {
    auto known = targets_.extract(target);
    auto& state = targets[target];
    if (known) state = std::move(known.mapped());
    state.layout = nullptr;  // the groups are others now
  }
  targets_ = std::move(targets);
  elsewhere_ = std::move(next->elsewhere);
  health_ = nullptr;
  parts_.metrics.groups = std::move(groups);
  const auto all = std::max(next->history, rules::keep_history(parts_.store, engine_));
  if (engine_.rules() == 0) {
    parts_.store.set_retention(all, kMostSeriesWithoutRules);
  } else {
    // With none at all, the rules would have no history either.
    parts_.store.set_retention(std::max(all, Nanoseconds(1)));
  }
  publish_ = true;
  state_.want_save();
}

void RuleRunner::judge(const Round& round) {
  const bool changed = engine_.verdict().on_round(round);
  rules::publish_verdict(engine_, parts_.store, round.finished);
  if (!changed) return;
  hurry(rules::groups_of_verdict(engine_));
  state_.want_save();
}

void RuleRunner::forget_unprobed() {
  engine_.verdict().forget_if([this](const TargetId& id) { return !targets_.contains(id); });
}

void RuleRunner::on_round(const Round& round, bool news) {
  const auto found = targets_.find(round.target);
  if (found == targets_.end()) return;
  auto& target = found->second;
  // An evaluation that began after the round finished can read it, and its alerts must not seem older.
  const auto heard = target.observe(round, at(round.finished));
  if (heard.changed) health_ = nullptr;
  if (heard.names) target.groups = engine_.groups_of(round.target, *heard.names);
  if (news || heard.reachability_changed) hurry(target.groups);
}

void RuleRunner::on_causes(const Round& series) {
  hurry(engine_.groups_of(series.target, {std::string(metric::kCause)}));
}

void RuleRunner::hurry(const std::vector<std::size_t>& groups) {
  const auto now = parts_.clock.steady();
  for (const auto i : groups) {
    auto& due = due_[i];
    const auto wanted = due.last ? std::max(now, *due.last + std::max(kLeastGap, kRests * due.took)) : now;
    if (wanted >= due.at) continue;
    due.at = wanted;
    changed_.notify_all();
  }
}

void RuleRunner::on_removed(const TargetId& target) {
  targets_.erase(target);
  engine_.verdict().forget_if([&target](const TargetId& id) { return id == target; });
  rules::publish_verdict(engine_, parts_.store, parts_.clock.steady());
  health_ = nullptr;
}

void RuleRunner::take(const TargetId& target, std::optional<rules::SavedState> alerts) {
  hand_over({.target = target, .taken = true, .alerts = std::move(alerts)});
}

void RuleRunner::let_go(const TargetId& target) {
  hand_over({.target = target, .taken = false, .alerts = std::nullopt});
}

/// An evaluation that is under way has seen the series of a target that goes, and would raise its alerts
/// anew. Before the state file is read, the saved alerts of a target that is taken are not known yet.
void RuleRunner::hand_over(HandOver what) {
  hand_overs_.push_back(std::move(what));
  if (restored_ && !evaluating_) apply_hand_overs();
  changed_.notify_all();
}

void RuleRunner::apply_hand_overs() {
  for (auto& [target, taken, alerts] : std::exchange(hand_overs_, {})) {
    if (!taken) {
      on_removed(target);
      // Together: an evaluation in between would take the end of the series for the end of the alert.
      parts_.store.forget(target);
      engine_.let_go(target, now());
    } else {
      targets_[target].watched_since.reset();
      const auto left = left_.extract(target);
      if (!alerts && left && now() - left.mapped().at < rules::kResolvedRetention) alerts = left.mapped();
      if (alerts) {
        rules::resume_state(*alerts, now(), boot_id(), boot_time());
        engine_.adopt(std::move(*alerts), target);
      }
    }
    health_ = nullptr;
    publish_ = true;
    state_.want_save();
  }
}

void RuleRunner::inherit(rules::SavedState alerts) {
  inherited_ = std::move(alerts);
  if (!evaluating_) apply_inherited();
  changed_.notify_all();
}

void RuleRunner::apply_inherited() {
  auto state = std::exchange(inherited_, std::nullopt);
  if (!state) return;
  rules::resume_state(*state, now(), boot_id(), boot_time());
  // The alerts of a `one_node` target come from the daemon that has probed it meanwhile.
  for (auto& rule : state->rules) {
    std::erase_if(rule.alerts, [this](const rules::ActiveAlert& alert) {
      return std::ranges::find(elsewhere_, TargetId{alert.system, alert.target}) != elsewhere_.end();
    });
  }
  engine_.inherit(std::move(*state));
  forget_unprobed();
  publish_ = true;
  state_.want_save();
}

Task<void> RuleRunner::run() {
  working_ = parts_.clock.steady();
  co_await restore();
  while (true) {
    working_ = parts_.clock.steady();
    apply_configuration();
    apply_hand_overs();
    apply_inherited();
    if (std::exchange(publish_, false)) co_await publish_alerts(true);
    rules::publish_verdict(engine_, parts_.store, parts_.clock.steady());
    const auto next = std::ranges::min_element(due_, {}, &Due::at);
    const bool any = next != due_.end();
    if (any && next->at <= parts_.clock.steady()) {
      evaluating_ = true;
      co_await cycle(static_cast<std::size_t>(next - due_.begin()));
      evaluating_ = false;
      continue;
    }
    const auto until = any ? next->at : SteadyTime::max();
    working_.reset();
    const bool going_on = co_await changed_.wait_until(until);
    if (!going_on) co_return;
  }
}

Task<void> RuleRunner::restore() {
  auto state = co_await state_.restore();
  restored_ = true;
  had_state_ = state.has_value();
  if (!state) co_return;
  engine_.restore(std::move(*state), now());
  for (const auto& target : elsewhere_) {
    left_[target] = engine_.view().save(now(), target);
    engine_.let_go(target, now());
  }
  apply_hand_overs();
  forget_unprobed();
  if (parts_.on_alerts) parts_.on_alerts(engine_, true);
  co_await publish_alerts(true);
}

const RuleRunner::Health& RuleRunner::health() {
  if (health_) return health_;
  auto made = std::make_shared<rules::DataHealth>();
  made->since = since_;
  made->targets.reserve(targets_.size());
  for (const auto& [id, target] : targets_) {
    made->targets.push_back(target.health(id));
  }
  return health_ = std::move(made);
}

Task<void> RuleRunner::cycle(std::size_t number) {
  auto& due = due_[number];
  auto& group = engine_.group(number);
  const auto started = parts_.clock.steady();
  const auto interval = std::chrono::duration_cast<Nanoseconds>(milliseconds(group.interval()));
  const auto late = std::max(started - due.regular, Nanoseconds(0));
  due.last = started;
  due.regular = due.at = started + interval;
  co_await data_.breathe();
  group.begin(at(started));
  const auto points = data_.points();
  throw_away(data_.begin(), points);
  const auto health = this->health();
  const promql::StoreSource source(parts_.index, parts_.line);
  for (std::size_t rule = 0; rule < group.size(); ++rule) {
    if (!group.pass_over(rule, source)) co_await evaluate(number, rule, health);
    co_await data_.breathe();
  }
  // Groups run together, and alone where an alert's time is up. One with many alerts keeps its own beat.
  if (alerts_of(group) <= kAlertsOnLoop) {
    due.regular = next_tick(started, interval);
    if (const auto up = rules::next_time_up(group, at(started)))
      due.regular = started + std::min<Nanoseconds>(due.regular - started, milliseconds(*up));
    due.at = std::min(due.at, due.regular);
  }
  co_await finish(number, started, static_cast<std::size_t>(late / interval));
}

Task<void> RuleRunner::evaluate(std::size_t number, std::size_t rule, Health health) {
  auto& group = engine_.group(number);
  const auto started = parts_.clock.steady();
  working_ = started;
  rule_deadline_ = SystemClock().steady() + parts_.pool.timeout();
  const auto when = group.query_time();
  const auto gathered = std::make_shared<promql::Gathered>();
  rules::ActiveGroup::Prepared prepared;
  auto asks = promql::asks_of(*group.group().rules[rule]->expr, {.start = when, .end = when, .step = 0},
                              group.options());
  // Nobody knows beforehand what the queries of templates ask: that turns out on the way.
  for (int pass = 0; pass == 0 || (pass < kMostPasses && !asks.empty()); ++pass) {
    co_await data_.gather(group, std::move(asks), *gathered);
    prepared = co_await prepare(number, rule, *gathered, *health);
    asks = gathered->take_missing();
  }
  const auto before = group.alerts(rule) ? group.alerts(rule)->all().size() : 0;
  const auto size = (before + prepared.samples.size()) * kPointsOfAlert;
  throw_away(group.apply(rule, std::move(prepared)), size);
  throw_away(gathered, gathered->points());
  group.set_took(rule, parts_.clock.steady() - started);
}

/// Here what is small, and by a worker what is not.
Task<rules::ActiveGroup::Prepared> RuleRunner::prepare(std::size_t number, std::size_t rule,
                                                       const promql::Gathered& from,
                                                       const rules::DataHealth& health) {
  const auto& group = std::as_const(engine_).group(number);
  const auto& known = group.alerts(rule);
  if (from.points() <= kPointsOnLoop && from.series() <= kSeriesOnLoop) {
    const auto result =
        rules::ActiveGroup::query(*group.group().rules[rule], from, group.query_time(), group.options());
    if ((result ? result->size() : 0) + (known ? known->all().size() : 0) <= kAlertsOnLoop)
      co_return group.prepare(rule, result, from, health);
  }
  rules::ActiveGroup::Prepared prepared;
  auto preparing = async::run_borrowed(&parts_.pool, [&] { prepared = group.prepare(rule, from, health); });
  co_await std::move(preparing);
  data_.rested();
  co_return prepared;
}

Task<void> RuleRunner::finish(std::size_t number, SteadyTime started, std::size_t missed) {
  auto& group = engine_.group(number);
  auto output = std::make_shared<const rules::ActiveGroup::Output>(group.finish());
  co_await data_.breathe();
  co_await publish_series(group, *output, started);
  auto& totals = parts_.metrics.groups[name_of(group)];
  totals.last_evaluation = parts_.clock.wall();
  totals.last_duration = parts_.clock.steady() - started;
  ++totals.iterations;
  totals.missed += missed;
  totals.evaluations += group.size();
  totals.failures += output->failures;
  parts_.metrics.template_failures += output->template_failures;
  due_[number].took = parts_.clock.steady() - started;
  const auto size = (output->samples.size() + output->ended.size()) * kPointsOfAlert;
  throw_away(std::move(output), size);
  co_await data_.breathe();
  const bool transitions = engine_.transitions() != seen_;
  seen_ = engine_.transitions();
  const auto hold = engine_.shortest_pending_hold();
  if (transitions || (hold && state_.is_old(*hold))) state_.want_save();
  co_await publish_alerts(transitions);
  co_await empty_trash();
}

/// Here what is small; what is not waits for a worker.
void RuleRunner::throw_away(std::shared_ptr<const void> what, std::size_t size) {
  if (size > kPointsOnLoop) trash_.push_back(std::move(what));
}

Task<void> RuleRunner::empty_trash() {
  if (trash_.empty()) co_return;
  auto freeing = async::run_borrowed(&parts_.pool, [this] { trash_.clear(); });
  co_await std::move(freeing);
  data_.rested();
}

Task<void> RuleRunner::publish_series(const rules::ActiveGroup& group,
                                      const rules::ActiveGroup::Output& output, SteadyTime started) {
  const auto id = id_of(group);
  auto& written = written_[id];
  std::array<std::vector<Sample>, std::tuple_size_v<decltype(Written::parts)>> parts;
  std::size_t sorted = 0;
  for (const auto* list : {&output.samples, &output.held}) {
    for (const auto& sample : *list) {
      parts[part_of(*sample.series->labels, parts.size())].push_back({sample.series->series, sample.value});
      if (++sorted % kPiece == 0) co_await data_.breathe();
    }
  }
  ++written.rounds;
  for (std::size_t part = 0; part < parts.size(); ++part) {
    if (parts[part].empty() && !written.parts[part]) continue;
    written.parts[part] = !parts[part].empty();
    auto round = std::make_shared<Round>();
    round->target = id_of(id, part);
    round->number = written.rounds;
    round->started = started;
    // The last instant of that millisecond.
    round->finished = SteadyTime(milliseconds(group.query_time() + 1) - parts_.line - Nanoseconds(1));
    round->at = parts_.clock.wall();
    round->success = true;
    round->derived = true;
    round->samples = std::move(parts[part]);
    parts_.store.publish(std::move(round));
    co_await data_.breathe();
  }
}

Task<void> RuleRunner::publish_alerts(bool at_once) {
  const auto steady = parts_.clock.steady();
  if (!at_once && steady - published_ < kRefreshAlerts) co_return;
  published_ = steady;
  if (at_once && parts_.on_alerts) parts_.on_alerts(engine_, false);
  const auto offset = wall_now();
  if (std::chrono::abs(offset - offset_) >= kStep) {
    offset_ = offset;
    made_ = std::make_shared<rules::AlertView::Made>();
  }
  std::vector<AlertPtr> alerts;
  rules::AlertView::Counts counts;
  const bool few = alerts_of(engine_) <= kAlertsOnLoop;
  std::function<void()> make = [this, &alerts, &counts, view = engine_.view(), at = now()] {
    alerts = view.alerts(at, offset_, *made_);
    counts = view.count();
  };
  if (few) {
    make();
  } else {
    co_await async::run_borrowed(&parts_.pool, std::move(make));
    data_.rested();
  }
  counts_ = counts;
  parts_.metrics.pending = counts.pending;
  parts_.metrics.firing = counts.firing;
  parts_.metrics.unknown = counts.unknown;
  parts_.publish(std::make_shared<const std::vector<AlertPtr>>(std::move(alerts)));
}

}  // namespace qw
