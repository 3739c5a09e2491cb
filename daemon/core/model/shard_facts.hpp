#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "daemon/core/model/request_times.hpp"

/// Facts about systems with too many shards to give each a scope (Elasticsearch).
namespace qw {

/// One replica of a shard beside its primary. Both positions count the shard's operations.
struct ShardReplica {
  std::uint64_t position = 0;
  std::uint64_t primary_position = 0;
  std::string shard = {};
};

/// The replica shards that one member holds. A probe may repeat this fact, with the same `asked`, until it
/// polls again.
struct ShardReplicas {
  std::string member;
  RequestTimes asked;
  /// Replicas that have reached their primary's position are omitted.
  std::vector<ShardReplica> behind = {};
};

}  // namespace qw
