#include "probes/systems/kafka/kafka_share_places.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

/// A place that nobody has told for so long is forgotten.
constexpr std::uint64_t kForgetRounds = 1000;

}  // namespace

std::uint64_t KafkaSharePlaces::settle(std::string_view key, const Told& told, std::uint64_t round) {
  auto& place = places_[std::string(key)];
  const bool goes_on = place.round != 0 && told.start >= place.start;
  const std::uint64_t now = told.end - std::min(told.waiting, told.end);
  place.committed = std::min(goes_on ? std::max(now, place.committed) : now, told.end);
  place.start = told.start;
  place.round = round;
  const std::uint64_t committed = place.committed;
  if (round - swept_ >= kForgetRounds) {
    swept_ = round;
    std::erase_if(places_,
                  [round](const auto& entry) { return round - entry.second.round >= kForgetRounds; });
  }
  return committed;
}

}  // namespace qw::probes
