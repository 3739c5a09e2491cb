#pragma once
#include <optional>
#include <span>
#include <string>

#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_names.hpp"

namespace qw::probes {

/// Derives each replica's leader from the responses of one poll. A replica may name its master by an unknown
/// address, and that master may itself be a replica, so the shared replication ID is more reliable.
class RedisFollowing {
 public:
  /// `responses` and `names` must outlive this object.
  RedisFollowing(std::span<const RedisResponse> responses, const RedisNames& names)
      : responses_(responses), names_(names) {}

  /// The leader of `replica`, through any intermediate replicas. Returns nullopt if the link is down and the
  /// master's host name belongs to no member.
  std::optional<std::string> leader_of(const RedisNodeState& replica) const;
  /// Whether `replica` replicates from `leader` without another member in between.
  bool is_direct(const RedisNodeState& replica, std::string_view leader) const;
  /// Records in `names` which members the nodes mean by addresses that are not configured.
  void record_aliases(RedisNames& names) const;

 private:
  const RedisNodeState* find(std::string_view member) const;
  const RedisNodeState* master_with(const std::string& replid) const;
  std::string master_of(const RedisNodeState& replica) const;

  std::span<const RedisResponse> responses_;
  const RedisNames& names_;
};

}  // namespace qw::probes
