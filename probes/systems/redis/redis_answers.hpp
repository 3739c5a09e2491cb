#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "daemon/core/model/facts.hpp"
#include "probes/systems/redis/redis_connection.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"

/// The commands for a data node or a Sentinel, and the interpretation of their replies, without I/O.
namespace qw::probes {

/// A reading of a server's clock, and the local times around it.
struct RedisClock {
  std::string source;
  RequestTimes times;
  WallTime sent;
  WallTime received;
  WallTime remote;
};

/// The state that a data node reported.
struct RedisNodeState {
  std::string member;
  RequestTimes pinged;                  ///< until the first reply: the round trip
  RequestTimes informed;                ///< until ROLE and INFO were in
  bool loading = false;                 ///< it is loading its data file and serves no clients
  std::optional<wire::RedisRole> role;  ///< unset if the role changed between ROLE and INFO
  wire::RedisInfo info;
  bool info_refused = false;  ///< `info` comes from ROLE
  std::optional<RedisClock> clock;
  std::string disk_error;        ///< the MISCONF reply to PING: writes are refused because saving fails
  std::uint64_t own_writes = 0;  ///< of the write check, since the previous poll
  bool is_checked = false;       ///< the target has a write check, which other daemons probably run too
  // Set by RedisHistory from earlier polls.
  std::string tenure;                       ///< the replid at the start of its tenure
  std::optional<std::uint64_t> data_until;  ///< beyond this there is only traffic of the system itself
  ClientWrites writes = ClientWrites::unreported;
  // Set by RedisSettings, if the user may read them.
  std::optional<std::uint64_t> min_replicas;
  std::optional<bool> saves;
  bool settings_pending = false;  ///< the request failed, but was not denied
  bool commands_pending = false;  ///< `disabled_command` is not known yet
  std::string disabled_command;   ///< a command that a Sentinel sends to promote this replica
  // Set by RedisCluster.
  std::uint64_t cluster_primaries = 0;  ///< that own slots
  bool in_cluster_contact = false;      ///< it reaches the primaries, and is not flagged as failed
  bool no_failover = false;

  bool leads() const { return role == wire::RedisRole::master && !loading; }
  bool follows() const { return role == wire::RedisRole::replica && !loading; }
};

/// The state that a Sentinel reported.
struct RedisSentinelState {
  std::string member;
  RequestTimes pinged;
  RequestTimes informed;
  std::string run_id;
  std::optional<std::uint64_t> uptime_seconds;
  std::optional<wire::SentinelMaster> master;  ///< unset if it does not monitor the master
  wire::SentinelInfo info;
  std::optional<wire::SentinelQuorum> quorum;
  std::optional<RedisClock> clock;
  std::optional<std::vector<wire::SentinelMaster>> replicas;  ///< set by RedisSettings
  bool settings_pending = false;    ///< the request for `replicas` failed, but was not denied
  bool postpones_failover = false;  ///< set by SentinelAttempts
};

/// The state of one server, or the reason why it is unknown.
using RedisResponse = std::variant<RedisNodeState, RedisSentinelState, Unanswered>;

const RedisPipeline& node_pipeline();
/// The answer to node_pipeline().
RedisResponse read_node(const std::string& member, const RedisExchange& exchange);

/// If `master` is empty, the pipeline lists all masters and omits CKQUORUM.
RedisPipeline sentinel_pipeline(std::string_view master);
/// The answer to sentinel_pipeline(master). Without `master` the Sentinel must monitor at most one.
RedisResponse read_sentinel(const std::string& member, std::string_view master,
                            const RedisExchange& exchange);
RedisPipeline quorum_pipeline(std::string_view master);

/// A warning with the ACL rule that allows the refused commands. An empty `user` is the default user.
std::optional<Warning> find_missing_rights(const std::string& member, std::string_view user,
                                           const RedisPipeline& pipeline, const RedisExchange& exchange);

}  // namespace qw::probes
