#include "daemon/history/replay/rule_player.hpp"

#include <algorithm>
#include <iterator>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/history.hpp"
#include "daemon/alerting/rules/pace.hpp"
#include "daemon/alerting/rules/verdict_link.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::replay {
namespace {

using rules::Millis;
using std::chrono::milliseconds;

/// Where nothing was recorded for so long, the daemon was down.
constexpr Millis kGap = 60 * 1000;

Millis millis(SteadyTime time) {
  return std::chrono::floor<milliseconds>(time.time_since_epoch()).count();
}

}  // namespace

RulePlayer::RulePlayer(std::vector<rules::RuleGroup> groups, rules::GroupSettings settings,
                       const Focus* focus, OnAlerts on_alerts)
    : groups_(std::move(groups)),
      settings_(std::move(settings)),
      focus_(focus),
      on_alerts_(std::move(on_alerts)) {
  if (settings_.scrape_labels) index_.set_added(*settings_.scrape_labels);
  restart(0);
  store_.set_retention(std::max(Nanoseconds(1), rules::keep_history(store_, engine_)));
  store_.release_thread();  // a RuleThread plays on another thread
}

/// Starts as the daemon does: with the saved alerts, and without counting the downtime.
void RulePlayer::restart(Millis now) {
  auto known = engine_.save(latest_);
  known.boot_id = "the same";
  known.boot_time = latest_;
  rules::resume_state(known, now, known.boot_id, now);
  engine_ = rules::RuleEngine();
  engine_.replace(groups_, settings_, now);
  engine_.restore(std::move(known), now);
  watch_.restored(engine_);
  transitions_ = engine_.transitions();
  targets_.clear();
  const auto stored = store_.snapshot();
  for (const auto* rounds : {&stored->rounds, &stored->derived}) {
    for (const auto& round : *rounds) store_.forget(round->target);
  }
  health_ = nullptr;
  since_ = now;
  published_at_.reset();
  due_.clear();
  for (std::size_t i = 0; i < engine_.size(); ++i)
    due_.push_back({.at = now + std::min<Millis>(engine_.group(i).interval(), 1000), .last = 0});
  engine_.verdict().on_causes(latest_causes_);
  rules::publish_verdict(engine_, store_, SteadyTime(milliseconds(now)));
}

void RulePlayer::set_causes(causes::Causes causes) {
  latest_causes_ = std::move(causes);
  engine_.verdict().on_causes(latest_causes_);
}

void RulePlayer::observe(const RoundPtr& round) {
  const auto now = millis(round->finished);
  if (std::exchange(restarts_, false) || now - latest_ > kGap) {
    // The evaluation that the last probe round triggered may still be due.
    latest_ = std::max(latest_, std::min(latest_ + rules::kLeastGapMillis, now - 1));
    evaluate_due(latest_);
    restart(now);
    // If this run's clock was behind, catching up with the previous run could take years of evaluations.
    if (latest_ - now > kGap) latest_ = now;
  }
  latest_ = std::max(latest_, now);
  evaluate_due(latest_ - 1);
  if (round->derived) return observe_causes(round);
  auto& target = targets_.try_emplace(round->target, round->target).first->second;
  store_.publish(part_in_focus(round));
  store_.publish(target.counters.count(*round));
  if (engine_.verdict().on_round(*round)) hurry(rules::groups_of_verdict(engine_));
  rules::publish_verdict(engine_, store_, round->finished);
  const auto update = target.seen.observe(*round, now);
  if (update.changed) health_ = nullptr;
  if (update.names) target.groups = engine_.groups_of(round->target, *update.names);
  if (has_changes(*round) || update.reachability_changed) hurry(target.groups);
  evaluate_due(latest_);
}

RoundPtr RulePlayer::part_in_focus(const RoundPtr& round) {
  if (focus_ == nullptr) return round;
  auto part = std::make_shared<Round>();
  part->target = round->target;
  part->started = round->started;
  part->finished = round->finished;
  for (const auto& sample : round->samples) {
    const auto [known, is_new] = in_focus_.try_emplace(sample.series->family);
    if (is_new) known->second = focus_->reads(*sample.series->family);
    if (known->second) part->samples.push_back(sample);
  }
  return part;
}

