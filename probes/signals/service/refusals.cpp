#include "probes/signals/service/refusals.hpp"

#include <algorithm>

namespace qw::signals {
namespace {

/// Clients back off, and some servers update their statistics only every few seconds.
constexpr Nanoseconds kLongestRefusalPause = std::chrono::seconds(30);
/// A burst of load causes a few refusals, which clients retry.
constexpr Nanoseconds kShortestRefusals = std::chrono::seconds(10);
constexpr unsigned kFewestRises = 3;
constexpr Nanoseconds kCounterKept = std::chrono::minutes(5);
/// Member names also come from servers.
constexpr std::size_t kMaxRefusalCounters = 4096;

}  // namespace

void Refusals::Series::add(SteadyTime at) {
  if (rises++ == 0) first = at;
  last = at;
}

bool Refusals::Series::is_sustained() const {
  return rises >= kFewestRises && last - first >= kShortestRefusals;
}

void Refusals::update(Counter& counter, const WriteCounts& counts) {
  const auto before = std::exchange(counter.last, counts);
  const auto now = counts.asked.received;
  // With a long probe interval, rises in consecutive rounds are a series however far apart they are.
  const bool has_risen = counts.refused > before.refused;
  const bool has_paused = (has_risen ? before.asked.received : now) - counter.all.last > kLongestRefusalPause;
  if (has_paused || counts.refused < before.refused) counter.all = counter.since_completion = {};

  const bool may_have_completed = counts.limited || !counts.completed || counts.completed != before.completed;
  if (may_have_completed) counter.since_completion = {};
  if (!has_risen) return;
  counter.all.add(now);
  if (!may_have_completed) counter.since_completion.add(now);
}

std::vector<ServiceResult> Refusals::observe(const Facts& facts) {
  std::vector<ServiceResult> refused;
  SteadyTime now;
  for (const auto& counts : facts.write_counts) {
    now = std::max(now, counts.asked.received);
    const std::pair key(counts.member, counts.what);
    if (counters_.size() >= kMaxRefusalCounters && !counters_.contains(key)) continue;
    auto& counter = counters_.try_emplace(key, Counter{.last = counts}).first->second;
    update(counter, counts);
    if (!counter.all.is_sustained()) continue;
    const bool is_total = counter.since_completion.is_sustained();
    const auto& series = is_total ? counter.since_completion : counter.all;
    refused.push_back({.member = counts.member,
                       .asked = {.sent = series.first, .received = series.last},
                       .operation = Operation::write,
                       .outcome = ServiceOutcome::refused,
                       .reported = true,
                       .essential = counts.essential,
                       .reason = is_total ? counts.what + ", and none completes" : counts.what,
                       .limited = !is_total,
                       .ended_by = counts.completed ? counts.what : ""});
  }
  std::erase_if(counters_,
                [now](const auto& entry) { return now - entry.second.last.asked.received > kCounterKept; });
  return refused;
}

}  // namespace qw::signals
