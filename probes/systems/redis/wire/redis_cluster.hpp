#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"

/// Replies about a Redis Cluster. CLUSTER NODES is the only one that has the epochs, identifies the
/// responding node, and is the same in every version.
namespace qw::wire {

inline constexpr std::uint16_t kRedisSlots = 16'384;

/// The slot that a key belongs to (redis.io, "Redis cluster specification").
std::uint16_t slot_of(std::string_view key);

/// CLUSTER INFO, without what changes all the time.
struct RedisClusterInfo {
  bool serves = false;         ///< false: the node refuses commands with CLUSTERDOWN
  std::uint64_t slots_ok = 0;  ///< slots whose master the node can reach
  std::uint64_t known_nodes = 0, masters = 0, current_epoch = 0, my_epoch = 0;
  bool operator==(const RedisClusterInfo&) const = default;
};
Result<RedisClusterInfo> parse_cluster_info(std::string_view text);

struct SlotRange {
  std::uint16_t first = 0, last = 0;
};
/// One line of CLUSTER NODES.
struct RedisClusterNode {
  std::string id;
  std::string host;  ///< its announced name, else its address; empty: not known
  std::string ip;
  std::uint16_t port = 0;
  bool myself = false;
  bool failed = false;  ///< a majority of the masters considers it down
  bool replica = false;
  std::string master;  ///< the id of a replica's
  std::uint64_t epoch = 0;
  std::vector<SlotRange> slots;
  bool no_failover = false;
};
/// Exactly one node is `myself`. Nodes in the handshake state are left out.
Result<std::vector<RedisClusterNode>> parse_cluster_nodes(std::string_view text);

}  // namespace qw::wire
