#pragma once
#include <cstdint>
#include <string_view>

#include "daemon/core/model/facts.hpp"

/// The kinds of packet train that are judged separately. A suffix of PacketTrain::path marks them.
namespace qw {

/// One ICMP echo per probe round, which is repeated only until a reply arrives.
inline constexpr std::string_view kSingleEchoSuffix = "#single";
/// The first packets from a source port that has not been used before.
inline constexpr std::string_view kNewFlowSuffix = "#new";
inline constexpr std::uint32_t kNewFlowPackets = 2;

inline bool is_single_echo(const PacketTrain& train) {
  return train.path.ends_with(kSingleEchoSuffix);
}
inline bool is_new_flow(const PacketTrain& train) {
  return train.path.ends_with(kNewFlowSuffix);
}

}  // namespace qw
