#include "probes/systems/kafka/kafka_share_places.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

/// An entry expires after this many rounds without an update.
constexpr std::uint64_t kForgetRounds = 1000;

}  // namespace

std::optional<std::uint64_t> KafkaSharePlaces::settle(const std::string& key, const Offsets& offsets,
                                                      std::uint64_t round) {
  forget_old(round);
  const auto [found, is_new] = places_.try_emplace(key);
  auto& [last, position, updated] = found->second;
  const auto by_lag = std::max(offsets.start, offsets.end - std::min(offsets.waiting, offsets.end));
  if (is_new || offsets.start < last.start) {
    position = by_lag;
  } else if (offsets.start > last.start || offsets.waiting < last.waiting) {
    position = std::max(position, by_lag);
  } else if (offsets.waiting == 0) {
    // The current end may include a message that arrived after the lag was computed.
    position = std::max(position, last.end);
  } else if (position >= offsets.end && offsets.end == last.end) {
    // Such a message was taken for consumed. Moving back would look like a reset of the offsets.
    places_.erase(found);
    return std::nullopt;
  }
  position = std::min(position, offsets.end);
  last = offsets;
  updated = round;
  return position;
}

std::optional<std::uint64_t> KafkaSharePlaces::recall(const std::string& key, std::uint64_t round) {
  const auto found = places_.find(key);
  if (found == places_.end()) return std::nullopt;
  found->second.round = round;
  return found->second.position;
}

void KafkaSharePlaces::forget_old(std::uint64_t round) {
  if (round - swept_ < kForgetRounds) return;
  swept_ = round;
  std::erase_if(places_, [round](const auto& entry) { return round - entry.second.round >= kForgetRounds; });
}

}  // namespace qw::probes