std::size_t RulePlayer::bytes() const {
  // A series that a rule selects also has its labels in PromQL's form, and copies during an evaluation.
  constexpr std::size_t kOfSeries = 250, kOfSelected = 900, kOfAlert = 2000;
  const auto alerts = engine_.view().count();
  return store_.history_bytes() + store_.series() * kOfSeries + index_.labels() * kOfSelected +
         (alerts.pending + alerts.firing) * kOfAlert;
}

void RulePlayer::observe_causes(const RoundPtr& series) {
  store_.publish(series);
  const auto count = static_cast<std::size_t>(std::ranges::count_if(
      series->samples, [](const Sample& sample) { return sample.series->family->name == metric::kCause; }));
  if (std::exchange(causes_, count) != count)
    hurry(engine_.groups_of(series->target, {std::string(metric::kCause)}));
}

void RulePlayer::hurry(const std::vector<std::size_t>& groups) {
  for (const auto group : groups) {
    auto& due = due_[group];
    due.at = std::min(due.at, std::max(latest_, due.last + rules::kLeastGapMillis));
  }
}

/// Whether the daemon would have journalled something for this round.
bool RulePlayer::has_changes(const Round& round) {
  const auto before = changes_.changes();
  auto events = changes_.on_round(round, engine_.verdict().problems_of(round.target));
  if (focus_ == nullptr && journaled_.size() < kMaxEvents)
    std::ranges::move(events, std::back_inserter(journaled_));
  return changes_.changes() != before;
}

void RulePlayer::evaluate_due(Millis now) {
  while (true) {
    const auto next = std::ranges::min_element(due_, {}, &Due::at);
    if (next == due_.end() || next->at > now) return;
    const auto number = static_cast<std::size_t>(next - due_.begin());
    evaluate(number, next->at);
    const auto& group = engine_.group(number);
    next->last = next->at;
    // On a fixed grid, as in the daemon. An interval after a probe round, the next round may be just
    // unfinished.
    const auto until_tick = group.interval() - (next->at % group.interval());
    next->at += std::min(until_tick, rules::next_time_up(group, next->at).value_or(until_tick));
  }
}

std::shared_ptr<const rules::DataHealth> RulePlayer::health() {
  if (health_) return health_;
  auto made = std::make_shared<rules::DataHealth>();
  made->since = since_;
  for (const auto& [id, target] : targets_) made->targets.push_back(target.seen.health(id));
  return health_ = std::move(made);
}

void RulePlayer::evaluate(std::size_t number, Millis at) {
  auto& group = engine_.group(number);
  const promql::StoreSource source(index_, Nanoseconds{});
  store_.mark();
  group.begin(at);
  for (std::size_t rule = 0; rule < group.size(); ++rule) {
    if (!group.pass_over(rule, source))
      group.apply(rule, group.prepare(rule, *group.view(source), *health()));
  }
  write_series(group, group.finish());
  if (on_alerts_) publish_alerts(at);
  if (engine_.transitions() == transitions_) return;
  transitions_ = engine_.transitions();
  for (auto& event : watch_.on_cycle(engine_, WallTime(milliseconds(at))))
    events_.push_back(std::move(event));
}

/// As in the daemon: after each transition, and otherwise at most once a second.
void RulePlayer::publish_alerts(Millis at) {
  if (published_at_ && at - *published_at_ < 1000 && engine_.transitions() == transitions_) return;
  on_alerts_(engine_.view().alerts(at, Nanoseconds{}, published_), WallTime(milliseconds(at)),
             !published_at_);
  published_at_ = at;
}

/// Rules see what others wrote.
void RulePlayer::write_series(const rules::ActiveGroup& group, const rules::ActiveGroup::Output& output) {
  auto round = std::make_shared<Round>();
  round->target = {.system = "", .name = group.group().file + ";" + group.group().name};
  round->number = ++rounds_;
  // The last instant of that millisecond.
  round->started = round->finished = SteadyTime(milliseconds(group.query_time() + 1) - Nanoseconds(1));
  round->success = true;
  round->derived = true;
  for (const auto* list : {&output.samples, &output.held}) {
    for (const auto& sample : *list) round->samples.push_back({sample.series->series, sample.value});
  }
  store_.publish(std::move(round));
}

}  // namespace qw::replay
