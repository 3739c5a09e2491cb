#include "probes/common/events/event_ledger.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace qw::probes {

void EventLedger::add(const std::optional<wire::Event>& event, EventPlace place, SteadyTime now) {
  now_ = now;
  ++counts_.read;
  if (!event) {
    count(counts_.unreadable, place);
    return;
  }
  const auto novelty = recognise(*event, place);
  if (event->sequence) follow(event->stream, *event->sequence, place, novelty);
}

EventLedger::Novelty EventLedger::recognise(const wire::Event& event, EventPlace place) {
  const auto first = recall(contents_, event.id);
  // The second event of an id may come twice too, and so has a key of its own.
  const auto key = first ? std::rotl(event.id, 1) ^ event.content : event.id;
  if (first && (first == event.content || recall(contents_, key))) {
    count(counts_.duplicated, place);
    return Novelty::duplicate;
  }
  if (first) count(counts_.collisions, place);
  remember(contents_, key, event.content);
  return first ? Novelty::collision : Novelty::fresh;
}

void EventLedger::follow(std::uint64_t stream, std::uint64_t sequence, EventPlace place, Novelty novelty) {
  const auto highest = recall(highest_, stream).value_or(sequence);
  const bool was_awaited = fill_gap(stream, sequence);
  const bool is_old = sequence < highest;
  if (continues_old_run(stream, sequence, novelty, is_old && !was_awaited)) return;
  if (!is_old) {
    if (sequence - highest > 1) open_gap(stream, sequence - 1, {highest + 1, place, now_});
    remember(highest_, stream, sequence);
  } else if (novelty == Novelty::fresh) {
    if (was_awaited || old_runs_.size() == kMaxOldRuns) {
      count(counts_.out_of_order, place);
    } else {
      old_runs_.emplace(stream, OldRun{.first = sequence, .last = sequence, .place = place, .since = now_});
    }
  }
}

bool EventLedger::continues_old_run(std::uint64_t stream, std::uint64_t sequence, Novelty novelty,
                                    bool fits) {
  const auto found = old_runs_.find(stream);
  if (found == old_runs_.end()) return false;
  auto& run = found->second;
  const bool is_next = sequence == run.last + 1;
  if (is_next && fits && novelty == Novelty::fresh) {
    run.last = sequence;
    return true;
  }
  const bool redelivered = is_next && novelty != Novelty::fresh;
  count(redelivered ? counts_.duplicated : counts_.out_of_order, run.place, run.last - run.first + 1);
  old_runs_.erase(found);
  return false;
}

void EventLedger::open_gap(std::uint64_t stream, std::uint64_t last, const Gap& gap) {
  if (gaps_.size() < kMaxGaps) {
    gaps_.emplace(std::pair(stream, last), gap);
  } else {
    counts_.overflowed = now_;
  }
}

bool EventLedger::fill_gap(std::uint64_t stream, std::uint64_t sequence) {
  const auto found = gaps_.lower_bound({stream, sequence});
  if (found == gaps_.end() || found->first.first != stream || found->second.first > sequence) return false;
  const auto gap = found->second;
  const auto last = found->first.second;
  gaps_.erase(found);
  if (gap.first < sequence) open_gap(stream, sequence - 1, gap);
  if (sequence < last) open_gap(stream, last, {sequence + 1, gap.before, gap.since});
  return true;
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
  std::erase_if(old_runs_, [&](const auto& entry) {
    const auto& run = entry.second;
    if (now - run.since < patience) return false;
    count(counts_.out_of_order, run.place, run.last - run.first + 1);
    return true;
  });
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
