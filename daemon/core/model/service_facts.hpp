#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/request_times.hpp"

/// Facts about whether members do their clients' work and keep their data. probes/signals/service judges
/// them.
namespace qw {

enum class Operation : std::uint8_t { read, write };
inline constexpr std::array<std::string_view, 2> kOperationNames{"read", "write"};

enum class ServiceOutcome : std::uint8_t {
  skipped,  ///< the operation is not verified, and `reason` says why
  succeeded,
  refused,      ///< because of a state that no failover ends, such as a full disk or a memory limit
  unavailable,  ///< no response yet, a lost connection, or an error that a failover causes
};

/// What a server states about the disk that it writes to.
enum class DiskFault : std::uint8_t { none, full, stalled, failed };
inline constexpr std::array<std::string_view, 4> kDiskFaultNames{"none", "full", "stalled", "failed"};

/// The result of the daemon's own read or write, or a member's statement that it refuses such requests.
struct ServiceResult {
  std::string member;       ///< empty if the check is skipped for the whole target
  RequestTimes asked = {};  ///< `received` is the current time while a write is outstanding
  Operation operation = Operation::read;
  ServiceOutcome outcome = ServiceOutcome::skipped;
  /// The member states this, and the daemon made no request. It counts only in the round that has it.
  bool reported = false;
  /// No other member can do this work: the member is a primary, or the failure applies to the whole cluster.
  bool essential = false;
  std::string reason = {};  ///< for people; quotes the server, with secrets masked
  DiskFault disk = DiskFault::none;
  /// The daemon's new connections do not reach the server. The cause, such as a firewall, may spare local
  /// clients.
  bool blocked = false;
  /// The member serves its other clients, as beside one full queue. This warns, and is never an outage.
  bool limited = false;
  /// Routine work causes this state for a short time, so it is an outage only after a minute.
  bool may_be_routine = false;
  /// Set if the failure shows only while clients try: the `what` of the PendingWork that shows its end.
  std::string ended_by = {};
};

/// Requests that wait inside a server. They are stalled if `progress` stands still.
struct PendingWork {
  std::string member;
  RequestTimes asked = {};
  Operation operation = Operation::write;
  bool essential = false;  ///< as in ServiceResult
  /// A fixed phrase in the plural, never a name: "transactions wait for a WAL write".
  std::string what = {};
  std::uint64_t waiting = 0;
  std::string progress = {};  ///< changes whenever any such request completes
  bool on_disk = false;       ///< the requests wait for the member's own disk
  /// `waiting` counts clients that routine work, such as a backup's lock, can hold up too. They are an outage
  /// only after several have waited for a minute. Do not count clients that wait for a row lock.
  bool may_be_routine = false;
  bool limited = false;  ///< as in ServiceResult
  /// The requests can stop waiting without completing, as when clients give up. Report such work whenever it
  /// was read, even if nothing waits, because only `progress` or `is_unblocked` ends its stall.
  bool needs_progress = false;
  bool is_unblocked = false;  ///< the server states that nothing would hold up a new request
};

/// Running totals of the writes that a server has refused because of its own state, and of those that it has
/// completed. Errors of the application do not count. Report it whenever the totals were read.
struct WriteCounts {
  std::string member;
  RequestTimes asked = {};
  bool essential = false;  ///< as in ServiceResult
  /// A fixed phrase, never a name: "indexing pressure rejects writes".
  std::string what = {};
  std::uint64_t refused = 0;
  /// In any unit. Unless it is known to stand still, the refusals are limited (see ServiceResult).
  std::optional<std::uint64_t> completed = std::nullopt;
  bool limited = false;  ///< writes may complete that `completed` does not count
};

/// A member has discarded writes that it had acknowledged, as in a rollback.
struct DiscardedWrites {
  std::string member;
  std::string scope = {};
  Nanoseconds ago{};
  /// A fixed phrase that follows the member's name: "rolled back writes that it had acknowledged".
  std::string what = {};
};

/// The running server process of a member. Either field is enough to count restarts.
struct MemberProcess {
  std::string member;
  RequestTimes asked = {};
  std::string run = {};  ///< changes at each start, such as a run ID or the start time
  std::optional<Nanoseconds> uptime = std::nullopt;
};

/// Which data a cluster holds. Only a member that speaks for the cluster reports it, usually the leader,
/// because a rebuilt replica starts empty.
struct DataHistory {
  std::string member;
  std::string scope = {};
  std::string identity = {};  ///< the same for the cluster's whole life; empty if there is none
  /// The length of the log, in any unit. It must survive a restart and a failover, apart from a lost tail.
  std::optional<std::uint64_t> position = std::nullopt;
  /// A restore or an upgrade may change `identity`, and `position` then shows whether the data was kept.
  bool portable = false;
  /// Clients can reset `position` on purpose, so only a reset after a restart or a failover is lost data.
  bool resettable = false;
  /// Set if an earlier release stored this system's position in another unit, so that they are not compared.
  std::string unit = {};
};

/// A DataHistory that the members reported until another one took its place. It comes from bookmarks, so it
/// outlasts a restart of the daemon.
struct ReplacedHistory {
  Nanoseconds ago{};
  std::string scope = {};
  std::string identity = {};
  std::optional<std::uint64_t> position = std::nullopt;
};

/// Two counters of a replicated state machine. Members that have applied the same log have equal `changes`.
struct AppliedState {
  std::string member;
  std::string lineage = {};    ///< only states of the same lineage are compared
  std::uint64_t position = 0;  ///< of the last applied entry
  std::uint64_t changes = 0;   ///< never decreases as `position` grows (etcd: the revision)
};

}  // namespace qw
