#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/model/facts.hpp"
#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_history.hpp"
#include "probes/systems/redis/redis_names.hpp"
#include "probes/systems/redis/redis_sentinels.hpp"
#include "probes/systems/redis/redis_shards.hpp"

namespace qw::probes {

/// The data nodes and Sentinels of one target as far as they have told us: from what each says to facts, with
/// what is kept between looks. The part of the Redis probe that needs no network.
class RedisGroup {
 public:
  struct Options {
    std::vector<std::string> members;  ///< data nodes, then Sentinels
    std::string sentinel_master;       ///< empty: not configured
    bool has_sentinels = false;
    bool finds_members = false;  ///< nobody wrote them down
    std::string clock_profile;
  };
  explicit RedisGroup(Options options);

  /// The member was reached at this address; empty: not yet.
  void reached(std::string_view member, std::string_view peer) { names_.learn(member, peer, {}); }
  /// `by_shard`: the caller knows which shard each node is in, so that several masters may lead.
  Facts read(std::vector<RedisSaid> said, bool by_shard = false);

  bool has(std::string_view member) const { return names_.is_member(member); }
  /// The member that stands for the server which answers for `member`.
  std::string server_of(std::string_view member) const { return names_.server_of(member); }
  /// What a Sentinel that does not know `sentinel_master` calls the master now; nothing: it watches none.
  std::optional<std::string> find_renamed(const RedisSentinelSaid& said) const;

  /// What is known of the past of members that stay.
  void inherit(RedisGroup& before);

 private:
  void learn(std::vector<RedisSaid>& said);
  Traits traits() const;

  Options options_;
  RedisNames names_;
  RedisHistory history_;
  RedisShards shards_;
  RedisSentinels sentinels_;
};

}  // namespace qw::probes
