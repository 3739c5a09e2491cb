#pragma once
#include <cstddef>
#include <cstdint>
#include <span>

#include "daemon/core/model/facts.hpp"

namespace qw::probes {

/// Decides whether one address is probed at the quiet or the raised rate. Pure.
class AdaptiveRate {
 public:
  /// The trains of one poll and method to the address.
  void observe(std::span<const PacketTrain* const> trains);
  bool is_raised() const { return raised_rounds_ > 0; }
  /// Starts a probe round, and returns the packets that the address may receive in it. Of the target's
  /// `addresses`, `raised` share the budget for the raised rate.
  std::uint32_t begin_round(std::size_t addresses, std::size_t raised);

 private:
  /// The first round establishes the usual delay, and is all that `quorumwatch once` sees.
  std::uint64_t raised_rounds_ = 1;
};

}  // namespace qw::probes
