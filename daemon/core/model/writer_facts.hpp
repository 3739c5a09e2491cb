#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/request_times.hpp"

/// Facts about servers that do not know whether they are the leader (MySQL, MariaDB). Any of them may be
/// writable, so probes/signals/writers derives their claims and positions from this evidence.
namespace qw {

/// A position in a binary log is the file's number times this value, plus the offset in the file.
inline constexpr std::uint64_t kLogFileSpan = std::uint64_t{1} << 36U;

/// Consecutive transactions that one server wrote.
struct TransactionRange {
  std::string origin;  ///< the WriterState::origin of that server
  std::string stream;  ///< a separately numbered sequence (MySQL: GTID tag; MariaDB: domain)
  /// 0 if all servers share the numbers of the stream, so that only the last number of each is known.
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  bool applied = false;  ///< with shared numbers: `last` is the member's position as a replica
};

/// A replica's connection to one source.
struct ReplicationChannel {
  std::string address;  ///< of the source, as configured on the replica
  std::string origin;   ///< of the source, as of the last connection
  bool receives = false;
  bool applies = false;
  bool connecting = false;                           ///< the receiver is running but not connected
  std::string error = {};                            ///< why the receiver or applier failed
  std::optional<Nanoseconds> behind = std::nullopt;  ///< the lag that the replica reports
  std::optional<Nanoseconds> delay = std::nullopt;   ///< the configured delay
  std::string name = {};                             ///< empty for the default channel
  /// How far the source's binary log is applied. Nothing if the channel finds its place by GTIDs.
  std::optional<std::uint64_t> log_position = std::nullopt;
  bool has_until = false;  ///< it was started with an UNTIL condition
  /// How far the source's binary log is received. Nothing if `log_position` is nothing.
  std::optional<std::uint64_t> received_position = std::nullopt;
  /// Transactions that were received completely, but are not applied. Nothing if unknown.
  std::optional<std::uint64_t> unapplied = std::nullopt;
  bool awaits_backup = false;  ///< the applier waits for a lock on the whole server

  bool runs() const { return receives && applies; }
  bool is_paused() const { return receives && error.empty() && (!applies || awaits_backup); }
};

/// Whether one server accepts writes, what it has written, and which sources it replicates from.
struct WriterState {
  std::string member;
  RequestTimes asked;
  std::string identity;   ///< unique to the server
  std::string origin;     ///< the ID that its transactions carry
  bool writable = false;  ///< for ordinary users
  bool may_lead = true;   ///< false if it is configured never to be promoted
  /// The system elects its leader (Group Replication, Aurora), so the probe reports the claim itself.
  bool elected = false;
  bool multi_primary = false;  ///< all members accept writes by design
  std::optional<Nanoseconds> uptime = std::nullopt;

  bool channels_known = true;  ///< false if a privilege is missing or the statement hangs
  std::vector<ReplicationChannel> channels = {};
  bool replicating = false;                            ///< used only if the channels are unknown
  std::optional<Nanoseconds> told_lag = std::nullopt;  ///< of a replica that needs no channel (Aurora)

  bool transactions_known = false;  ///< false without GTIDs
  std::vector<TransactionRange> transactions = {};
  /// Transactions logged since the server started, including replicated ones.
  std::optional<std::uint64_t> logged = std::nullopt;

  /// Commits that are waiting for a replica's acknowledgement, and how many were acknowledged so far.
  std::optional<std::uint64_t> unacknowledged = std::nullopt;
  std::optional<std::uint64_t> acknowledged = std::nullopt;
  /// Transactions that have started to commit and have not finished.
  std::optional<std::uint64_t> committing = std::nullopt;
  std::optional<std::uint64_t> log_position = std::nullopt;  ///< the end of its own binary log
};

}  // namespace qw
