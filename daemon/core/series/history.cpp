#include "daemon/core/series/history.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace qw::store {
namespace {

/// For each target, in addition to twice its largest round.
constexpr std::size_t kSpareLines = 2000;

}  // namespace

void History::append(const Round& round) {
  auto& target = targets_[round.target];
  if (target.staged.get() != &round) begin(target, round);
  commit(target, round);
}

bool History::stage(const RoundPtr& round, std::size_t series) {
  auto& target = targets_[round->target];
  if (target.staged != round) {
    begin(target, *round);
    target.staged = round;
  }
  return advance(target, *round, series);
}

void History::begin(Target& target, const Round& round) {
  if (const auto abandoned = target.staged) commit(target, *abandoned);
  ++target.rounds;
  target.now = round.finished;
  target.added = target.present = target.checked = 0;
  target.order.resize(round.samples.size());
  if (target.lines.empty()) target.lines.reserve(round.samples.size());
}

/// The values get the number of a round that has no time yet, and readers look only at rounds with a time.
bool History::advance(Target& target, const Round& round, std::size_t series) {
  const auto number = target.times.next();
  const auto usual = target.times.at_or_after(target.now - retention_);
  for (; target.added < round.samples.size(); ++target.added) {
    if (series-- == 0) return false;
    const auto& sample = round.samples[target.added];
    Line* line = find_or_make(target, sample.series, target.added);
    if (std::exchange(line->round, target.rounds) != target.rounds) ++target.present;
    if (line->track.push(number, sample.value)) line->named->changes = ++changes_;
    line->track.drop_before(first_of(*line, target, usual));
  }
  while (target.present < target.all.size() && target.checked < target.all.size()) {
    if (series-- == 0) return false;
    Line& line = *target.all[target.checked];
    if (line.round == target.rounds || !end_vanished(line, target, usual)) {
      ++target.checked;
      continue;
    }
    target.all[target.checked] = target.all.back();
    target.all.pop_back();
    unlist(line);
    target.lines.erase(target.lines.find(line.track.series().get()));
  }
  return true;
}

void History::commit(Target& target, const Round& round) {
  advance(target, round, std::numeric_limits<std::size_t>::max());
  target.times.push(round.finished);
  drop_times(target);
  limit_vanished(target);
  target.staged = nullptr;
}

/// While members keep changing, the series that ended first are dropped before their retention has passed.
void History::limit_vanished(Target& target) const {
  target.most_present = std::max(target.most_present, target.present);
  const auto most = (series_ > max_series_ ? target.present : 2 * target.most_present) + kSpareLines;
  if (target.all.size() <= most) return;
  const auto first_excess = target.all.begin() + static_cast<std::ptrdiff_t>(most);
  std::ranges::nth_element(target.all, first_excess, std::greater(), &Line::round);
  target.dropped_until = (*first_excess)->round;
}

RoundTimes::Number History::drop_times(Target& target) const {
  target.times.drop_before(target.now - std::max(retention_, longest_));
  return target.times.at_or_after(target.now - retention_);
}

RoundTimes::Number History::first_of(const Line& line, const Target& target, RoundTimes::Number usual) const {
  if (line.longer <= retention_) return usual;
  return target.times.at_or_after(target.now - line.longer);
}

History::Line* History::find_or_make(Target& target, const SeriesPtr& series, std::size_t position) {
  if (auto* const line = target.order[position]; line && line->track.series() == series) return line;
  const auto [found, is_new] = target.lines.try_emplace(series.get(), series, target.times);
  auto* const line = target.order[position] = &found->second;
  if (!is_new) return line;
  const auto name = metric_name(*series);
  if (const auto longer = longer_.find(name); longer != longer_.end()) line->longer = longer->second;
  auto& named = by_name_[name];
  line->named = &named;
  line->name_index = named.lines.size();
  named.lines.push_back(line);
  named.index.add(*line);
  ++series_;
  named.version = ++version_;
  target.all.push_back(line);
  return line;
}

bool History::end_vanished(Line& line, const Target& target, RoundTimes::Number usual) const {
  if (line.round <= target.dropped_until) return true;
  if (!is_stale_marker(line.track.last_value())) line.track.push(target.times.next(), stale_marker());
  const auto first = first_of(line, target, usual);
  line.track.drop_before(first);
  return line.track.ends_before(first);
}

void History::set_retention(Nanoseconds retention) {
  retention_ = retention;
  for (auto& [id, target] : targets_) {
    if (target.times.next() == target.times.first()) continue;
    const auto usual = drop_times(target);
    for (auto& [key, line] : target.lines) line.track.drop_before(first_of(line, target, usual));
  }
}

void History::keep_longer(std::map<std::string, Nanoseconds> names) {
  longer_ = std::move(names);
  longest_ = {};
  for (const auto& [name, longer] : longer_) longest_ = std::max(longest_, longer);
  for (auto& [name, named] : by_name_) {
    const auto longer = longer_.find(name);
    for (Line* line : named.lines) line->longer = longer == longer_.end() ? Nanoseconds{} : longer->second;
  }
}

std::uint64_t History::version_of(const std::string& name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? 0 : found->second.version;
}

std::uint64_t History::changes_of(const std::string& name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? 0 : found->second.changes;
}

void History::mark() {
  for (auto& [id, target] : targets_) target.times.mark();
}

void History::forget(const TargetId& target) {
  const auto found = targets_.find(target);
  if (found == targets_.end()) return;
  for (const auto& [key, line] : found->second.lines) unlist(line);
  targets_.erase(found);
}

void History::unlist(const Line& line) {
  const auto found = by_name_.find(metric_name(*line.track.series()));
  auto& [lines, version, changes, index] = found->second;
  index.remove(line);
  lines[line.name_index] = lines.back();
  lines[line.name_index]->name_index = line.name_index;
  lines.pop_back();
  version = ++version_;
  if (lines.empty()) by_name_.erase(found);
  --series_;
}

template <class Visit>
void History::for_each(const Selector& selector, Visit visit) const {
  const auto look = [&](std::string_view name, const auto& lines) {
    if (!selector.matches_name(name)) return;
    comparisons_ += lines.size();
    for (const Line* line : lines) {
      if (selector.matches_labels(*line->track.series())) visit(line->track);
    }
  };
  if (selector.fixed_name().empty()) {
    for (const auto& [name, named] : by_name_) look(name, named.lines);
  } else if (const auto found = by_name_.find(selector.fixed_name()); found != by_name_.end()) {
    auto candidates = found->second.index.candidates(selector.equalities(), found->second.lines);
    if (!candidates) return look(found->first, found->second.lines);
    // Ties, as in topk, must not depend on addresses.
    std::ranges::sort(*candidates, {}, &Line::name_index);
    look(found->first, *candidates);
  }
}

std::vector<SeriesView> History::select(const Selector& selector, SteadyTime from, SteadyTime to) const {
  std::vector<SeriesView> out;
  for_each(selector, [&](const Track& track) {
    auto points = track.between(from, to);
    if (!points.empty()) out.push_back({.series = track.series(), .points = std::move(points)});
  });
  return out;
}

std::vector<const Track*> History::find(const Selector& selector) const {
  std::vector<const Track*> out;
  for_each(selector, [&](const Track& track) { out.push_back(&track); });
  return out;
}

std::size_t History::bytes() const {
  std::size_t bytes = 0;
  for (const auto& [id, target] : targets_) {
    bytes += (target.times.next() - target.times.first()) * sizeof(SteadyTime);
    for (const auto& [key, line] : target.lines) bytes += line.track.bytes();
  }
  return bytes;
}

}  // namespace qw::store
