#include "probes/systems/kafka/kafka_share_places.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

/// An entry expires after this many rounds without an update.
constexpr std::uint64_t kForgetRounds = 1000;

}  // namespace

std::uint64_t KafkaSharePlaces::settle(std::string_view key, const Offsets& offsets, std::uint64_t round) {
  auto& place = places_[std::string(key)];
  const bool continues = place.round != 0 && offsets.start >= place.start;
  const std::uint64_t now = offsets.end - std::min(offsets.waiting, offsets.end);
  place.committed = std::min(continues ? std::max(now, place.committed) : now, offsets.end);
  place.start = offsets.start;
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
