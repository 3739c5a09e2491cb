#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/redis/redis_answers.hpp"

namespace qw::probes {

/// Detects whether the nodes of a target belong to several shards of a Redis Cluster. INFO does not name the
/// shard, but only nodes of the same shard share a replication history, even after a failover.
class RedisShards {
 public:
  RedisShards(const std::vector<std::string>& members, const ProbeMemory& memory);

  /// Takes the responses of one poll. Unreachable members keep their state.
  void learn(std::span<const RedisResponse> responses);
  bool any() const;
  /// Also true if several masters do not report their history.
  bool several() const;

 private:
  using Histories = std::vector<std::string>;  ///< replication IDs, oldest first
  struct Node {
    std::optional<Histories> histories;  ///< unset unless the member is known to be in a Redis Cluster
  };
  ProbeMemory::ByMember<Node> nodes_;
  unsigned hidden_masters_ = 0;  ///< masters that refused INFO in the last poll
};

}  // namespace qw::probes
