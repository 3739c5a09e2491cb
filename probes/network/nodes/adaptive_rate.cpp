#include "probes/network/nodes/adaptive_rate.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

/// Packets in a probe round, for all addresses together.
constexpr std::size_t kQuietBudget = 120, kRaisedBudget = 1000;
/// For each address. With fewer, a loss of 1% often goes unnoticed for five minutes.
constexpr std::size_t kMinQuietPackets = 8, kMaxQuietPackets = 20;
constexpr std::uint64_t kRoundsPerLostPacket = 4;
/// The loss ratio covers a minute. It would exaggerate a short loss if few packets followed it.
constexpr std::uint64_t kMaxRaisedRounds = 12;

}  // namespace

void AdaptiveRate::observe(std::span<const PacketTrain* const> trains) {
  // More packets reveal nothing about a peer that is down.
  if (std::ranges::none_of(trains, &PacketTrain::received)) return;
  for (const auto* train : trains) {
    // The reflector's count excludes replies that are only late, so an overloaded peer gets no more work.
    const auto lost = train->lost_forward ? *train->lost_forward + train->lost_backward.value_or(0)
                                          : train->sent - train->received;
    raised_rounds_ = std::min(kMaxRaisedRounds, raised_rounds_ + lost * kRoundsPerLostPacket);
  }
}

std::uint32_t AdaptiveRate::begin_round(std::size_t addresses, std::size_t raised) {
  auto packets = std::clamp(kQuietBudget / addresses, kMinQuietPackets, kMaxQuietPackets);
  if (is_raised()) {
    --raised_rounds_;
    packets = std::max(packets, kRaisedBudget / raised);
  }
  return static_cast<std::uint32_t>(packets);
}

}  // namespace qw::probes
