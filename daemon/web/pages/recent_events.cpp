#include "daemon/web/pages/recent_events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include "daemon/core/base/words.hpp"
#include "daemon/history/journal/report.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/host_names.hpp"

namespace qw::status {
namespace {

using journal::Change;
using journal::Event;
using journal::Kind;

/// The other events are in the timeline.
bool is_worth_listing(const Event& event) {
  if (event.change == Change::ended) return event.kind == Kind::split_brain || event.what == "no_leader";
  // A problem of the verdict that becomes critical has its own card.
  if (!evidence_named(event, "impact").empty()) return false;
  constexpr Kind kKinds[] = {Kind::election, Kind::split_brain, Kind::clock, Kind::consumer,
                             Kind::replication};
  return event.change == Change::happened && std::ranges::find(kKinds, event.kind) != std::end(kKinds);
}

std::string describe_recent(const Event& event, std::size_t times) {
  std::string out;
  if (!event.subject.empty()) out += event.subject + ": ";
  const auto entry = journal::timeline_entry(event);
  out += entry.label + (entry.label.empty() || entry.text.empty() ? "" : ": ") + entry.text;
  if (times > 1) out += fmt::format(" ({} times in {}m)", times, kRecentPeriod.count());
  return out;
}

}  // namespace

std::vector<RecentEvent> recent_events(const View& view, std::size_t most, std::string_view target) {
  if (!view.events) return {};
  const auto key_of = [](const Event& event) {
    return std::tie(event.target, event.subject, event.what, event.change);
  };
  std::map<decltype(key_of(view.events->front())), std::size_t> times;
  std::vector<const Event*> leadership, others;
  for (const auto& event : std::views::reverse(*view.events)) {
    if (event.at < view.wall - kRecentPeriod) break;
    if (!is_worth_listing(event) || !journal::is_about(event.target, target)) continue;
    if (++times[key_of(event)] > 1) continue;
    (event.kind == Kind::election || event.kind == Kind::split_brain ? leadership : others).push_back(&event);
  }
  leadership.insert(leadership.end(), others.begin(), others.end());
  leadership.resize(std::min(leadership.size(), most));

  std::vector<RecentEvent> out;
  out.reserve(leadership.size());
  for (const auto* event : leadership) {
    out.push_back({.event = event,
                   .text = with_host_names(find_tuning(view, event->target),
                                           describe_recent(*event, times[key_of(*event)]))});
  }
  return out;
}

std::vector<RecentEvent> ended_problems(const View& view, std::size_t most, std::string_view target) {
  if (!view.events) return {};
  struct History {
    const Event* open = nullptr;
    const Event* began = nullptr;
    const Event* ended = nullptr;
    std::size_t times = 0;
  };
  std::map<std::tuple<TargetId, std::string_view, std::string_view>, History> problems;
  for (const auto& event : *view.events) {
    if (event.kind == Kind::alert || event.kind == Kind::cause || !journal::is_about(event.target, target))
      continue;
    const std::tuple<TargetId, std::string_view, std::string_view> key{event.target, event.what,
                                                                       event.subject};
    if (event.change == Change::began && event.severity > journal::Severity::info)
      problems[key].open = &event;
    const auto known = problems.find(key);
    if (event.change != Change::ended || known == problems.end()) continue;
    auto& history = known->second;
    const auto* const began = std::exchange(history.open, nullptr);
    if (began != nullptr && event.at >= view.wall - kRecentPeriod && !is_worth_listing(event))
      history = {.began = began, .ended = &event, .times = history.times + 1};
  }

  std::vector<RecentEvent> out;
  for (const auto& [key, history] : problems) {
    if (history.ended == nullptr) continue;
    const auto& began = *history.began;
    const auto text = fmt::format(
        "ended after {}{}: {}{}{}", words::duration(std::round(seconds(history.ended->at - began.at))),
        history.times > 1 ? fmt::format(" ({} times)", history.times) : "", began.subject,
        began.subject.empty() ? "" : ": ", journal::in_past_tense(began.text));
    out.push_back({.event = history.ended, .text = with_host_names(find_tuning(view, began.target), text)});
  }
  std::ranges::stable_sort(out, {},
                           [](const RecentEvent& recent) { return -recent.event->at.time_since_epoch(); });
  out.resize(std::min(out.size(), most));
  return out;
}

double count_elections(const View& view, const TargetId& target, WallTime since) {
  if (!view.events) return 0;
  double sum = 0;
  for (const auto& event : std::views::reverse(*view.events)) {
    if (event.at < since) break;
    if (!journal::is_leader_change(event) || event.target != target ||
        !evidence_named(event, "scope").empty())
      continue;
    sum += static_cast<double>(parse_uint64(evidence_named(event, journal::kElectionsEvidence)).value_or(1) +
                               parse_uint64(evidence_named(event, "withheld_before")).value_or(0));
  }
  return sum;
}

}  // namespace qw::status
