#include "daemon/history/week/week.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <utility>

#include "daemon/core/base/text.hpp"

namespace qw::status {
namespace {

/// Each level of lag is 19% above the one before it. Less than a second counts as none, so that the jitter of
/// a healthy replica does not take space.
constexpr float kLevelsPerDoubling = 4;
constexpr float kHighestLagLevel = 120;

std::uint8_t level_of_lag(float seconds) {
  if (seconds < 1) return seconds < 0 ? 0 : 1;
  return static_cast<std::uint8_t>(
      std::min(2 + std::round(std::log2(seconds) * kLevelsPerDoubling), kHighestLagLevel));
}

float lag_of_level(std::uint8_t level) {
  if (level < 2) return level == 0 ? History::kUnknown : 0;
  return std::exp2(std::min(static_cast<float>(level) - 2, kHighestLagLevel) / kLevelsPerDoubling);
}

std::uint32_t slot_at(WallTime time) {
  return static_cast<std::uint32_t>(std::max<std::int64_t>(time.time_since_epoch() / Week::kSlot, 0));
}

/// Once the list is full, further leaders share its last entry.
std::uint8_t index_of_name(std::vector<std::string>& names, std::string_view name, std::size_t most) {
  auto index = static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
  if (index == names.size() && index < most) names.emplace_back(index + 1 == most ? "another member" : name);
  return static_cast<std::uint8_t>(std::min(index, most - 1));
}

/// The later leader replaces the earlier one.
Week::State worse_state(const Week::State& earlier, const Week::State& later) {
  return {.service = std::max(earlier.service, later.service),
          .leader = later.leader.count >= earlier.leader.count ? later.leader : earlier.leader,
          .lag = std::max(earlier.lag, later.lag)};
}

std::uint32_t end_of_run(const Week::Run& run) {
  return run.first + run.length;
}

/// The first sample of a slot replaces what was stored there before the clock was set back.
void put_state(std::vector<Week::Run>& runs, WallTime time, Week::State state) {
  const auto slot = slot_at(time);
  auto next = std::ranges::upper_bound(runs, slot, {}, end_of_run);
  if (next != runs.end() && next->first <= slot) {
    const auto old = *next;
    if (slot_at(time - History::kSlot) == slot) state = worse_state(old.state, state);
    next = runs.erase(next);
    if (end_of_run(old) > slot + 1)
      next = runs.insert(next, {slot + 1, end_of_run(old) - slot - 1, old.state});
    if (old.first < slot) next = runs.insert(next, {old.first, slot - old.first, old.state}) + 1;
  }

  if (next != runs.begin() && end_of_run(next[-1]) == slot && next[-1].state == state) {
    ++next[-1].length;
  } else {
    runs.insert(next, {.first = slot, .length = 1, .state = state});
  }
}

/// The runs of all targets, by descending end.
std::vector<Week::Run> newest_runs_first(const Week& week) {
  std::vector<Week::Run> runs;
  for (const auto& [id, target] : week.targets)
    runs.insert(runs.end(), target.runs.begin(), target.runs.end());
  std::ranges::sort(runs, std::greater(), end_of_run);
  return runs;
}

/// Goes back from `slot` by up to `count` slots that have data.
std::uint32_t count_back(const std::vector<Week::Run>& newest_first, std::uint32_t slot,
                         std::uint32_t count) {
  for (const auto& run : newest_first) {
    if (count == 0 || run.first >= slot) continue;
    const auto end = std::min(end_of_run(run), slot);
    slot = end - std::min(end - run.first, count);
    count -= end - slot;
  }
  return slot;
}

/// Keeps the slots from `first` up to and including `last`, and the names that they use.
void keep_between(Week::Target& target, std::uint32_t first, std::uint32_t last) {
  const auto before = std::exchange(target.leader_names, {});
  for (auto& run : target.runs) {
    const auto end = std::min(run.first + run.length, last + 1);
    run.first = std::max(run.first, first);
    run.length = end > run.first ? end - run.first : 0;
    auto& leader = run.state.leader;
    if (run.length > 0 && leader.count == History::Leaders::one)
      leader.name = index_of_name(target.leader_names, before.at(leader.name), Week::kMaxLeaderNames);
  }
  std::erase_if(target.runs, [](const Week::Run& run) { return run.length == 0; });
}

void drop_old_slots(Week& week, const std::vector<Week::Run>& newest_first, std::uint32_t now) {
  constexpr std::uint32_t kSixHours = 72;
  const auto newest = newest_first.empty() ? now : end_of_run(newest_first.front()) - 1;
  week.updates_ahead = newest > now ? week.updates_ahead + 1 : 0;

  for (auto kept = Week::kSlots;; kept -= kSixHours) {
    const auto first = count_back(newest_first, now, kept);
    const auto last = week.updates_ahead > Week::kSlots || kept == kSixHours ? now : newest;
    std::size_t runs = 0;
    for (auto& [id, target] : week.targets) {
      keep_between(target, first, last);
      runs += target.runs.size();
    }
    if (runs <= Week::kMaxRuns || kept == kSixHours) break;
  }
  std::erase_if(week.targets, [](const auto& entry) { return entry.second.runs.empty(); });
}

/// When a slot of the history ended.
WallTime end_of_slot(std::size_t slot, WallTime end) {
  return end - History::kSlot * static_cast<std::int64_t>(History::kSlots - 1 - slot);
}

/// Writes one span of time into the slots of a plot that it touches.
class Resampler {
 public:
  Resampler(WallTime end, Nanoseconds length) : begin_(end - length), slot_(length / History::kSlots) {}

