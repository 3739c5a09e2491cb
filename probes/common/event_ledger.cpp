#include "probes/common/event_ledger.hpp"

#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

namespace qw::probes {

void EventLedger::add(const std::optional<wire::Event>& event, EventPlace place, SteadyTime now) {
  now_ = now;
  ++counts_.read;
  if (!event) {
    count(counts_.unreadable, place);
  } else if (!is_duplicate(*event, place) && event->sequence) {
    follow(event->stream, *event->sequence, place);
  }
}

bool EventLedger::is_duplicate(const wire::Event& event, EventPlace place) {
  const auto first = recall(contents_, event.id);
  // The second event of an id may come twice too, and so has a key of its own.
  const auto key = first ? std::rotl(event.id, 1) ^ event.content : event.id;
  if (first && (first == event.content || recall(contents_, key))) {
    count(counts_.duplicated, place);
    return true;
  }
  if (first) count(counts_.collisions, place);
  remember(contents_, key, event.content);
  return false;
}

void EventLedger::follow(std::uint64_t stream, std::uint64_t sequence, EventPlace place) {
  const auto highest = recall(highest_, stream).value_or(sequence);
  fill_gap(stream, sequence);
  if (sequence < highest) {
    count(counts_.out_of_order, place);
    return;
  }
  if (sequence - highest > 1) open_gap(stream, sequence - 1, {highest + 1, place, now_});
  remember(highest_, stream, sequence);
}

void EventLedger::open_gap(std::uint64_t stream, std::uint64_t last, const Gap& gap) {
  if (gaps_.size() < kMostGaps) {
    gaps_.emplace(std::pair(stream, last), gap);
  } else {
    counts_.overflowed = now_;
  }
}

void EventLedger::fill_gap(std::uint64_t stream, std::uint64_t sequence) {
  const auto found = gaps_.lower_bound({stream, sequence});
  if (found == gaps_.end() || found->first.first != stream || found->second.first > sequence) return;
  const auto gap = found->second;
  const auto last = found->first.second;
  gaps_.erase(found);
  if (gap.first < sequence) open_gap(stream, sequence - 1, gap);
  if (sequence < last) open_gap(stream, last, {sequence + 1, gap.before, gap.since});
}

void EventLedger::close_gaps(Nanoseconds patience, SteadyTime now) {
  now_ = now;
  std::uint64_t missing = 0;
  std::optional<EventPlace> first;
  std::erase_if(gaps_, [&](const auto& entry) {
    const auto& [key, gap] = entry;
    if (now - gap.since < patience) return false;
    missing += key.second - gap.first + 1;
    first = std::min(gap.before, first.value_or(gap.before));
    return true;
  });
  if (first) count(counts_.missing, *first, missing);
}

void EventLedger::forget_sequences() {
  highest_ = {};
  gaps_.clear();
}

std::optional<std::uint64_t> EventLedger::recall(const Table& table, std::uint64_t key) const {
  for (const auto* half : {&table.newer, &table.older}) {
    const auto found = half->find(key);
    if (found != half->end() && now_ - found->second.at <= window_) return found->second.value;
  }
  return std::nullopt;
}

void EventLedger::remember(Table& table, std::uint64_t key, std::uint64_t value) {
  const bool due = now_ - table.turned >= window_;
  if (due || table.newer.size() == kRemembered) {
    if (!due && !table.older.empty()) counts_.overflowed = now_;
    table.older = std::exchange(table.newer, {});
    table.turned = now_;
  }
  table.newer[key] = {value, now_};
}

void EventLedger::count(EventCounts::Count& what, EventPlace place, std::uint64_t events) const {
  if (what.total == 0 || now_ - what.last > window_) what.first = place;
  what.total += events;
  what.last = now_;
}

}  // namespace qw::probes
