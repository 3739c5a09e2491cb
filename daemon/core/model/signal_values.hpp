#pragma once
#include <array>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "daemon/core/model/machines.hpp"
#include "daemon/core/model/round.hpp"

namespace qw {

enum class SignalId : std::uint8_t {
  leader_elections,
  split_brain,
  replication_lag,
  consumer_lag,
  member_rtt,
  clock_skew
};
inline constexpr std::size_t kSignalCount = 6;

/// The worst value of one signal in one target. It points into the rounds.
struct SignalValue {
  const Series* series = nullptr;  ///< that has the value; null if there is none
  /// Seconds, except for split brain (0 or 1) and elections (the total of all counters). An offset has a
  /// sign.
  double value = 0;
  double error = 0;               ///< of a clock offset
  const Round* lender = nullptr;  ///< another target, if it measures the clocks of this one's hosts

  explicit operator bool() const { return series != nullptr; }
};

struct SignalValues : std::array<SignalValue, kSignalCount> {
  SignalValue& of(SignalId signal) { return at(std::to_underlying(signal)); }
  const SignalValue& of(SignalId signal) const { return at(std::to_underlying(signal)); }
};

/// One entry for each round.
std::vector<SignalValues> signal_values(std::span<const RoundPtr> rounds, const Machines& machines);

}  // namespace qw
