#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/service/connection_limit.hpp"
#include "probes/systems/postgres/postgres_connection.hpp"
#include "probes/systems/postgres/wire/postgres_text.hpp"

/// From rows to what a server said, without I/O: which statements are asked, and what their answers mean.
namespace qw::probes {

/// The connection over which a standby receives, as the standby tells.
struct PostgresReceiver {
  std::string status;  ///< "streaming" when all is well
  std::optional<std::uint64_t> timeline;
  std::string sender_host;
  std::uint16_t sender_port = 0;
  std::optional<Nanoseconds> silent_for;  ///< since the last message, on the standby's own clock
  std::string slot;                       ///< from which it receives; empty: none
  std::string application;                ///< the name that it gives itself there
  std::optional<std::uint64_t> sender_end = std::nullopt;  ///< of the sender's WAL, as of its last message
};

/// One receiver, as the server tells that sends to it.
struct PostgresSender {
  std::string application;
  std::string address;  ///< of the receiver; empty: a Unix socket
  std::string state;    ///< "streaming", "catchup", "startup", "backup", "stopping"
  bool synchronous = false;
  std::optional<std::uint64_t> replayed;
  std::string replied;     ///< when it last replied, by its own clock; another text means another reply
  std::string slot;        ///< from which it receives; empty: none
  bool logical = false;    ///< it gets changes, and no copy of the log: change capture, a subscriber
  bool eligible = false;   ///< synchronous_standby_names matches it
  bool preferred = false;  ///< chosen by FIRST, so that commits wait for this very standby
  std::optional<std::uint64_t> flushed = std::nullopt;
};

struct PostgresSlot {
  std::string name;
  std::optional<bool> active;  ///< nothing: another server has the say (a failover slot on a standby)
  std::optional<bool> lost;    ///< the server has invalidated it; unknown on version 12
  std::optional<std::uint64_t> retained;
  std::optional<std::uint64_t> confirmed = std::nullopt;  ///< by its consumer
  bool logical = false;
  std::string invalidation_reason = {};  ///< empty unless it is lost
  /// Of a failover slot on the primary: the physical slots in synchronized_standby_slots.
  std::vector<std::string> standby_slots = {};
  bool waits_for_standby = false;  ///< its sender is waiting for one of `standby_slots`
};

/// A commit that waits for synchronous standbys. No other has the same process and time.
struct PostgresCommit {
  std::uint64_t process = 0;
  std::uint64_t began = 0;
  auto operator<=>(const PostgresCommit&) const = default;
};

/// The evidence of restarts and of stalled or refused writes. Empty if the server refuses the statement.
struct PostgresActivity {
  std::optional<std::uint64_t> checkpointer_started;  ///< in microseconds
  std::optional<std::uint64_t> flushed;               ///< of a primary
  std::optional<std::uint64_t> received;              ///< of a standby
  std::uint64_t wal_waiters = 0, data_waiters = 0;
  std::string oldest_data_waits;  ///< identifies the two oldest waits for a data file
  bool xids_exhausted = false, multixacts_exhausted = false;
  std::optional<std::uint64_t> write_transactions =
      std::nullopt;                                          ///< that have ended, including replayed ones
  std::optional<std::uint64_t> changed_rows = std::nullopt;  ///< by the server's own sessions
  std::optional<std::uint64_t> sessions = std::nullopt;      ///< that were ever opened
  /// Changes whenever a connected client runs a statement. Nothing while a client may be running one.
  std::optional<std::uint64_t> idle_clients = std::nullopt;
  std::uint64_t write_checks = 0;  ///< sessions of any daemon's write check
  std::string cluster_name = {};

