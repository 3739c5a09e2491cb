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

constexpr std::size_t kMostBefore = 8;

bool is_effect(const Event& event) {
  if (event.change == Change::ended) return false;
  if (event.kind == Kind::election) return event.what != "planned" && event.what != "views_disagree";
  return event.kind == Kind::split_brain || event.kind == Kind::quorum;
}

bool is_hint(const Event& event) {
  return event.change == Change::began && event.severity == Severity::info;
}

bool is_precursor(const Event& event) {
  if (event.change == Change::ended || is_hint(event) || is_update(event)) return false;
  return event.kind == Kind::target || event.kind == Kind::replication || event.kind == Kind::round_trip ||
         event.kind == Kind::clock;
}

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
      // Of a run that was killed the touched file tells until when it lived.
      auto from = in_order
                      ? stopped->at
                      : std::max(*last, parse_timestamp(evidence_named(event, "last_alive")).value_or(*last));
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

namespace {

/// All that may come before an effect, in order of time.
class Precursors {
 public:
  explicit Precursors(const std::vector<Event>& events) {
    for (const auto& event : events) {
      if (is_precursor(event)) began_.push_back(&event);
    }
    for (const auto& one : find_incidents(events, WallTime::min(), WallTime::max())) {
      if (!is_precursor(*one.began)) continue;
      lasting_.push_back(one);
      const auto until = one.ended ? one.ended->at : WallTime::max();
      longest_.push_back(longest_.empty() ? until : std::max(longest_.back(), until));
    }
  }

  /// Whether there is any, without a walk over all.
  bool any(WallTime at) const {
    const auto [first, last] = just_before(at);
    if (first != last) return true;
    const auto count = began_by(at);
    return count > 0 && longest_[count - 1] >= at;
  }

  std::vector<Precursor> of(const Event& effect) const {
    const auto at = effect.at;
    std::map<About, Precursor> latest;
    const auto [first, last] = just_before(at);
    for (auto one = first; one != last; ++one)
      latest.insert_or_assign(about(**one), Precursor{.event = *one, .before = at - (*one)->at});
    // What began longer ago and was still so.
    for (std::size_t i = 0, count = began_by(at); i < count; ++i) {
      const auto* began = lasting_[i].began;
      const auto* ended = lasting_[i].ended;
      if ((ended && ended->at < at) || began->target != effect.target || began->kind == Kind::clock) continue;
      latest.try_emplace(about(*began), Precursor{.event = began, .before = at - began->at, .open = true});
    }
    std::vector<Precursor> out;
    for (const auto& [key, one] : latest) out.push_back(one);
    std::ranges::stable_sort(out, {}, &Precursor::before);
    if (out.size() > kMostBefore) out.resize(kMostBefore);
    return out;
  }

 private:
  using Events = std::vector<const Event*>;
  std::pair<Events::const_iterator, Events::const_iterator> just_before(WallTime at) const {
    const auto time = [](const Event* event) { return event->at; };
    return {std::ranges::lower_bound(began_, at - kBefore, {}, time),
            std::ranges::upper_bound(began_, at, {}, time)};
  }
  std::size_t began_by(WallTime at) const {
    const auto end =
        std::ranges::upper_bound(lasting_, at, {}, [](const auto& one) { return one.began->at; });
    return static_cast<std::size_t>(end - lasting_.begin());
  }

  Events began_;
  std::vector<Incident> lasting_;
  std::vector<WallTime> longest_;  ///< until when one of the incidents up to this one lasted
};

}  // namespace

Sequences find_sequences(const std::vector<Event>& events, const std::vector<const Event*>& effects) {
  const Precursors precursors(events);
  Sequences out;
  for (auto effect = effects.rbegin(); effect != effects.rend(); ++effect) {
    if (!is_effect(**effect)) continue;
    if (out.list.size() == Sequences::kMost) {
      ++out.left_out;
    } else if (precursors.any((*effect)->at)) {
      if (auto before = precursors.of(**effect); !before.empty())
        out.list.push_back({.effect = *effect, .before = std::move(before)});
    }
  }
  std::ranges::reverse(out.list);
  return out;
}

}  // namespace qw::journal
