#include "daemon/alerting/pipeline/group_schedule.hpp"

#include <algorithm>

namespace qw {
namespace {

using std::chrono::milliseconds;

/// With many targets there are always changes, so a group rests this many times as long as it took.
constexpr int kRests = 20;
/// A longer rest would delay pages in a mass failure, so it applies only with the smaller factor.
constexpr Nanoseconds kLongRest = std::chrono::seconds(2);
constexpr int kFewestRests = 3;
/// A group with more alerts is evaluated only on its own interval and after changes.
constexpr std::size_t kFewAlerts = 32;

/// The time until the next `for` or `keep_firing_for` of an alert ends, but at most the interval.
rules::Millis until_next_transition(const rules::ActiveGroup& group, rules::Millis now) {
  auto first = group.interval();
  const auto ends = [&](rules::Millis since, rules::Millis length) {
    if (const auto left = length - (now - since); left > 0) first = std::min(first, left);
  };
  for (std::size_t i = 0; i < group.size(); ++i) {
    if (!group.alerts(i)) continue;
    const auto& rule = *group.group().rules[i];
    for (const auto& entry : group.alerts(i)->all()) {
      const auto& alert = *entry.alert;
      if (alert.state == rules::AlertState::pending) ends(alert.active_at, rule.hold);
      if (alert.keep_firing_since) ends(*alert.keep_firing_since, rule.keep_firing);
    }
  }
  return first;
}

}  // namespace

std::string qualified_name(const rules::ActiveGroup& group) {
  return group.group().file + ";" + group.group().name;
}

std::size_t count_alerts(const rules::ActiveGroup& group) {
  std::size_t sum = 0;
  for (std::size_t rule = 0; rule < group.size(); ++rule) {
    if (const auto& states = group.alerts(rule)) sum += states->all().size();
  }
  return sum;
}

void GroupSchedule::set_groups(const rules::RuleEngine& engine, SteadyTime now) {
  std::map<std::string, Group> known;
  for (const auto& group : std::exchange(groups_, {})) known.emplace(group.name, group);
  for (std::size_t i = 0; i < engine.size(); ++i) {
    const auto name = qualified_name(engine.group(i));
    const milliseconds interval(engine.group(i).interval());
    const auto first = now + std::min(interval, milliseconds(1000));
    groups_.push_back(
        known.try_emplace(name, Group{.name = name, .due = first, .regular = first}).first->second);
    groups_.back().interval = interval;
  }
}

bool GroupSchedule::hurry(const std::vector<std::size_t>& groups, SteadyTime now) {
  bool is_sooner = false;
  for (const auto number : groups) {
    auto& group = groups_[number];
    const auto rest =
        std::max(std::clamp(kRests * group.took, kLeastGap, kLongRest), kFewestRests * group.took);
    const auto wanted = group.last ? std::max(now, *group.last + rest) : now;
    is_sooner = is_sooner || wanted < group.due;
    group.due = std::min(group.due, wanted);
  }
  return is_sooner;
}

GroupSchedule::Next GroupSchedule::next(const std::function<bool(std::size_t)>& is_excluded) const {
  Next first;
  for (std::size_t i = 0; i < groups_.size(); ++i) {
    if (groups_[i].due < first.at && !(is_excluded && is_excluded(i)))
      first = {.group = i, .at = groups_[i].due};
  }
  return first;
}

std::size_t GroupSchedule::begin(std::size_t number, SteadyTime now) {
  auto& group = groups_[number];
  const auto late = std::max(now - group.regular, Nanoseconds(0));
  group.last = now;
  group.regular = group.due = now + group.interval;
  return static_cast<std::size_t>(late / group.interval);
}

void GroupSchedule::plan_next(std::size_t number, const rules::ActiveGroup& group, rules::Millis at) {
  auto& times = groups_[number];
  if (!times.last || count_alerts(group) > kFewAlerts) return;
  // Groups on the same tick share one wake-up.
  times.regular = std::min(next_tick(*times.last, times.interval),
                           *times.last + milliseconds(until_next_transition(group, at)));
  times.due = std::min(times.due, times.regular);
}

}  // namespace qw
