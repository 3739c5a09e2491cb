#include "daemon/history/journal/incidents.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::journal {
namespace {

bool is_problem(const Event& event) {
  if (event.kind == Kind::alert) return event.what == "firing";
  return event.kind != Kind::delivery && event.kind != Kind::daemon;
}

/// Orders repeats by severity, and then by duration.
auto weight_of(const Incident& one) {
  return std::pair(one.worst->severity,
                   one.ended != nullptr ? one.ended->at - one.began->at : Nanoseconds::max());
}

}  // namespace

std::vector<Incident> find_incidents(const std::vector<Event>& events, WallTime from, WallTime to) {
  std::vector<Incident> out;
  std::map<About, std::size_t> open;
  for (const auto& event : events) {
    const auto key = about(event);
    const auto found = open.find(key);
    if (event.change == Change::began) {
      if (found == open.end()) {
        open[key] = out.size();
        out.push_back({.began = &event, .worst = &event});
      }
    } else if (found != open.end()) {
      auto& one = out[found->second];
      if (replaces(event, *one.worst)) one.worst = &event;
      if (event.change != Change::ended) continue;
      one.ended = &event;
      open.erase(found);
    }
  }
  std::erase_if(
      out, [&](const Incident& one) { return one.began->at > to || (one.ended && one.ended->at < from); });
  std::ranges::stable_sort(out, {}, [](const Incident& one) { return one.began->at; });
  return out;
}

std::vector<Incident> find_problems(const std::vector<Incident>& incidents,
                                    const std::vector<const Event*>& events) {
  std::vector<Incident> all;
  std::set<About> lasting;
  for (const auto& one : incidents) {
    lasting.insert(about(*one.began));
    if (is_problem(*one.began)) all.push_back(one);
  }
  for (const auto* event : events) {
    if (event->change == Change::happened && event->severity > Severity::info && is_problem(*event) &&
        !lasting.contains(about(*event)))
      all.push_back({.began = event, .ended = event, .worst = event});
  }
  std::ranges::stable_sort(all, {}, [](const Incident& one) { return one.began->at; });
  struct Run {
    std::size_t row = 0;
    const Incident* heaviest = nullptr;
  };
  std::map<About, Run> runs;
  std::vector<Incident> out;
  for (const auto& one : all) {
    auto& run = runs[about(*one.began)];
    const auto* last = run.heaviest != nullptr ? out[run.row].ended : nullptr;
    if (last == nullptr || one.began->at - last->at > kBefore) {
      run = {.row = out.size(), .heaviest = &one};
      out.push_back(one);
      continue;
    }
    if (weight_of(one) >= weight_of(*run.heaviest)) run.heaviest = &one;
    auto& row = out[run.row];
    row.ended = one.ended;
    row.worst = run.heaviest->worst;
    ++row.times;
  }
  return out;
}

std::vector<Gap> find_gaps(const std::vector<Event>& events, const ReportOptions& options) {
  std::vector<Gap> out;
  const Event* stopped = nullptr;
  std::optional<WallTime> last;
  for (const auto& event : events) {
    if (event.kind == Kind::daemon && event.what == "stopped") stopped = &event;
    if (event.kind == Kind::daemon && event.what == "started" && last) {
      const bool in_order = stopped != nullptr;
      // The journal's modification time shows when a killed daemon last ran. The previous event does not,
      // because the new run can date an event before its own start.
      const auto from =
          in_order ? stopped->at : parse_timestamp(evidence_named(event, "last_alive")).value_or(*last);
      out.push_back({.from = std::min(from, event.at), .to = event.at, .in_order = in_order});
      stopped = nullptr;
    }
    last = event.at;
  }
  if (stopped) {
    out.push_back({.from = stopped->at, .to = options.to, .in_order = true});
  } else if (last && options.last_alive &&
             options.to - std::max(*last, *options.last_alive) > std::chrono::seconds(30)) {
    out.push_back({.from = std::max(*last, *options.last_alive), .to = options.to, .in_order = false});
  }
  std::erase_if(out, [&](const Gap& gap) { return gap.to < options.from || gap.from > options.to; });
  return out;
}

}  // namespace qw::journal
