#include "probes/signals/consumers/retention.hpp"

#include <algorithm>

namespace qw::signals {
namespace {

/// A log keeps as many messages as it kept when it last deleted some. The unread ones fill that room at the
/// pace at which they have come.
std::optional<double> time_until_full(const PartitionState& log, const Place& place, SteadyTime now) {
  const auto age = seconds(now - place.about);
  if (log.room == 0 || place.lag < log.room / 2 || age <= 0) return std::nullopt;
  const auto left = static_cast<double>(log.room) - static_cast<double>(place.lag);
  return std::max(0.0, left * age / static_cast<double>(place.lag));
}

}  // namespace

std::optional<double> time_until_lost(const TopicState& topic, const PartitionState& log, const Place& place,
                                      SteadyTime now) {
  if (place.lag == 0 || !place.dated || !topic.deletes) return std::nullopt;
  std::optional<double> left;
  // A copy that came with its old stamps goes when those are too old.
  const auto since = place.stamped == SteadyTime{} ? place.about : std::min(place.about, place.stamped);
  if (topic.retention) left = std::max(0.0, seconds(*topic.retention - (now - since)));
  if (!topic.limited_in_size) return left;
  const auto full = time_until_full(log, place, now);
  return left && full ? std::min(*left, *full) : full ? full : left;
}

}  // namespace qw::signals
