#include "daemon/alerting/health/recurrence.hpp"

#include <algorithm>

namespace qw::health {
namespace {

constexpr double kRecurrenceWindow = 900;
constexpr double kShortestOccurrence = 15;
/// Two reboots are an upgrade and its rollback.
constexpr std::ptrdiff_t kOccurrencesOfFault = 3;
constexpr std::size_t kMaxOccurrences = 32;

}  // namespace

void Recurrence::pass_time(double elapsed, bool is_failing, bool is_calm) {
  for (auto& occurrence : occurrences_) occurrence.age += elapsed;
  if (is_failing && !occurrences_.empty()) occurrences_.back().length += elapsed;
  // An occurrence that begins at the end of the window still needs its time to count.
  const auto is_recent = [](const Occurrence& any) {
    return any.age <= kRecurrenceWindow + kShortestOccurrence;
  };
  const auto last = occurrences_.end() - (is_calm || occurrences_.empty() ? 0 : 1);
  occurrences_.erase(occurrences_.begin(), std::find_if(occurrences_.begin(), last, is_recent));

  for (auto& [alert, age] : ended_) age += elapsed;
  std::erase_if(ended_, [](const auto& entry) { return entry.second > kRecurrenceWindow; });
}

void Recurrence::note_failure(const Failure& failure) {
  // Short failures that are close together are one occurrence, until they have added up to its length.
  const auto continues = [&failure](const Occurrence& latest) {
    return failure.gap < kShortestRecovery ||
           (!latest.is_long && latest.down == failure.down && failure.gap <= kMaxCalm);
  };
  if (occurrences_.empty() || !continues(occurrences_.back())) {
    if (occurrences_.size() == kMaxOccurrences) occurrences_.erase(occurrences_.begin());
    occurrences_.emplace_back();
  } else if (failure.gap < kShortestRecovery) {
    occurrences_.back().length += failure.gap;
  }
  auto& latest = occurrences_.back();
  if (latest.down == 0) latest.down = failure.down;
  // Rounds do not finish exactly one interval apart.
  if (failure.counts && std::max(latest.length, failure.age) > kShortestOccurrence - 1) latest.is_long = true;
}

void Recurrence::note_end_of(std::string_view alert) {
  ended_[alert] = 0;
}

bool Recurrence::is_repeated() const {
  return !occurrences_.empty() &&
         std::ranges::count(occurrences_, occurrences_.back().down, &Occurrence::down) >= kOccurrencesOfFault;
}

bool Recurrence::is_confirmed() const {
  if (occurrences_.empty() || !occurrences_.back().is_long) return false;
  const auto is_alike = [this](const Occurrence& any) {
    return any.is_long && any.down == occurrences_.back().down;
  };
  return std::ranges::count_if(occurrences_, is_alike) >= kOccurrencesOfFault;
}

std::optional<double> Recurrence::time_since_end_of(std::string_view alert) const {
  const auto found = ended_.find(alert);
  return found == ended_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace qw::health
