#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "daemon/model/facts.hpp"
#include "probes/systems/redis/redis_connection.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"

/// What is asked of one data node or Sentinel, and what its replies say, without I/O.
namespace qw::probes {

/// A look at a clock: what it said, and between which of our own times.
struct RedisClock {
  std::string source;
  RequestTimes asked;
  WallTime sent;
  WallTime received;
  WallTime remote;
};

/// What a data node said.
struct RedisNodeSaid {
  std::string member;
  RequestTimes pinged;                  ///< until the first reply: the round trip
  RequestTimes informed;                ///< until ROLE and INFO were in
  bool loading = false;                 ///< it still reads its data file and serves nobody
  std::optional<wire::RedisRole> role;  ///< nothing where ROLE and INFO differ: it changed in between
  wire::RedisInfo info;
  bool info_refused = false;  ///< `info` has what ROLE says
  std::optional<RedisClock> clock;
  // What earlier looks add to a leader's words (RedisHistory).
  std::string tenure;                       ///< the replid with which it came into office
  std::optional<std::uint64_t> data_until;  ///< beyond this there is only traffic of the system itself

  bool leads() const { return role == wire::RedisRole::master && !loading; }
  bool follows() const { return role == wire::RedisRole::replica && !loading; }
};

/// What a Sentinel said.
struct RedisSentinelSaid {
  std::string member;
  RequestTimes pinged;
  RequestTimes informed;
  std::string run_id;
  std::optional<std::uint64_t> uptime_seconds;
  std::optional<wire::SentinelMaster> master;  ///< nothing: it does not watch the master
  wire::SentinelInfo info;
  std::optional<wire::SentinelQuorum> quorum;
  std::optional<RedisClock> clock;
};

/// What one server came to: what it said, or why it said nothing.
using RedisSaid = std::variant<RedisNodeSaid, RedisSentinelSaid, Unanswered>;

RedisPipeline node_pipeline();
/// The answer to node_pipeline().
RedisSaid read_node(const std::string& member, const RedisExchange& exchange);

/// `master` empty: it is not known yet, so all masters are asked for and CKQUORUM is left for later.
RedisPipeline sentinel_pipeline(std::string_view master);
/// The answer to sentinel_pipeline(master). Without `master` the Sentinel must monitor at most one.
RedisSaid read_sentinel(const std::string& member, std::string_view master, const RedisExchange& exchange);
RedisPipeline quorum_pipeline(std::string_view master);

/// Commands that were refused for want of a right, and the ACL that allows them. `user` empty: the default
/// one.
std::optional<Warning> find_missing_rights(const std::string& member, std::string_view user,
                                           const RedisPipeline& pipeline, const RedisExchange& exchange);

}  // namespace qw::probes