  void add(WallTime from, WallTime to, History::Reach service, History::Leaders leaders,
           std::string_view leader, float lag) {
    // The two clocks are read a moment apart, so the edges of a span are not exact.
    constexpr Nanoseconds kEdge = std::chrono::seconds(2);
    if (to - kEdge < begin_) return;
    const auto last = std::min<std::int64_t>((to - kEdge - begin_) / slot_, History::kSlots - 1);
    for (auto i = std::max<std::int64_t>((from + kEdge - begin_) / slot_, 0); i <= last; ++i) {
      const auto slot = static_cast<std::size_t>(i);
      out.service.at(slot) = std::max(out.service.at(slot), service);
      out.lag_seconds.at(slot) = std::max(out.lag_seconds.at(slot), lag);
      if (leaders < out.leader.at(slot).count) continue;
      out.leader.at(slot) = {.count = leaders};
      if (leaders == History::Leaders::one)
        out.leader.at(slot).name = index_of_name(out.leader_names, leader, History::kSlots);
    }
  }

  History::Target out;

 private:
  WallTime begin_;
  Nanoseconds slot_;
};

template <class Target>
std::string_view name_of_leader(const Target& target, History::Leader leader) {
  return leader.count == History::Leaders::one ? std::string_view(target.leader_names.at(leader.name)) : "";
}

/// The beginning of the first slot with data.
std::optional<WallTime> oldest_sample(const History& history, WallTime end) {
  for (std::size_t i = 0; i < History::kSlots; ++i) {
    const auto has_data = [i](const auto& entry) {
      return entry.second.service.at(i) != History::Reach::unknown;
    };
    if (std::ranges::any_of(history.targets, has_data)) return end_of_slot(i, end) - History::kSlot;
  }
  return std::nullopt;
}

}  // namespace

void add_history(Week& week, const History& history, WallTime end) {
  const auto complete = std::max(end_of_slot(History::kSlots - 2, end), WallTime());
  const auto runs = newest_runs_first(week);
  drop_old_slots(week, runs, slot_at(complete));

  // After the clock was set back, the whole history is added again at its new time.
  if (week.until > complete + Week::kSlot) week.until = {};
  if (const auto oldest = oldest_sample(history, end); oldest && *oldest > week.until) {
    // `until` is before the newest data if the clock was behind at the last update.
    const WallTime last_slot(Week::kSlot * count_back(runs, slot_at(*oldest) + 1, 1));
    week.stopped = last_slot > *oldest ? week.until : std::max(week.until, last_slot);
    week.started = *oldest;
  }

  for (const auto& [id, recent] : history.targets) {
    if (week.targets.size() >= Week::kMaxTargets && !week.targets.contains(id)) continue;
    auto& target = week.targets[id];
    for (std::size_t i = 0; i + 1 < History::kSlots; ++i) {
      const auto middle = end_of_slot(i, end) - History::kSlot / 2;
      Week::State state{.service = recent.service.at(i),
                        .leader = {.count = recent.leader.at(i).count},
                        .lag = level_of_lag(recent.lag_seconds.at(i))};
      if (middle <= week.until || state == Week::State()) continue;
      if (state.leader.count == History::Leaders::one) {
        const auto name = sanitize(name_of_leader(recent, recent.leader.at(i)), Week::kLongestName);
        state.leader.name = index_of_name(target.leader_names, name, Week::kMaxLeaderNames);
      }
      put_state(target.runs, middle, state);
    }
  }
  week.until = complete;
}

History::Target history_of(const TargetId& target, const Week* week, const History* history, WallTime end,
                           Nanoseconds length) {
  Resampler plot(end, length);
  // The history is finer, so the week only supplies the time before it.
  auto fine_from = end;
  const bool is_recent = history != nullptr && history->targets.contains(target);
  if (is_recent)
    fine_from -= std::min<Nanoseconds>(history->end - history->began, History::kSlot * History::kSlots);

  if (week != nullptr && week->targets.contains(target)) {
    const auto& kept = week->targets.at(target);
    for (const auto& [first, slots, state] : kept.runs) {
      const WallTime from(Week::kSlot * first);
      auto to = std::min<WallTime>(from + Week::kSlot * slots, fine_from);
      if (to - week->until <= Week::kSlot) to = std::min(to, week->until);
      for (const auto& [begins, ends] :
           {std::pair(from, std::min(to, week->stopped)), std::pair(std::max(from, week->started), to)}) {
        if (begins < ends)
          plot.add(begins, ends, state.service, state.leader.count, name_of_leader(kept, state.leader),
                   lag_of_level(state.lag));
      }
    }
  }

  if (!is_recent) return std::move(plot.out);
  const auto& recent = history->targets.at(target);
  for (std::size_t i = 0; i < History::kSlots; ++i) {
    const auto to = end_of_slot(i, end);
    plot.add(to - History::kSlot, to, recent.service.at(i), recent.leader.at(i).count,
             name_of_leader(recent, recent.leader.at(i)), recent.lag_seconds.at(i));
  }
  return std::move(plot.out);
}

}  // namespace qw::status
