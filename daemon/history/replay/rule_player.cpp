#include "daemon/history/replay/rule_player.hpp"

#include <algorithm>
#include <iterator>

namespace qw::replay {
namespace {

using rules::Millis;
using std::chrono::milliseconds;

/// Where nothing was recorded for so long, the daemon was down.
constexpr Nanoseconds kGap = std::chrono::minutes(1);

}  // namespace

RulePlayer::RulePlayer(std::vector<rules::RuleGroup> groups, rules::GroupSettings settings,
                       const Focus* focus, OnAlerts on_alerts, store::Store::Options limits)
    : groups_(std::move(groups)),
      settings_(std::move(settings)),
      focus_(focus),
      on_alerts_(std::move(on_alerts)),
      store_(limits) {
  if (settings_.scrape_labels) index_.set_added(*settings_.scrape_labels);
  restart(SteadyTime());
  store_.release_thread();  // a RuleThread plays on another thread
}

void RulePlayer::restart(SteadyTime now, std::vector<TargetId> targets, std::vector<TargetId> elsewhere) {
  auto saved = engine().save(pipeline_->time_of(now_));
  saved.boot_id = "the same";
  saved.boot_time = saved.at;
  rules::resume_state(saved, pipeline_->time_of(now), saved.boot_id, pipeline_->time_of(now));

  const auto stored = store_.snapshot();
  for (const auto* rounds : {&stored->rounds, &stored->derived}) {
    for (const auto& round : *rounds) store_.forget(round->target);
  }
  counters_.clear();
  published_at_.reset();
  search_ends_ = SteadyTime::max();
  // If this run's clock was behind, catching up with the previous run could take years of evaluations.
  const auto start = now_ - now > kGap ? now : std::max(now_, now);
  wall_ += start - now_;
  started_ = now_ = start;

  pipeline_ = std::make_unique<Pipeline>(store_, Nanoseconds{}, now);
  connect_hooks();
  pipeline_->configure({groups_, settings_, std::move(targets), std::move(elsewhere)}, now);
  pipeline_->restore(std::move(saved), now);
  reopen_causes();
  watch_.restored(engine());
  transitions_ = engine().transitions();
}

void RulePlayer::connect_hooks() {
  changes_.follow(pipeline_->engine().verdict());
  auto& hooks = pipeline_->hooks();
  hooks.journal_round = std::bind_front(&RulePlayer::journal_round, this);
  hooks.journal_causes = [this](const causes::Causes& all) {
    journal_causes(cause_watch_.on_causes(all, wall_));
  };
  hooks.on_search_due = [this] { search_ends_ = now_ + search_time_; };
  if (focus_ == nullptr) return;
  hooks.stored_part = std::bind_front(&RulePlayer::part_in_focus, this);
  hooks.on_cause_series = [this](const Round& series) {
    if (focus_->is_too_narrow_for(series)) throw FocusTooNarrow();
  };
}

/// As in the daemon's journal, the causes of the last process stay open until they can have been found again.
void RulePlayer::reopen_causes() {
  cause_watch_ = {};
  for (const auto& event : open_causes_.list()) cause_watch_.restore(event);
}

void RulePlayer::observe(const RoundPtr& round) {
  if (std::exchange(restarts_, false) || round->finished - now_ > kGap) {
    // The evaluation that the last probe round triggered may still be due.
    run_until(std::min(now_ + GroupSchedule::kLeastGap, round->finished - milliseconds(1)));
    restart(round->finished);
  }
  play(round);
}

void RulePlayer::play(const RoundPtr& round) {
  run_until(round->finished - Nanoseconds(1));
  now_ = std::max(now_, round->finished);
  wall_ = round->at + (round->finished - round->started);
  pipeline_->add_target(round->target);
  store_.publish(counters_.try_emplace(round->target, round->target).first->second.count(*round));
  pipeline_->on_round(round, now_);
  if (engine().transitions() != transitions_) pass_on(pipeline_->time_of(now_));
  if (now_ - started_ >= journal::kRestoredSettle) journal_causes(cause_watch_.settle(wall_));
  run_until(now_);
}

RoundPtr RulePlayer::part_in_focus(const RoundPtr& round) {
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
  const auto alerts = engine().view().count();
  return store_.history_bytes() + store_.series() * kOfSeries + index_.labels() * kOfSelected +
         (alerts.pending + alerts.firing) * kOfAlert;
}

void RulePlayer::journal_causes(std::vector<journal::Event> events) {
  for (auto& event : events) {
    open_causes_.take(event);
    if (focus_ == nullptr) cause_events_.push_back(std::move(event));
  }
}

void RulePlayer::journal_round(const Round& round, const health::Problems& problems) {
  if (focus_ != nullptr) return;
  auto events = changes_.on_round(round, problems);
  journal_causes(cause_watch_.settle(round.at, std::bind_front(&journal::Watch::is_healthy, &changes_)));
  if (journaled_.size() < kMaxEvents) std::ranges::move(events, std::back_inserter(journaled_));
}

void RulePlayer::run_until(SteadyTime end) {
  while (true) {
    const auto next = pipeline_->schedule().next();
    const auto due = std::min(next.at, search_ends_);
    if (due > end) break;
    now_ = std::max(now_, due);
    if (next.at < search_ends_) {
      evaluate(next.group);
      continue;
    }
    search_ends_ = SteadyTime::max();
    pipeline_->finder().pending_search()->run();
    pipeline_->finish_search(now_);
  }
  now_ = std::max(now_, end);
}

void RulePlayer::evaluate(std::size_t number) {
  auto& group = pipeline_->engine().group(number);
  const auto at = pipeline_->time_of(now_);
  pipeline_->publish_verdict(now_);
  pipeline_->schedule().begin(number, now_);
  const promql::StoreSource source(index_, Nanoseconds{});
  store_.mark();
  group.begin(at);
  for (std::size_t rule = 0; rule < group.size(); ++rule) {
    if (group.pass_over(rule, source)) continue;
    group.apply(rule, group.prepare(rule, *group.view(source), *pipeline_->data_health()));
    if (const auto& error = group.health(rule).error; !error.empty())
      failed_rules_.try_emplace(group.group().rules[rule]->name, error);
  }
  pipeline_->schedule().plan_next(number, group, at);
  write_series(group, group.finish());
  pass_on(at);
}

void RulePlayer::pass_on(Millis at) {
  if (on_alerts_) publish_alerts(at);
  if (engine().transitions() == transitions_) return;
  transitions_ = engine().transitions();
  pipeline_->publish_verdict(now_);
  for (auto& event : watch_.on_cycle(engine(), WallTime(milliseconds(at))))
    events_.push_back(std::move(event));
}

/// As in the daemon: after each transition, and otherwise at most once a second.
void RulePlayer::publish_alerts(Millis at) {
  if (published_at_ && at - *published_at_ < 1000 && engine().transitions() == transitions_) return;
  on_alerts_(engine().view().alerts(at, Nanoseconds{}, published_), WallTime(milliseconds(at)),
             published_at_ ? nullptr : pipeline_.get());
  published_at_ = at;
}

/// Rules see what others wrote.
void RulePlayer::write_series(const rules::ActiveGroup& group, const rules::ActiveGroup::Output& output) {
  auto round = std::make_shared<Round>();
  round->target = {.system = "", .name = qualified_name(group)};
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
