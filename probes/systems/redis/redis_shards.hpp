#pragma once
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/redis/redis_answers.hpp"

namespace qw::probes {

/// Whether the nodes of a target are more than one shard of a Redis Cluster. Each shard has a master of its
/// own, and nothing in INFO names the shard. But all nodes of one share their history, also after a
/// fail-over, and those of two never do.
class RedisShards {
 public:
  /// Of one look; who was silent stays as it was.
  void learn(std::span<const RedisSaid> said);
  bool any() const { return !nodes_.empty(); }
  /// Also where several masters do not tell their history.
  bool several() const;
  /// What another one knows of the members for which `stays` holds.
  void inherit(const RedisShards& before, const std::function<bool(const std::string&)>& stays);

 private:
  using Histories = std::vector<std::string>;  ///< replids, the last one last
  std::map<std::string, Histories> nodes_;     ///< by member
  unsigned hidden_masters_ = 0;                ///< of the last look, whose INFO is refused
};

}  // namespace qw::probes
