#include "daemon/alerting/evaluation/rule_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <stdexcept>

#include "daemon/alerting/evaluation/rule_evaluation.hpp"
#include "daemon/core/base/log.hpp"

namespace qw {
namespace {

using std::chrono::milliseconds;

/// More points than this are freed by a worker.
constexpr std::size_t kPointsOnLoop = 2'000;
/// More alerts than this are prepared for the notifier by a worker.
constexpr std::size_t kAlertsOnLoop = 32;
/// Letting go of an alert takes as long as letting go of so many points.
constexpr std::size_t kPointsOfAlert = 20;
/// Series that are handled between two looks at the clock.
constexpr std::size_t kPiece = 1'000;
/// A group that takes longer runs beside the others.
constexpr Nanoseconds kSlowGroup = milliseconds(500);
constexpr Nanoseconds kRuleLogInterval = std::chrono::minutes(5);
/// Values and annotations that change are passed on this often; transitions at once.
constexpr Nanoseconds kRefreshAlerts = std::chrono::seconds(1);
/// In a mass failure, each probe round has a transition, and those within this time are passed on together.
constexpr Nanoseconds kLeastPause = milliseconds(300);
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

std::size_t alerts_of(const rules::RuleEngine& engine) {
  std::size_t sum = 0;
  for (std::size_t i = 0; i < engine.size(); ++i) sum += count_alerts(engine.group(i));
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
      pipeline_(parts_.store, parts_.line, parts_.clock.steady()),
      data_(parts_.executor, parts_.clock, parts_.store, parts_.index, parts_.line),
      offset_(wall_now()),
      published_(parts_.clock.steady() - kRefreshAlerts) {
  pipeline_.hooks().on_due_sooner = [this] { changed_.notify_all(); };
  pipeline_.hooks().on_search_due = [this] { search_due_.notify_all(); };
  pipeline_.hooks().on_verdict_changed = [this] {
    state_.want_save();
    changed_.notify_all();
  };
}

/// In whole milliseconds, as the times are to which it is added.
Nanoseconds RuleRunner::wall_now() const {
  return std::chrono::floor<milliseconds>(parts_.clock.wall().time_since_epoch()) - milliseconds(now());
}

TargetId RuleRunner::id_of(const rules::ActiveGroup& group) {
  return {.system = "", .name = qualified_name(group)};
}

TargetId RuleRunner::id_of(const TargetId& group, std::size_t part) {
  return {.system = "", .name = fmt::format("{};{}", group.name, part)};
}

void RuleRunner::configure(std::vector<rules::RuleGroup> groups, rules::GroupSettings settings,
                           const std::vector<TargetId>& targets, Nanoseconds history,
                           std::vector<TargetId> elsewhere) {
  next_ =
      Pipeline::Configuration{std::move(groups), std::move(settings), targets, std::move(elsewhere), history};
  // Between two rules of a group nothing may change; otherwise it is as good now as later.
  if (cycles_.empty()) apply_configuration();
  changed_.notify_all();
}

void RuleRunner::apply_configuration() {
  if (!next_) return;
  auto next = std::exchange(next_, std::nullopt);
  std::set<TargetId> before;
  for (std::size_t i = 0; i < engine_.size(); ++i) before.insert(id_of(engine_.group(i)));
  quiet_until_.clear();
  pipeline_.configure(std::move(*next), parts_.clock.steady());
  std::map<std::string, RuleMetrics::Group> groups;
  for (std::size_t i = 0; i < engine_.size(); ++i) {
    const auto& group = engine_.group(i);
    before.erase(id_of(group));
    auto& totals = groups[qualified_name(group)] = parts_.metrics.groups[qualified_name(group)];
    totals.rules = group.size();
    totals.interval = milliseconds(group.interval());
  }
  for (const auto& gone : before) {
    for (std::size_t part = 0; part < written_[gone].parts.size(); ++part)
      parts_.store.forget(id_of(gone, part));
    written_.erase(gone);
  }
  parts_.metrics.groups = std::move(groups);
  publish_ = true;
  state_.want_save();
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
  if (restored_ && cycles_.empty()) apply_hand_overs();
  changed_.notify_all();
}

void RuleRunner::apply_hand_overs() {
  for (auto& [target, taken, alerts] : std::exchange(hand_overs_, {})) {
    if (!taken) {
      pipeline_.let_go(target, parts_.clock.steady());
    } else {
      auto unplaced = pipeline_.extract_unplaced(target, parts_.clock.steady());
      if (!alerts) alerts = std::move(unplaced);
      if (alerts) rules::resume_state(*alerts, now(), boot_id(), boot_time());
      pipeline_.take(target, std::move(alerts));
    }
    publish_ = true;
    state_.want_save();
  }
}

void RuleRunner::inherit(rules::SavedState alerts) {
  inherited_ = std::move(alerts);
  if (cycles_.empty()) apply_inherited();
  changed_.notify_all();
}

void RuleRunner::apply_inherited() {
  auto state = std::exchange(inherited_, std::nullopt);
  if (!state) return;
  rules::resume_state(*state, now(), boot_id(), boot_time());
  pipeline_.inherit(std::move(*state));
  publish_ = true;
  state_.want_save();
}

std::optional<SteadyTime> RuleRunner::working_since() const {
  auto oldest = working_;
  for (const auto& [group, cycle] : cycles_)
    oldest = std::min(cycle.step_began, oldest.value_or(cycle.step_began));
  return oldest;
}

Task<void> RuleRunner::run() {
  async::TaskGroup tasks(parts_.executor, [this](std::string_view task, const std::string& what) {
    bug_ = fmt::format("{}: {}", task, what);
    changed_.notify_all();
  });
  tasks.spawn("causes", search_causes());
  std::exception_ptr thrown;
  try {
    co_await dispatch(tasks);
  } catch (...) {
    thrown = std::current_exception();
  }
  // Workers read the groups, so even a cancelled runner waits for its tasks.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  tasks.cancel();
  co_await tasks.join();
  if (bug_) throw std::runtime_error(*bug_);
  if (thrown) std::rethrow_exception(thrown);
}

Task<void> RuleRunner::dispatch(async::TaskGroup& tasks) {
  working_ = parts_.clock.steady();
  co_await restore();
  while (!bug_) {
    working_ = parts_.clock.steady();
    if (cycles_.empty()) {
      apply_configuration();
      apply_hand_overs();
      apply_inherited();
    }
    const auto now = parts_.clock.steady();
    pipeline_.publish_verdict(now);
    // The alerts of the verdict wait for no rule.
    const auto publishes_at = engine_.transitions() == seen_ ? SteadyTime::max() : published_ + kLeastPause;
    if (std::exchange(publish_, false) || publishes_at <= now) {
      co_await publish_alerts(true);
      continue;
    }
    const auto next = next_group();
    if (next.at <= now) {
      const bool was_slow = pipeline_.schedule().duration(next.group) >= 2 * kSlowGroup;
      cycles_[next.group] = {.blocks_until = was_slow ? now : now + kSlowGroup, .step_began = now};
      tasks.spawn("rule group", cycle(next.group));
      continue;
    }
    working_.reset();
    const bool going_on = co_await changed_.wait_until(std::min(next.at, publishes_at));
    if (!going_on) co_return;
  }
}

GroupSchedule::Next RuleRunner::next_group() {
  // A change needs a moment without evaluations, which overlapping slow groups would never leave.
  const bool has_change = next_ || inherited_ || !hand_overs_.empty();
  const auto& schedule = pipeline_.schedule();
  auto next = schedule.next([&](std::size_t group) {
    return cycles_.contains(group) || (has_change && schedule.duration(group) >= kSlowGroup);
  });
  for (const auto& [group, cycle] : cycles_) next.at = std::max(next.at, cycle.blocks_until);
  return next;
}

Task<void> RuleRunner::search_causes() {
  while (true) {
    auto* const search = pipeline_.finder().pending_search();
    if (!search) {
      const bool going_on = co_await search_due_.wait();
      if (!going_on) co_return;
      continue;
    }
    auto searching = async::run_borrowed(&parts_.pool, [search] { search->run(); });
    co_await std::move(searching);
    while (search->series() && !parts_.store.stage(search->series(), kPiece)) co_await data_.breathe();
    pipeline_.finish_search(parts_.clock.steady());
  }
}

Task<void> RuleRunner::restore() {
  auto state = co_await state_.restore();
  restored_ = true;
  had_state_ = state.has_value();
  if (!state) co_return;
  pipeline_.restore(std::move(*state), parts_.clock.steady());
  apply_hand_overs();
  pipeline_.forget_unprobed();
  if (parts_.on_alerts) parts_.on_alerts(engine_, true);
  co_await publish_alerts(true);
}

Task<void> RuleRunner::cycle(std::size_t number) {
  auto& group = engine_.group(number);
  const auto started = parts_.clock.steady();
  const auto missed = pipeline_.schedule().begin(number, started);
  co_await data_.breathe();
  group.begin(at(started));
  const auto points = data_.points();
  throw_away(data_.begin(), points);
  const auto health = pipeline_.data_health();
  const promql::StoreSource source(parts_.index, parts_.line);
  auto text_wait = RuleEvaluation::kTextWait;
  for (std::size_t rule = 0; rule < group.size(); ++rule) {
    if (!group.pass_over(rule, source)) co_await evaluate(number, rule, *health, text_wait);
    co_await data_.breathe();
  }
  pipeline_.schedule().plan_next(number, group, at(started));
  co_await finish(number, started, missed);
  cycles_.erase(number);
  changed_.notify_all();
}

Task<void> RuleRunner::evaluate(std::size_t number, std::size_t rule, const rules::DataHealth& health,
                                Nanoseconds& text_wait) {
  auto& group = engine_.group(number);
  const auto started = cycles_.at(number).step_began = parts_.clock.steady();
  RuleEvaluation evaluation(group, rule, data_, parts_.pool);
  auto prepared = co_await evaluation.run(health, text_wait);
  if (!prepared.error.empty()) {
    log_problem(group, rule, "rule evaluation failed", prepared.error);
  } else if (evaluation.late_texts() > 0) {
    log_problem(group, rule, "annotations were not ready in time",
                fmt::format("{} alert(s) have earlier or static annotations", evaluation.late_texts()));
  }
  const auto before = group.alerts(rule) ? group.alerts(rule)->all().size() : 0;
  const auto size = (before + prepared.samples.size()) * kPointsOfAlert;
  throw_away(group.apply(rule, std::move(prepared)), size);
  group.set_took(rule, parts_.clock.steady() - started);
  if (engine_.transitions() != seen_ && alerts_of(engine_) > kAlertsOnLoop) changed_.notify_all();
}

void RuleRunner::log_problem(const rules::ActiveGroup& group, std::size_t rule, std::string_view message,
                             const std::string& reason) {
  const auto name = qualified_name(group);
  const auto now = parts_.clock.steady();
  auto& quiet_until = quiet_until_[fmt::format("{};{};{}", name, rule, message)];
  if (now < quiet_until) return;
  quiet_until = now + kRuleLogInterval;
  log::warning(message, {{"group", name}, {"rule", group.group().rules[rule]->name}, {"reason", reason}});
}

Task<void> RuleRunner::finish(std::size_t number, SteadyTime started, std::size_t missed) {
  auto& group = engine_.group(number);
  auto output = std::make_shared<const rules::ActiveGroup::Output>(group.finish());
  co_await data_.breathe();
  co_await publish_series(group, *output, started);
  auto& totals = parts_.metrics.groups[qualified_name(group)];
  totals.last_evaluation = parts_.clock.wall();
  totals.last_duration = parts_.clock.steady() - started;
  ++totals.iterations;
  totals.missed += missed;
  totals.evaluations += group.size();
  totals.failures += output->failures;
  parts_.metrics.template_failures += output->template_failures;
  pipeline_.schedule().set_duration(number, parts_.clock.steady() - started);
  const auto size = (output->samples.size() + output->ended.size()) * kPointsOfAlert;
  throw_away(std::move(output), size);
  co_await data_.breathe();
  const bool transitions = engine_.transitions() != seen_;
  if (transitions) pipeline_.publish_verdict(parts_.clock.steady());
  // Finding the shortest hold visits every problem.
  const auto hold = transitions || !state_.is_old(0) ? std::nullopt : engine_.shortest_pending_hold();
  if (hold && state_.is_old(*hold)) state_.want_save();
  co_await publish_alerts(transitions);
  co_await empty_trash();
}

/// Here what is small; what is not waits for a worker.
void RuleRunner::throw_away(std::shared_ptr<const void> what, std::size_t size) {
  if (size > kPointsOnLoop) trash_.push_back(std::move(what));
}

Task<void> RuleRunner::empty_trash() {
  if (trash_.empty()) co_return;
  auto trash = std::exchange(trash_, {});
  auto freeing = async::run_borrowed(&parts_.pool, [&trash] { trash.clear(); });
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
  if (at_once && std::exchange(seen_, engine_.transitions()) != engine_.transitions()) state_.want_save();
  const auto turn = co_await publishing_->acquire();
  if (!turn) co_return;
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
