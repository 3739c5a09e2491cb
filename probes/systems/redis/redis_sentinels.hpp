#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_names.hpp"

namespace qw::probes {

/// What the Sentinels of a target come to together. What one says alone is not always so:
///
/// One that has lost its configuration goes on to answer everybody's PING, so the others count on its vote
/// (CKQUORUM), which it cannot give.
///
/// One that starts with a fresh configuration tells config epoch 0, and counts itself alone, until it hears
/// the others' greetings.
class RedisSentinels {
 public:
  /// Mends what the Sentinels in `said` say.
  void amend(std::span<RedisSaid> said, const RedisNames& names);

  /// The shortest time after which one of them takes the master for dead; nothing: none has told.
  std::optional<Nanoseconds> down_after() const;
  /// Some watch several masters, whose fail-overs all take their epochs from one counter.
  bool share_epochs() const { return share_epochs_; }
  /// What another one knows of the members for which `stays` holds.
  void inherit(const RedisSentinels& before, const std::function<bool(const std::string&)>& stays);

 private:
  struct Sentinel {
    std::string master;
    std::optional<std::uint64_t> epoch;
    std::optional<Nanoseconds> down_after;
  };
  void learn(const RedisSentinelSaid& said);
  bool knows_epoch(const RedisSentinelSaid& said) const;

  std::map<std::string, Sentinel> sentinels_;  ///< by member, as each last said
  bool share_epochs_ = false;
};

}  // namespace qw::probes
