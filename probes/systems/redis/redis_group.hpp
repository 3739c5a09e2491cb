#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_history.hpp"
#include "probes/systems/redis/redis_names.hpp"
#include "probes/systems/redis/redis_sentinels.hpp"
#include "probes/systems/redis/redis_shards.hpp"

namespace qw::probes {

/// Turns the responses of a target's data nodes and Sentinels into facts, and keeps state between polls. This
/// part of the Redis probe needs no network.
class RedisGroup {
 public:
  struct Options {
    std::vector<std::string> members;  ///< data nodes, then Sentinels
    std::string sentinel_master;       ///< empty: not configured
    bool has_sentinels = false;
    bool finds_members = false;  ///< they come from service discovery
    std::string clock_profile;
  };
  explicit RedisGroup(Options options, const ProbeMemory& memory = {});

  /// The member was reached at this address; empty: not yet.
  void reached(std::string_view member, std::string_view peer) { names_.learn(member, peer, {}); }
  /// `by_shard`: the caller knows which shard each node is in, so that several masters may lead.
  Facts read(std::vector<RedisResponse> responses, bool by_shard = false);

  bool has(std::string_view member) const { return names_.is_member(member); }
  /// The member that represents the server behind `member`.
  std::string server_of(std::string_view member) const { return names_.server_of(member); }
  /// The name under which this Sentinel monitors a member as master, if it does.
  std::optional<std::string> find_renamed(const RedisSentinelState& sentinel) const;

 private:
  void learn(std::vector<RedisResponse>& responses);
  Traits traits() const;

  Options options_;
  RedisNames names_;
  std::shared_ptr<RedisHistory> history_;
  RedisShards shards_;
  RedisSentinels sentinels_;
};

}  // namespace qw::probes
