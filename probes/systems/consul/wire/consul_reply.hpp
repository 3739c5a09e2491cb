#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "probes/systems/consul/wire/consul_coordinate.hpp"
#include "probes/wire/json_items.hpp"

/// The responses of a Consul server's HTTP API.
namespace qw::wire {

enum class ConsulState : std::uint8_t { follower, candidate, leader };

/// GET /v1/agent/self: the server's own Raft state.
struct ConsulSelf {
  std::string id;          ///< stays when its address changes
  std::string address;     ///< "10.0.0.1:8300", by which servers know each other
  std::string datacenter;  ///< has a leader of its own
  ConsulState state = ConsulState::follower;
  std::uint64_t term = 0;
  std::uint64_t commit = 0;
  std::string leader;  ///< an address; empty if the server knows no leader
  /// The time after which a follower starts an election. Unset if it is not reported.
  std::optional<Nanoseconds> heartbeat_timeout;
  std::uint64_t name_hash = 0;         ///< as in GossipNode
  bool joined = true;                  ///< false: it has no Raft configuration yet
  bool leaving = false;                ///< it has left the Raft configuration, or is leaving the gossip pool
  std::uint64_t bootstrap_expect = 0;  ///< 0: not set
  std::uint64_t last_log = 0;          ///< the index of the newest entry; 0 if it is not reported
  /// Changes with the state of the WAN gossip pool. Empty if the server knows no other datacenter.
  std::string wan_state = {};
  std::optional<ConsulCoordinate> coordinate = std::nullopt;
};
/// Errors: rejected, for an agent that is no server; protocol.
Result<ConsulSelf> parse_consul_self(std::string_view body);

/// GET /v1/operator/raft/configuration: the Raft peers according to the queried server.
struct ConsulServer {
  std::string id;
  bool votes = false;
  std::string address = {};
  std::uint64_t name_hash = 0;  ///< as in GossipNode
};
Result<std::vector<ConsulServer>> parse_consul_servers(std::string_view body);

/// GET /v1/agent/members: the nodes of the datacenter as one agent's gossip sees them. Without node:read the
/// list is empty.
enum class GossipState : std::uint8_t { unknown, alive, leaving, left, failed };
struct GossipNode {
  std::uint64_t name_hash = 0;  ///< thousands of them are kept for each server
  GossipState state = GossipState::unknown;
  std::string name = {};  ///< may be empty for a live node of a large pool
};
/// In the order of `name_hash`.
/// At most 100,000 nodes.
std::unique_ptr<JsonStream<std::vector<GossipNode>>> stream_consul_gossip(bool with_all_names = false);

/// GET /v1/kv/KEY. The value keeps the last holder's name after a release.
struct ConsulKey {
  std::string session;  ///< empty if the key is not held
  std::uint64_t lock_index = 0;
  std::uint64_t create_index = 0;
  std::string value = {};  ///< in base64
  bool semaphore = false;  ///< the key coordinates a semaphore, and no session ever holds it
};
Result<ConsulKey> parse_consul_key(std::string_view body);

/// The sessions that a semaphore's key lists as holders, from its decoded value. Some may have ended.
Result<std::vector<std::string>> parse_consul_semaphore(std::string_view value);

/// GET /v1/session/info/ID.
struct ConsulSession {
  std::string name, node;
  std::optional<Nanoseconds> ttl;  ///< if unset, the session lasts while its node is healthy
  Nanoseconds lock_delay{};
};
/// Returns nullopt if the session has ended, or the token lacks session:read.
Result<std::optional<ConsulSession>> parse_consul_session(std::string_view body);
/// PUT /v1/session/create: its id.
Result<std::string> parse_consul_new_session(std::string_view body);

}  // namespace qw::wire
