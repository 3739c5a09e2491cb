#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_names.hpp"

namespace qw::probes {

/// Who follows whom, by what all data nodes said in one look. A replica names its master by an address that
/// may be known to nobody else, and its master may be a replica itself; the history that both have tells
/// more.
class RedisFollowing {
 public:
  /// `said` and `names` must outlive it.
  RedisFollowing(std::span<const RedisSaid> said, const RedisNames& names) : said_(said), names_(names) {}

  /// Whom `replica` holds to be the leader, through all replicas between them. Nothing: it knows it by a name
  /// that is no member's and has no link, so that nobody can tell.
  std::optional<std::string> leader_of(const RedisNodeSaid& replica) const;
  /// Whether no other member stands between the two.
  bool is_direct(const RedisNodeSaid& replica, std::string_view leader) const;
  /// Tells `names` whom the nodes mean by addresses that are no member's.
  void teach(RedisNames& names) const;

 private:
  const RedisNodeSaid* find(std::string_view member) const;
  const RedisNodeSaid* master_with(const std::string& replid) const;
  std::string master_of(const RedisNodeSaid& replica) const;

  std::span<const RedisSaid> said_;
  const RedisNames& names_;
};

}  // namespace qw::probes