  std::optional<std::uint64_t> xid_age = {}, multixact_age = {};         ///< of the oldest database
  std::optional<std::uint64_t> connections = {}, connection_limit = {};  ///< the limit excludes reserved ones
  std::uint64_t databases = 0;
  std::optional<std::uint64_t> autovacuum = {};  ///< changes when a worker begins or finishes a table
  ConnectionLimit fullest_database = {};
  ConnectionLimit full_role = {};  ///< one that has reached its limit
};

struct PostgresSubscriptionState {
  bool exist = true;                             ///< also true if that is unknown
  std::string stopped;                           ///< the names of those that are enabled and receive nothing
  std::vector<wire::SubscriptionErrors> errors;  ///< omits those without errors
};

/// A statement that failed, other than those in PostgresSaid::hidden, `unsupported` and `locked`.
struct PostgresFailure {
  std::string_view part;
  std::string_view provides;  ///< what is not monitored without it
  GapPart gap;
  Error error;
};

inline constexpr std::string_view kPostgresLogPart = "WAL position";

/// What a server said of itself. Parts that its role may not see are in `hidden`.
struct PostgresSaid {
  std::string member;
  RequestTimes pinged;  ///< until it answered before any work: the round trip
  RequestTimes asked;   ///< until it had told its role and where its log ends
  RequestTimes timed;   ///< until it had told its clock; the walls' times are of the same two instants
  WallTime sent_wall;
  WallTime received_wall;

  bool in_recovery = false;
  bool last_write_failed = false;  ///< the newest finished transaction with an ID was rolled back
  bool read_only = false;          ///< a primary whose configuration makes transactions read-only by default
  std::uint64_t started = 0;       ///< the process, in microseconds: not the one of before a restart
  std::uint64_t port = 0;          ///< at which it listens
  std::optional<WallTime> clock;
  Nanoseconds apply_delay{};           ///< by which a standby was told to stay behind
  Nanoseconds receiver_timeout{};      ///< the receiver asks for a message at half of it; 0: never
  Nanoseconds status_interval{};       ///< a standby's receiver replies at least so often; 0: only when asked
  std::optional<bool> fed_by_archive;  ///< a standby that is told of an archive, and of no sender
  std::uint64_t segment_size = 0;      ///< what is archived at a time
  std::optional<unsigned> synchronous_wanted;  ///< so many standbys must have a commit; nothing: none
  std::string synchronous_commit;
  Nanoseconds sender_timeout{};

  std::optional<std::uint64_t> written, replayed;
  std::optional<std::uint64_t> timeline;  ///< of a primary: in which it writes
  std::optional<bool> replay_paused;
  std::string log_refused;  ///< why it does not tell of its log, in its words; empty: it does

  std::string user;                 ///< our role, quoted as a statement needs it
  bool may_read_statistics = true;  ///< else the receiver, the senders and who waits are hidden
  bool may_replicate = false, may_read_files = false;
  bool pooled = false;         ///< something between us and the server hands its sessions out
  std::string other_database;  ///< to which we are connected for want of ours; mostly empty

  std::string system;                           ///< its identifier; empty: hidden
  std::optional<std::uint64_t> known_timeline;  ///< of its last checkpoint or recovery: it may be an old one
  std::optional<PostgresReceiver> receiver;
  std::vector<PostgresSender> senders;
  std::vector<PostgresSlot> slots;
  PostgresActivity activity;
  PostgresSubscriptionState subscriptions;
  ClientWrites writes = ClientWrites::unreported;  ///< from PostgresWrites
  std::vector<PostgresCommit> commits;             ///< those that wait longest
  std::vector<std::string_view> cut;               ///< "senders", "slots": there are more
  std::vector<std::string_view> hidden;            ///< "identity", "receiver", "senders", "slots"
  std::vector<std::string_view> unsupported;       ///< like `hidden`, but no grant would reveal them
  std::vector<std::string_view> locked;            ///< like `hidden`, but their query waited for a lock
  std::vector<PostgresFailure> failed;
  bool told_all = false;  ///< senders, slots and commits were asked too

  bool hides(std::string_view part) const;
};

/// The answers to postgres::statements(). Errors: what the server must tell and does not.
Result<PostgresSaid> read_postgres(const std::string& member, const PostgresExchange& exchange);

}  // namespace qw::probes
