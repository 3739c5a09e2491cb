#include "daemon/history/chronicle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/core/base/log.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/change_log.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/targets/target_plan.hpp"
#include "probes/target.hpp"

namespace qw {
namespace {

using journal::Event;
using journal::Kind;
using journal::Severity;

constexpr Nanoseconds kLookAtDeliveries = std::chrono::seconds(1);
constexpr Nanoseconds kPatience = std::chrono::seconds(5);
/// Peers that do not answer, in one event.
constexpr std::size_t kMostSilent = 5;

journal::Journal::Options options_of(const std::string& folder) {
  journal::Journal::Options options;
  options.folder = journal_folder(folder);
  return options;
}

/// Of the daemon itself.
Event event_of(WallTime at, std::string_view what, Severity severity, std::string text,
               std::vector<std::pair<std::string, std::string>> evidence = {}) {
  return {.at = at,
          .kind = Kind::daemon,
          .change = journal::Change::happened,
          .severity = severity,
          .target = {},
          .subject = "",
          .what = std::string(what),
          .text = std::move(text),
          .evidence = std::move(evidence)};
}

}  // namespace

std::string journal_folder(const std::string& state_folder) {
  return state_folder.empty() ? "" : state_folder + "/journal";
}

Chronicle::Chronicle(const Parts& parts)
    : clock_(parts.clock),
      deliveries_(parts.deliveries),
      silent_(parts.silent),
      journal_(parts.disk, options_of(parts.folder)),
      tasks_(parts.executor, parts.on_bug) {
  journal_.on_loaded([this](const journal::Journal::Past& past) { on_past(past); });
}

void Chronicle::configure(const config::Config& config) {
  journal::JournalFiles::Limits limits;
  limits.max_age = config.journal.max_age;
  limits.max_bytes = config.journal.max_bytes;
  journal_.set_limits(limits);
  targets_.clear();
  for (const auto& target : config.targets) targets_.insert(id_of(target));
}

void Chronicle::start(std::string_view version) {
  version_ = version;
  started_ = clock_.steady();
  started_wall_ = clock_.wall();
  tasks_.spawn("journal", journal_.run());
  tasks_.spawn("deliveries", watch_deliveries());
}

Task<void> Chronicle::stop(std::string_view why) {
  if (early_) on_past({});
  look_at_deliveries();
  tell("stopped", Severity::info, fmt::format("the daemon is stopping: {}", why));
  tasks_.cancel();
  co_await tasks_.join();
  co_await journal_.flush();
}

void Chronicle::on_round(const Round& round, const health::Problems& problems) {
  const auto before = watch_.changes();
  record(watch_.on_round(round, problems));
  record(causes_.settle(round.at, std::bind_front(&journal::Watch::is_healthy, &watch_)));
  if (watch_.changes() != before) tell_news_();
}

void Chronicle::on_causes(const causes::Causes& all) {
  auto events = causes_.on_causes(all, clock_.wall());
  if (events.empty()) return;
  record(std::move(events));
  tell_news_();
}

void Chronicle::record(std::vector<Event> events) {
  log_alerts_and_elections(events);
  earlier_alerts_.observe(events);
  if (!early_) return journal_.add(std::move(events));
  early_->insert(early_->end(), std::make_move_iterator(events.begin()),
                 std::make_move_iterator(events.end()));
}

/// What an earlier run left open goes on, or ends where nobody looks any more.
void Chronicle::on_past(const journal::Journal::Past& past) {
  const auto now = clock_.wall();
  for (const auto& event : past.open) {
    if (event.kind == Kind::alert) earlier_alerts_.add(event);
  }
  if (early_) {
    auto early = *std::exchange(early_, std::nullopt);
    earlier_alerts_.observe(early);
    std::vector<std::pair<std::string, std::string>> evidence{{"version", version_},
                                                              {"targets", std::to_string(targets_.size())}};
    if (past.last_alive)
      evidence.emplace_back("last_alive", print_timestamp(std::min(*past.last_alive, now)));
    auto start =
        event_of(started_wall_, "started", Severity::info, "the daemon has started", std::move(evidence));
    journal_.add({std::move(start)});
    // What went on all the time did not begin again.
    std::set<journal::About> open;
    for (const auto& event : past.open) open.insert(journal::about(event));
    std::erase_if(early, [&](const Event& event) {
      return event.change == journal::Change::began && open.contains(journal::about(event));
    });
    journal_.add(std::move(early));
  }
  std::vector<Event> conditions, deliveries, gone;
  for (const auto& event : past.open) {
    if (event.kind == Kind::alert) continue;
    if (event.kind == Kind::cause) {
      causes_.restore(event);
    } else if (event.kind == Kind::delivery) {
      deliveries.push_back(event);
    } else if (targets_.contains(event.target)) {
      conditions.push_back(event);
    } else {
      gone.push_back(journal::end_of(event, now, "the target is no longer monitored"));
    }
  }
  if (restore_episode_) {
    for (const auto& episode : journal::past_episodes(*journal_.recent(), past.open, started_wall_))
      restore_episode_(episode);
  }
  journal_.add(std::move(gone));
  watch_.restore(conditions);
  delivery_.restore(deliveries);
  settle_at_ = clock_.steady() + journal::kRestoredSettle;
}

void Chronicle::on_removed(const TargetId& target, std::string_view why) {
  record(watch_.forget(target, clock_.wall(), why));
}

void Chronicle::on_move(const placement::Move& move, const placement::Standing& standing) {
  const bool silent = !standing.silent.empty();
  std::string text;
  if (!move.taken) {
    text = "the target is now probed by " + move.other;
  } else if (silent) {
    text = fmt::format("the target is now probed by this daemon because {} is unreachable ({})",
                       standing.silent.front(), standing.reason);
  } else {
    text = "the target is now probed by this daemon";
  }
  auto event = event_of(clock_.wall(), move.taken ? "taken" : "let_go",
                        move.taken && silent ? Severity::warning : Severity::info, std::move(text));
  event.target = move.target;
  if (!move.other.empty())
    event.evidence.emplace_back(move.taken ? "previously probed by" : "now probed by", move.other);
  for (const auto& peer : standing.silent) {
    if (event.evidence.size() > kMostSilent) break;
    event.evidence.emplace_back("silent", peer);
  }
  journal::make_safe(event);
  log::info(move.taken ? "target taken over" : "target handed over",
            {{"system", move.target.system}, {"target", move.target.name}, {"why", event.text}});
  record({std::move(event)});
}

void Chronicle::on_alerts(const rules::RuleEngine& engine, bool restored) {
  if (restored) {
    alerts_.restored(engine);
    return record(alerts_.repeat_firing(engine, clock_.wall()));
  }
  auto events = alerts_.on_cycle(engine, clock_.wall());
  const bool worth_delivery = std::ranges::any_of(
      events, [](const Event& event) { return event.what == "firing" && !journal::is_update(event); });
  record(std::move(events));
  if (worth_delivery) delivery_.alerts_changed();
}

/// Alerts that fired before the restart, and that no rule has found again.
void Chronicle::settle_alerts() {
  if (earlier_alerts_.empty() || clock_.steady() < settle_at_) return;
  record(earlier_alerts_.settle(alerts_.open(), clock_.wall()));
}

void Chronicle::look_at_deliveries() {
  const auto deliveries = deliveries_();
  record(delivery_.on_look(deliveries, silent_(), clock_.wall()));
}

Task<void> Chronicle::watch_deliveries() {
  while (true) {
    const bool awake = co_await async::sleep_until(next_tick(clock_.steady(), kLookAtDeliveries));
    if (!awake) co_return;
    // A disk that hangs must not keep the timeline from people.
    if (early_ && clock_.steady() - started_ > kPatience) on_past({});
    look_at_deliveries();
    settle_alerts();
    if (clock_.steady() >= settle_at_) record(causes_.settle(clock_.wall()));
  }
}

void Chronicle::on_reload(const Result<void>& reloaded) {
  if (reloaded) {
    tell("reloaded", Severity::info,
         fmt::format("the configuration was reloaded: {} target{}", targets_.size(),
                     targets_.size() == 1 ? "" : "s"));
  } else {
    tell("not_reloaded", Severity::warning,
         "the configuration reload failed and the previous configuration stays in effect: " +
             reloaded.error().message());
  }
}

void Chronicle::on_rules_missing(const std::string& text) {
  if (text.empty()) return;
  log::warning(text);
  tell("rules_missing", Severity::warning, text);
}

void Chronicle::on_members(const members::News& news) {
  using Of = members::News::Kind;
  auto event = event_of(clock_.wall(), "", Severity::info, "");
  event.kind = Kind::target;
  event.target = news.id;
  switch (news.kind) {
    case Of::changed:
      event.what = "members_changed";
      event.text = "the members are now " + news.text;
      break;
    case Of::failed:
      event.severity = Severity::warning;
      event.what = "members_not_found";
      event.text = "service discovery failed and the known members are kept: " + news.text;
      break;
    case Of::found_again:
      event.what = "members_found_again";
      event.text = "service discovery recovered";
      break;
  }
  record({std::move(event)});
  tell_news_();
}

void Chronicle::on_members_gone(const TargetId& target, std::span<const std::string> members) {
  record(watch_.forget_members(target, members, clock_.wall()));
  tell_news_();
}

void Chronicle::tell(std::string_view what, Severity severity, std::string text) {
  record({event_of(clock_.wall(), what, severity, std::move(text))});
}

}  // namespace qw
