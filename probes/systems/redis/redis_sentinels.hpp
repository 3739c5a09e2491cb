#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_names.hpp"

namespace qw::probes {

/// Combines the reports of a target's Sentinels, because a single report can mislead:
///
/// A Sentinel that has lost its configuration still answers PING, so CKQUORUM on the others counts a vote
/// that it cannot give.
///
/// A Sentinel with a fresh configuration reports config epoch 0 and no other Sentinels, until it receives
/// their hello messages.
class RedisSentinels {
 public:
  RedisSentinels(const std::vector<std::string>& members, const ProbeMemory& memory);

  /// Corrects the Sentinels' reports in `responses`.
  void amend(std::span<RedisResponse> responses, const RedisNames& names);

  /// The lowest down-after-milliseconds that a Sentinel has reported.
  std::optional<Nanoseconds> down_after() const;
  /// Whether a Sentinel monitors several masters, whose failovers share one epoch counter.
  bool share_epochs() const { return epochs_->shared; }

 private:
  struct Sentinel {
    std::string master;
    std::optional<std::uint64_t> epoch;
    std::optional<Nanoseconds> down_after;
  };
  struct Epochs {
    bool shared = false;
  };
  void learn(const RedisSentinelState& state);
  bool knows_epoch(const RedisSentinelState& state) const;

  ProbeMemory::ByMember<Sentinel> sentinels_;  ///< the last report of each; empty for data nodes
  std::shared_ptr<Epochs> epochs_;
};

}  // namespace qw::probes
