#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "probes/systems/mongodb/wire/bson.hpp"

/// The replies that the probe reads. Compatible services omit fields, so few are required.
/// Errors: protocol, too_large.
namespace qw::wire::mongodb {

/// MongoDB allows 50.
inline constexpr std::size_t kMaxSetMembers = 64;

/// A position in the oplog.
struct OpTime {
  std::uint64_t timestamp = 0;  ///< 0: the member has no data yet
  std::optional<std::uint64_t> term = std::nullopt;
};

struct Hello {
  enum class Kind : std::uint8_t {
    standalone,
    router,        ///< mongos
    unconfigured,  ///< started with --replSet, but not a member of a replica set
    member,
  };
  Kind kind = Kind::standalone;
  std::string process = {};  ///< changes at each start; empty before 4.4
  std::optional<WallTime> time = std::nullopt;

  std::string set = {};
  std::optional<std::uint64_t> set_version = std::nullopt;
  std::string me = {};
  std::string primary = {};
  std::optional<std::uint64_t> elected_in = std::nullopt;  ///< the term; only the primary reports it
  /// All members that are not hidden, sorted.
  std::vector<std::string> listed = {};
  std::size_t passives = 0;  ///< listed members with priority 0, which may or may not vote
  bool writable = true;      ///< false also for a primary that is catching up or stepping down
  bool secondary = false;
  bool arbiter = false;
  bool passive = false;
  std::optional<Nanoseconds> delay = std::nullopt;
  std::optional<OpTime> applied = std::nullopt;
  std::optional<OpTime> committed = std::nullopt;

  /// Unlike isWritablePrimary, this is also true while a new primary catches up.
  bool is_primary() const { return elected_in && !me.empty() && primary == me; }
};
Result<Hello> read_hello(const bson::Document& reply);

enum class State : std::uint8_t {
  startup = 0,
  primary = 1,
  secondary = 2,
  recovering = 3,
  initial_sync = 5,
  unknown = 6,
  arbiter = 7,
  down = 8,
  rollback = 9,
  removed = 10,
};

/// replSetGetStatus.
struct Status {
  /// What the member knows about itself or another member from heartbeats.
  struct Row {
    std::string name;
    bool healthy = false;
    State state = State::unknown;
    std::optional<std::uint64_t> applied_term = std::nullopt;
    std::optional<OpTime> applied = std::nullopt;
    std::optional<Nanoseconds> ping = std::nullopt;  ///< a moving average in whole milliseconds
  };
  State state = State::unknown;
  std::optional<std::uint64_t> term = std::nullopt;
  std::optional<std::uint64_t> config_term = std::nullopt;
  std::optional<OpTime> applied = std::nullopt;
  std::optional<OpTime> committed = std::nullopt;
  std::string sync_source = {};
  std::string election_reason = {};  ///< of the member's own election in `term`
  bool maintenance = false;
  bool too_stale = false;  ///< no sync source has the next oplog entry that the member needs
  std::uint64_t failed_initial_syncs = 0;
  std::vector<Row> rows = {};
  std::optional<Nanoseconds> uptime = std::nullopt;
};
Result<Status> read_status(const bson::Document& reply);

/// The `w` of a default write concern.
struct Acknowledgement {
  std::uint64_t members = 0;  ///< if it is a number
  std::string mode = {};      ///< "majority", or the name of a set of tags
};

/// replSetGetConfig.
struct Config {
  struct Member {
    std::string host;
    bool votes = true;
    std::vector<std::string> horizons = {};  ///< its external names
    bool arbiter = false, electable = true, delayed = false;
  };
  std::string id = {};  ///< replicaSetId
  std::optional<std::uint64_t> version = std::nullopt;
  std::optional<std::uint64_t> term = std::nullopt;
  std::optional<Nanoseconds> election_timeout = std::nullopt;
  std::vector<Member> members = {};
  Acknowledgement default_w = {};  ///< getLastErrorDefaults, before 5.0
  bool is_config_server = false;
};
Result<Config> read_config(const bson::Document& reply);

/// The settings in serverStatus that decide how clients write.
struct WriteSettings {
  bool is_shard = false;             ///< or a config server
  bool defaults_to_primary = false;  ///< the default write concern is known to wait for no secondary
  std::optional<Acknowledgement> default_w = std::nullopt;  ///< unset until serverStatus is read
};

/// What serverStatus shows of the clients' writes. The totals count from the server's start.
struct WriteActivity {
  std::uint64_t started = 0;    ///< write commands
  std::uint64_t failed = 0;     ///< of those
  std::uint64_t finished = 0;   ///< write commands of clients, with any result
  std::uint64_t documents = 0;  ///< inserted, updated or deleted
  std::uint64_t transactions = 0;
  std::uint64_t replication_waits = 0;     ///< that have ended; w: 0 and w: 1 do not wait
  std::uint64_t replication_timeouts = 0;  ///< of those
  std::uint64_t awaiting_replication = 0;  ///< now; reported since 8.0
  std::uint64_t queued = 0;                ///< now waiting for a lock, including the server's own jobs
  bool is_blocked = false;                 ///< by setUserWriteBlockMode
};

/// The reply to serverStatus.
struct Oplog {
  std::optional<std::uint64_t> rollback_id = std::nullopt;
  std::optional<Nanoseconds> window = std::nullopt;
  WriteSettings writes = {};
  std::uint64_t connections = 0, max_connections = 0;
  std::optional<WriteActivity> activity = std::nullopt;
};
Result<Oplog> read_oplog(const bson::Document& reply);

struct WriteError {
  std::uint64_t code = 0;
  std::string message;
};
/// The failure of a write command, of its first write, or of its write concern. Nothing on success.
std::optional<WriteError> read_write_error(const bson::Document& reply);

/// getShardMap: the hosts of the shards and config servers, by the name of their replica set.
using ShardMap = std::map<std::string, std::vector<std::string>>;
Result<ShardMap> read_shard_map(const bson::Document& reply);

}  // namespace qw::wire::mongodb
