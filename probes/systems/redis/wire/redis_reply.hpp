#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "probes/wire/resp.hpp"

/// What the replies of a Redis server or Sentinel say, as plain values. Pure. A field that is missing or is
/// not a number where one belongs is nothing, never 0; an error is returned only for a reply that is not of
/// its command's form at all.
namespace qw::wire {

/// A refused command: "WRONGPASS invalid username-password pair". The first word is the code.
std::string_view error_code(const RespValue& reply);
/// Whether the command does not exist, for example because of rename-command.
bool is_unknown_command(const RespValue& reply);
/// The text of an error reply to a command with keys. It never repeats the command's arguments or a value.
std::string describe_redis_error(const RespValue& reply);

enum class RedisRole : std::uint8_t {
  master,
  replica,
  active_replica,  ///< follows others and takes writes all the same (KeyDB)
  sentinel,
};

/// TIME: seconds and microseconds of the server's wall clock.
Result<WallTime> read_redis_time(const RespValue& reply);

/// One `slaveN:` line of a master: what it knows of a replica. Its `lag` is left out on purpose: it is the
/// seconds since the last acknowledgement, 0 while the replica loads.
struct RedisReplica {
  std::string ip;
  std::uint16_t port = 0;
  std::string state;                    ///< online, wait_bgsave, send_bulk
  std::optional<std::uint64_t> offset;  ///< last acknowledged
};

/// INFO replication, INFO server and INFO persistence.
struct RedisInfo {
  std::optional<RedisRole> role;
  std::string unknown_role;  ///< the word that was there instead; empty: none was
  std::string run_id;        ///< minted at each start of the process; empty: it does not say
  bool clustered = false;    ///< it is part of a Redis Cluster, which has a master for each shard
  bool loading = false;      ///< it still reads its data file and serves nobody
  std::string replid;
  std::string replid2;                       ///< empty: none (the server writes 40 zeros)
  std::optional<std::uint64_t> repl_offset;  ///< master_repl_offset, which replicas have too
  std::optional<std::uint64_t>
      second_offset;  ///< second_repl_offset: the first byte that is not replid2's any more
  std::optional<std::uint64_t>
      replica_offset;  ///< slave_repl_offset; nothing for the 1 of a replica without a master's state
  std::optional<std::uint64_t> read_offset;  ///< slave_read_repl_offset, since 7.0
  std::string master_host;
  std::uint16_t master_port = 0;
  std::optional<bool> link_up;                       ///< of all its masters, where it has several (KeyDB)
  std::optional<std::uint64_t> link_silent_seconds;  ///< since it last heard from its master
  std::optional<std::uint64_t> link_down_seconds;    ///< unset if the link is up, or has never been up
  bool failing_over = false;                         ///< FAILOVER is under way on this master
  std::vector<RedisReplica> replicas;
  std::optional<WallTime> server_time;  ///< server_time_usec, since 6.2
  std::optional<std::uint64_t> uptime_seconds;
  std::optional<std::uint64_t>
      changes;  ///< rdb_changes_since_last_save: changes to data, and nothing but data
  std::optional<std::uint64_t> last_save;      ///< rdb_last_save_time: `changes` begins anew with it
  std::optional<std::uint64_t> good_replicas;  ///< reported only if min-replicas-to-write is set
  bool has_aof = false;
  bool managed = false;                   ///< ElastiCache or MemoryDB
  std::optional<std::uint64_t> priority;  ///< Sentinel never promotes a replica with 0
};

/// Adds what `text`, the reply to one INFO, says. Unknown lines are skipped.
void read_redis_info(std::string_view text, RedisInfo& into);

/// ROLE: the role, and of a replica its master and the link.
Result<RedisInfo> read_redis_role(const RespValue& reply);

/// One monitored master as a Sentinel sees it.
struct SentinelMaster {
  std::string name;
  std::string ip;
  std::uint16_t port = 0;
  std::string run_id;
  bool subjectively_down = false;
  bool objectively_down = false;
  bool disconnected = false;
  bool failing_over = false;  ///< this Sentinel carries out a fail-over
  bool forced = false;        ///< because SENTINEL FAILOVER told it to
  std::optional<std::uint64_t> config_epoch;
  std::optional<std::uint64_t> quorum;
  std::optional<std::uint64_t> other_sentinels;
  std::optional<Nanoseconds> down_after;
  std::optional<Nanoseconds> silent;  ///< since it last answered a PING, which it is sent each second
  std::optional<Nanoseconds> failover_timeout;
};

/// SENTINEL MASTER name: one flat map of names and values.
Result<SentinelMaster> read_sentinel_master(const RespValue& reply);
/// SENTINEL MASTERS: an array of such maps.
Result<std::vector<SentinelMaster>> read_sentinel_masters(const RespValue& reply);

/// INFO sentinel.
struct SentinelInfo {
  struct Watched {
    std::string name;
    std::string host;
    std::uint16_t port = 0;
  };
  /// Whether it is in tilt mode (its own clock or scheduling jumped, so it acts on nothing); nothing when it
  /// does not say.
  std::optional<bool> tilt;
  std::vector<Watched> masters;
};
SentinelInfo read_sentinel_info(std::string_view text);

/// SENTINEL CKQUORUM.
struct SentinelQuorum {
  bool reachable = false;         ///< for a verdict on the master and for a fail-over
  std::optional<unsigned> heard;  ///< Sentinels that it hears from, itself among them
};
/// Nothing for a refusal.
std::optional<SentinelQuorum> read_sentinel_quorum(const RespValue& reply);

}  // namespace qw::wire
