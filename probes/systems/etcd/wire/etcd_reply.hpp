#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// What etcd 3.4 to 3.7 answers over HTTP, read without trust: at most 1 MiB, 32 levels and 1,024 entries a
/// list; unknown fields are ignored, a malformed known one is ErrorKind::protocol. No I/O here.
namespace qw::wire {

/// The state of one member in raft (`raftState`).
enum class EtcdState : std::uint8_t { follower, pre_candidate, candidate, leader };

/// How a leader sends to one peer (`state` of its progress); `unknown` for words of a later version.
enum class EtcdSending : std::uint8_t { unknown, probe, replicate, snapshot };

/// What the leader knows of one member's log; there is an entry for the leader itself too.
struct EtcdProgress {
  std::uint64_t id = 0;
  std::uint64_t match = 0;  ///< the last entry that is known to be there
  EtcdSending sending = EtcdSending::unknown;
};

/// `raft.status` of GET /debug/vars: raft's own, atomic view, and the only place that tells the true term.
/// Ids are hex there.
struct EtcdVars {
  std::uint64_t id = 0;
  std::uint64_t term = 0;
  std::uint64_t commit = 0;
  std::uint64_t applied = 0;
  std::uint64_t lead = 0;             ///< 0: names no leader
  std::uint64_t lead_transferee = 0;  ///< 0: no transfer is under way
  EtcdState state = EtcdState::follower;
  std::vector<EtcdProgress> progress;  ///< empty but on the leader
  /// --election-timeout and --heartbeat-interval of the process' command line. Nothing where they are not
  /// there: they may be set in the environment, or in a configuration file, which makes etcd ignore its
  /// flags.
  std::optional<Nanoseconds> election_timeout;
  std::optional<Nanoseconds> heartbeat_interval;
  /// When the process finished its first garbage collection, which identifies it. Go keeps only the last 256.
  std::optional<std::uint64_t> first_collection = std::nullopt;
};
Result<EtcdVars> parse_etcd_vars(std::string_view body);

struct EtcdAlarm {
  std::uint64_t member_id = 0;  ///< 0: of the whole cluster, as etcd does not know which member is wrong
  std::string alarm;            ///< "NOSPACE", "CORRUPT"
};

/// POST /v3/maintenance/status. Numbers are decimal strings, zero fields are left out.
struct EtcdStatus {
  std::uint64_t cluster_id = 0;
  std::uint64_t member_id = 0;
  std::string version;
  std::uint64_t leader = 0;  ///< 0: names no leader
  std::uint64_t commit = 0;  ///< raftIndex
  /// The term of the last *applied* entry: a lower bound of the true term.
  std::uint64_t applied_term = 0;
  bool learner = false;
  /// Of the whole cluster, from `errors`. Asking /v3/maintenance/alarm would say the same, but appends a raft
  /// entry each time.
  std::vector<EtcdAlarm> alarms;
  std::uint64_t applied = 0;   ///< raftAppliedIndex
  std::uint64_t revision = 0;  ///< of the key-value store
  std::uint64_t size = 0;      ///< of the database file, in bytes
  std::uint64_t quota = 0;     ///< 0 before 3.6, and if the quota is disabled
};
Result<EtcdStatus> parse_etcd_status(std::string_view body);

struct EtcdMember {
  std::uint64_t id = 0;
  std::vector<std::string> client_urls;  ///< empty before its first start
  bool learner = false;
  bool has_peer_tls = false;
};

/// POST /v3/cluster/member/list.
struct EtcdMembers {
  std::uint64_t cluster_id = 0;
  std::uint64_t member_id = 0;  ///< who answers
  std::vector<EtcdMember> members;
};
Result<EtcdMembers> parse_etcd_members(std::string_view body);

/// GET /members at the peer address, open to every peer whatever clients may do. The cluster's id is in the
/// header of the reply (`cluster_id` and `member_id` are 0 here).
Result<EtcdMembers> parse_etcd_peer_members(std::string_view body);

struct EtcdPeer {
  std::uint64_t id = 0;
  /// The counter of Raft messages from this peer, as text. Absent if the member exports no such counters.
  std::optional<std::string> received_bytes = std::nullopt;
  bool operator==(const EtcdPeer&) const = default;
};
/// The peers that a member is connected to, from its GET /metrics.
Result<std::vector<EtcdPeer>> parse_etcd_peers(std::string_view body);

/// How many WAL syncs have taken longer than each duration, for durations of at least half a second.
using EtcdSlowSyncs = std::map<Nanoseconds, double>;
/// From GET /metrics. Empty if the histogram is missing.
EtcdSlowSyncs parse_etcd_slow_syncs(std::string_view body);
/// The quota in bytes, from GET /metrics. 0 if it is missing or disabled.
std::uint64_t parse_etcd_quota(std::string_view body);

/// The body of POST /v3/auth/authenticate, and the token in its reply.
std::string make_etcd_login(std::string_view name, std::string_view password);
Result<std::string> parse_etcd_token(std::string_view body);

/// The gRPC code for an authenticated user who lacks a permission. Other refusals have their HTTP status.
inline constexpr std::string_view kEtcdPermissionDenied = "PermissionDenied";

/// Why a reply that is not 200 refuses: `rejected` where rights, names or passwords are the matter, else
/// `protocol`. The text is etcd's own where there is one, made harmless for logs.
Error read_etcd_refusal(unsigned status, std::string_view body);

}  // namespace qw::wire
