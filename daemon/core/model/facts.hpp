#pragma once
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/backend_facts.hpp"
#include "daemon/core/model/consumer_facts.hpp"
#include "daemon/core/model/lock_facts.hpp"
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/name_facts.hpp"
#include "daemon/core/model/observation.hpp"
#include "daemon/core/model/packet_facts.hpp"
#include "daemon/core/model/queue_facts.hpp"
#include "daemon/core/model/request_times.hpp"
#include "daemon/core/model/risk_facts.hpp"
#include "daemon/core/model/round_facts.hpp"
#include "daemon/core/model/service_facts.hpp"
#include "daemon/core/model/shard_facts.hpp"
#include "daemon/core/model/writer_facts.hpp"

/// Facts: what members said, and when. Plain values that know no protocol. A fact is never a judgement:
/// whether two claims are a split brain, or a position is a lag, is for the signals (probes/signals, whose
/// README.md has the truth rules).
///
/// `member` is always the name under which the member is configured (for example "10.0.0.1:2379"), so that
/// labels never change with what a member says of itself. A member that was not configured but that others
/// speak of has the name that they give it.
///
/// `scope` names what has a leader of its own within a target: a shard, a partition, a lock. It is empty for
/// the leadership of the cluster itself. Signals judge each scope alone.
namespace qw {

enum class Claim : std::uint8_t {
  unknown,  ///< it answered, but does not know or does not say ("not serving")
  not_leader,
  leader,
};

/// Why a leader was elected, according to the leader itself.
enum class ReportedCause : std::uint8_t { unknown, planned, unplanned };

/// One uninterrupted time in office. A member cannot lose the leadership and gain it again within the same
/// tenure: that is what makes the proof of an overlap possible (truth rule 4).
struct Tenure {
  /// The identity of the cluster as the member knows it (etcd: cluster id; PostgreSQL: system identifier).
  /// Epochs of different lineages cannot be compared. Empty: the system has no such identity.
  std::string lineage;
  /// The true epoch (raft term, config epoch, timeline); nothing where the member does not know one.
  std::optional<std::uint64_t> epoch;
  /// Tells tenures apart where the system counts no epoch: Redis "runid/replid". Empty elsewhere.
  std::string token;
  bool operator==(const Tenure&) const = default;
};

/// What one member says about who leads.
struct LeadershipClaim {
  std::string member;
  RequestTimes asked;
  Claim claim = Claim::unknown;
  Tenure tenure;
  /// Whom the member itself follows or names as leader; nothing when it names nobody.
  std::optional<std::string> follows;
  /// The probe has read whom the member follows, so an empty `follows` means that it knows no leader.
  bool names_leader = false;
  /// It hears from whom it follows at this moment, so that one leads, whether we can ask it or not.
  bool hears_leader = false;
  bool votes = true;  ///< its vote counts for the quorum (false: learner, Redis data node)
  /// It is counted as a voter and votes for nobody as it is (a Sentinel that does not watch the primary).
  bool abstains = false;
  bool may_lead = true;       ///< it can become leader (false: learner, Sentinel)
  bool campaigning = false;   ///< it is standing for election
  bool handing_over = false;  ///< it says that it is passing the leadership on, as it was told to
  std::string scope = {};
  /// A value that changes as long as a leader does its work; nothing: it tells none.
  std::optional<std::string> progress = std::nullopt;
  /// Changes when the member is replaced by one with an empty data directory (Consul: the node ID).
  std::string incarnation = {};
  /// A former leader that, according to this member, left the cluster on request.
  std::string departed = {};
  /// The member refuses clients, as every member outside a quorum does (ZooKeeper). Its claim is unknown.
  bool refuses_clients = false;
  /// The positions that this leader reports include every replica that is connected to it.
  bool lists_replicas = false;
  /// This leader does not accept writes while it is cut off (Redis Cluster, min-replicas-to-write).
  bool fences_itself = false;
  /// The cause of the election that this leader won in `tenure.epoch`.
  ReportedCause elected = ReportedCause::unknown;
  /// The member stores a part of the data, which no other cluster can use (an Elasticsearch data node).
  bool stores_shards = false;
  /// How many such members this leader's cluster has; nothing if unknown.
  std::optional<unsigned> shard_stores = std::nullopt;
  /// Whether the member's failover manager holds the leader lock; nothing if unknown.
  std::optional<bool> holds_lock = std::nullopt;
  /// A recent sync of the member's log took longer than this. Each slow sync is reported once.
  std::optional<Nanoseconds> slow_sync = std::nullopt;
};

/// The members that one member counts, by its own configuration.
struct Membership {
  std::string member;  ///< who says so
  RequestTimes asked;
  std::string lineage;
  unsigned voters = 0;
  unsigned learners = 0;
  /// How many of the voters `member` has itself heard from lately, itself among them; nothing: not told.
  std::optional<unsigned> heard_from = std::nullopt;
  /// How many must agree, where that is a setting (Sentinel); a majority must all the same.
  unsigned quorum = 0;
  std::string scope = {};
};

/// An open connection from a member to one of its peers.
struct PeerConnection {
  bool adds_voter = false;  ///< the peer is a voter that PeerTraffic::confirmed does not include
  std::string peer = {};
  /// Changes whenever the member receives data from the peer. Empty if it is unknown or no data is expected.
  std::string received = {};
};

/// The connections of one member, for systems that keep the connection to a frozen peer open. The signals
/// derive the member's Membership::heard_from from them.
struct PeerTraffic {
  std::string member;
  RequestTimes asked = {};
  unsigned confirmed = 0;       ///< voters in contact with the member by other evidence, including itself
  Nanoseconds longest_pause{};  ///< a working peer sends data more often than this
  std::vector<PeerConnection> connections = {};
};

enum class PeerState : std::uint8_t {
  unknown,  ///< not reported: only the heartbeat shows whether the node is alive
  alive,
  dead,         ///< not reachable from the reporting member
  partitioned,  ///< known to be running, but no longer in sync with the reporting member
};

/// Another node of the cluster, as one member sees it.
struct PeerView {
  std::string node;  ///< comparable with ClusterView::node; empty: not yet a member of the cluster
  PeerState state = PeerState::unknown;
  std::string address = {};    ///< for messages, if `node` is an opaque ID
  std::string heartbeat = {};  ///< changes as long as the reporting member hears from the node
  bool replacing = false;      ///< the node is joining in place of another one
};

/// A resource that must run on only one node at a time, as one member sees it.
struct ResourceView {
  bool runs_here = false;  ///< on the reporting member
  std::string scope = {};
  std::string node = {};  ///< a node that runs it, comparable with PeerView::node; empty if it is stopped
};

/// One member's view of its cluster: which nodes are alive, and whether clients are served.
struct ClusterView {
  std::string member;
  RequestTimes asked;
  std::string source = {};   ///< the membership protocol: "galera", "mnesia", "serf", ...
  std::string lineage = {};  ///< only views of the same lineage are compared
  std::string node = {};     ///< the name that the other nodes use for this member
  bool lists_peers = false;  ///< false: the system reports only counts, or nothing
  /// Nodes that every member reports as alive may be omitted.
  std::vector<PeerView> peers = {};
  /// How long a heartbeat must stand still before the system considers the node dead.
  std::optional<Nanoseconds> heartbeat_timeout = std::nullopt;
  std::optional<unsigned> alive = std::nullopt;  ///< nodes that the member sees alive, including itself
  std::optional<unsigned> nodes = std::nullopt;  ///< nodes that the cluster should have
  /// The cluster needs a majority of its nodes, and no LeadershipClaim describes that quorum.
  bool needs_majority = false;
  std::optional<bool> serving = std::nullopt;  ///< the member serves clients
  std::string reason = {};                     ///< why it does not
  /// The member's side of the cluster accepts writes. Nothing if unknown, or if only a leader writes.
  std::optional<bool> accepts_writes = std::nullopt;
  /// Equal for members on the same side. Empty: the sides follow from `peers`.
  std::string side = {};
  /// For a member that runs outside the cluster: a value that changes with each of its own writes.
  std::optional<std::string> own_writes = std::nullopt;
  /// Each node holds a part of the data, so a majority of the nodes is necessary but may not be sufficient.
  bool sharded = false;
  /// A test write through the member was refused because too few replicas are alive.
  bool lacks_replicas = false;
  /// Resources that the cluster restarts elsewhere without fencing a dead node first.
  std::vector<ResourceView> unfenced_resources = {};
  /// The last transaction that the member's side has committed. Write checks advance it too.
  std::optional<std::uint64_t> committed = std::nullopt;
};

enum class Role : std::uint8_t { unknown, leader, replica };
enum class Link : std::uint8_t { unknown, up, down };
/// A timestamp orders the entries of a log but does not count them, so it gives a lag only in seconds.
enum class PositionUnit : std::uint8_t { bytes, entries, timestamp };

/// The point at which this history left another one: up to `position` both are the same.
struct Fork {
  std::string lineage;
  std::uint64_t position = 0;
};

/// Whether clients have changed data, in ascending order of evidence. Replication, heartbeats and checkpoints
/// do not count.
enum class ClientWrites : std::uint8_t { unreported, none, possible, some };

/// How far a member has got in a history.
struct ReplicaPosition {
  std::string member;
  std::string reported_by;  ///< who says so: the member itself, or the leader about it
  RequestTimes asked;
  Role role = Role::unknown;
  /// The history that the position counts in (Redis: replid; PostgreSQL: system identifier and timeline).
  /// Empty: where it stands was not told, and only the link is.
  std::string lineage;
  std::uint64_t position = 0;
  PositionUnit unit = PositionUnit::bytes;
  /// Beyond this the history holds nothing but the system's own traffic (Sentinels' greetings on Redis), so
  /// that no data is lost with it; nothing: all of it may be data.
  std::optional<std::uint64_t> data_until = std::nullopt;
  Link link = Link::unknown;  ///< of the replica to its leader; unknown also where there is none by design
  std::optional<Nanoseconds> delay = std::nullopt;  ///< by which it is kept behind on purpose
  std::optional<Fork> forked_from;
  std::string scope = {};
  bool diverged = false;  ///< it holds writes of its own that another member who leads does not have
  /// How far it is behind by its own account; it counts only where the position gives no exact lag.
  std::optional<Nanoseconds> told_lag = std::nullopt;
  /// If not 0, the position is a file's number times this value, plus an offset. Files end before that size,
  /// so the distance between two positions is known only within one file.
  std::uint64_t file_span = 0;
  /// Of a leader: the position up to which enough replicas have acknowledged its writes.
  std::optional<std::uint64_t> committed = std::nullopt;
  /// Of a leader: since the previous position for which this was reported, or since its promotion.
  ClientWrites writes = ClientWrites::unreported;
  /// The server that the replica receives from directly, which may be another replica. Empty if unknown.
  std::string source = {};
  /// The furthest position that the replica knows to exist upstream, whether or not it has applied it.
  std::optional<std::uint64_t> source_position = std::nullopt;
  /// How far the replica has received the log. `position` is how far it has applied it.
  std::optional<std::uint64_t> received = std::nullopt;
  /// Of a replica that is no member, if `member` is only the name that it gave itself.
  std::string address = {};
  /// Its replay was paused on purpose, as for a backup, and it is still connected to its source.
  bool is_paused = false;
};

/// A look at a member's clock. The offset lies within [remote_sent - local_received, remote + resolution -
/// local_sent], where remote_sent is `remote` when the member said only one time.
struct ClockReading {
  std::string member;
  std::string source;  ///< "redis_time", "http_date", "ntp", "stamp", ...
  RequestTimes asked;
  WallTime local_sent;
  WallTime local_received;
  WallTime remote;           ///< what the member's clock said, truncated to its resolution
  Nanoseconds resolution{};  ///< 1 s for an HTTP Date, 1 us for Redis TIME
  /// What it said when its answer left (T3 of a four-timestamp exchange).
  std::optional<WallTime> remote_sent = std::nullopt;
};

/// What a member says of its own clock. Offsets are of its clock ahead of true time.
struct ClockState {
  std::string member;
  std::string source;  ///< "ntp", "chrony", "kernel", "stamp"
  RequestTimes asked;
  std::optional<bool> synchronised;
  std::optional<Nanoseconds> offset;  ///< as it estimates it
  std::optional<Nanoseconds> bound;   ///< the truth lies within offset +- bound, as it claims
  std::optional<int> leap;            ///< a leap second to come: 1 inserted, -1 deleted, 0 none
  std::optional<std::uint32_t> stratum;
  std::optional<double> frequency_error;  ///< of its oscillator, in parts (1e-6 is 1 ppm)
};

/// The clocks of this machine at one instant: what tells a step from a slew and from a suspension.
struct LocalClocks {
  SteadyTime steady;       ///< CLOCK_MONOTONIC
  WallTime wall;           ///< CLOCK_REALTIME
  Nanoseconds boottime{};  ///< CLOCK_BOOTTIME; runs on while the machine is suspended
};

/// A number of one system that no signal judges (an alarm raised, a Sentinel in tilt); exported as it is.
struct Reading {
  const MetricFamily* family;
  std::vector<std::pair<std::string, std::string>> labels;  ///< besides system and target
  double value = 0;
  std::string detail =
      {};  ///< what the number leaves out, for pages and the journal: a name, an offset, a reason
};

/// Why a part of a target is not monitored: the `reason` label of quorumwatch_target_incomplete.
enum class GapReason : std::uint8_t {
  none,         ///< nothing is hidden
  permission,   ///< the account lacks a privilege
  timeout,      ///< the reply did not arrive in time
  limit,        ///< one of the daemon's size limits was reached
  missing,      ///< something named in the configuration does not exist
  unreadable,   ///< the data cannot be parsed
  unavailable,  ///< the request failed: a server error or a lost connection
  unsupported,  ///< the server's version or settings do not provide the data
};

/// A problem for the operator to fix, as a sentence that includes the fix.
struct Warning {
  std::string member;  ///< empty: the whole target
  std::string text;
  /// What is not monitored because of the problem ("queues", "locks"); empty for a hint that hides nothing.
  /// A fixed word, never a name: it becomes a label value and is kept in anonymous recordings.
  std::string part = {};
  GapReason reason = GapReason::none;
  bool operator==(const Warning&) const = default;
};

/// A member that responded. A probe round succeeds if there is one.
struct Responded {
  std::string member;     ///< empty: the target has no named members, or an old recording does not name it
  bool by_alias = false;  ///< the server responded only at another member's address
};

/// A member that could not be asked, and why. Unknown is a state: its claim is not "not leader".
struct Unanswered {
  std::string member;
  RequestTimes asked;
  Error error;
  /// The scope that others say it belongs to. It is missed there, and wherever it has spoken before.
  std::string scope = {};
};

enum class Fencing : std::uint8_t {
  fenced,    ///< a deposed leader cannot commit (raft, zab): harmless to the data
  unfenced,  ///< every leader takes writes (PostgreSQL, Redis): a second one loses data
};

/// For Traits::settling, where even the shortest overlap is harm.
inline constexpr Nanoseconds kNeverSettling{-1};

/// What Kubernetes reports about the Pod that a member runs in.
struct MemberPod {
  std::string member;
  std::string node;      ///< empty: the Pod is not scheduled
  bool overdue = false;  ///< still terminating after its grace period
  bool operator==(const MemberPod&) const = default;
};

/// What is known of the system itself, so that signals need no table of systems.
struct Traits {
  Fencing fencing = Fencing::unfenced;
  /// How long the system takes at least to notice a dead leader (etcd: election time-out).
  Nanoseconds failure_detection{};
  /// How long two claims are normal after a fail-over (etcd: two election time-outs; Sentinel: until it
  /// demotes the old one).
  Nanoseconds settling{};
  ConsumerDetail consumers = {};
  /// Of the consensus protocol, as read from the target or configured: what the round trip is held against.
  std::optional<Nanoseconds> election_timeout = std::nullopt;
  std::optional<Nanoseconds> heartbeat_interval = std::nullopt;
  /// Others draw epochs from the same counter (Sentinels that watch several primaries, shards), so that
  /// only a change of leader is an election, and epochs which are left out say nothing.
  bool shared_epochs = false;
  /// Whom a clock offset hurts, by name of a profile ("cockroachdb"); empty: the default limits.
  std::string clock_profile = {};
  /// How long a fail-over may leave it without a leader by its own design; nothing: it is not known.
  std::optional<Nanoseconds> failover_time = std::nullopt;
  /// False: a leader that is stopped in order looks like one that fails, so no election has a known cause.
  bool shows_causes = true;
  /// A working leader always reports its role, so time in which all claims are unknown counts as leaderless.
  bool leader_reports_itself = false;
  /// The host, as in the addresses of the members, on which this daemon runs. Empty if no member runs there.
  /// Set by Target, not by probes.
  std::string own_host = {};
  /// A leader reports why it was elected (LeadershipClaim::elected), so an election is counted once the
  /// winner has confirmed it, unless the winner is unreachable.
  bool leader_reports_cause = false;
  /// A healthy election may use several epochs, so skipped epochs are not failed elections.
  bool skips_epochs = false;
  std::vector<MemberPod> pods = {};  ///< empty unless the members were discovered in Kubernetes
  /// The queues were not listed in this round, to limit the load on the server. Those of the last listing
  /// still count as measured.
  bool listing_deferred = false;
  /// Replicated queues without facts in this round, because the probe reports only those that are worst off.
  std::uint32_t omitted_scopes = 0;
  bool lists_risks = false;  ///< Question::risks was set in this round. Set by Target, not by probes.
  /// Set by a failover manager (Patroni). A hash that identifies the server that it runs as primary.
  std::uint32_t managed_primary = 0;
  /// How long a failover that the members do not show may interrupt the service, as behind a virtual address.
  /// It comes from the configuration, or from a recognised managed service.
  std::optional<Nanoseconds> external_failover_time = std::nullopt;
  bool managed_service = false;  ///< a provider runs all members, so none is on the user's hosts
  /// The members that respond list every queue and consumer group, unless a gap says otherwise. If false, the
  /// listing is complete only while all members respond.
  bool lists_all_consumers = false;
  /// The probe has read the evidence with which the servers show writes that fail or hang, so the lack of a
  /// write check is no blind spot.
  bool observes_writes = false;
};

/// All that one look at a target found out.
struct Facts {
  // Not inline, because the code for all the lists would be compiled in every probe.
  Facts();
  Facts(const Facts&);
  Facts(Facts&&) noexcept;
  Facts& operator=(const Facts&);
  Facts& operator=(Facts&&) noexcept;
  ~Facts();

  Traits traits;
  std::vector<LeadershipClaim> claims;
  std::vector<Membership> memberships;
  std::vector<ReplicaPosition> positions;
  std::vector<ConsumerGroup> groups;
  std::vector<TopicLog> topics;
  std::vector<OffsetAt> offsets;
  std::vector<FirstReadable> first_readable;
  std::vector<RoundTrip> round_trips;
  std::vector<PacketTrain> trains;
  std::vector<ClockReading> clocks;
  std::vector<ClockState> clock_states;
  std::vector<LocalClocks> local_clocks;
  std::vector<Reading> readings;
  std::vector<Warning> warnings;
  std::vector<Unanswered> unanswered;
  std::vector<Grant> grants;
  std::vector<LockClaim> lock_claims;
  std::vector<Backlog> backlogs;
  std::vector<ClusterView> views;
  std::vector<WriterState> writers = {};
  std::vector<WatchedName> names = {};
  std::vector<NameAnswer> name_answers = {};
  std::vector<ProxyBackend> backends = {};
  std::vector<ShardReplicas> shard_replicas = {};
  std::vector<Responded> responded = {};
  std::vector<PeerTraffic> peer_traffic = {};
  std::vector<ServiceResult> service = {};
  std::vector<PendingWork> pending_work = {};
  std::vector<MemberProcess> processes = {};
  std::vector<DataHistory> histories = {};
  std::vector<ReplacedHistory> replaced_histories = {};
  std::vector<AppliedState> applied_states = {};
  /// What no other fact expresses, and what other daemons have shared. daemon/alerting/causes derives the
  /// rest.
  Observations observations = {};
  std::vector<Requirement> requirements = {};     ///< only if Question::risks is set
  std::vector<RiskySetting> risky_settings = {};  ///< likewise
  std::vector<Headroom> headroom = {};
  std::vector<MemberRoundTrip> member_round_trips = {};
  std::vector<TopicSize> topic_sizes = {};
  std::vector<WriteCounts> write_counts = {};
  std::vector<DiscardedWrites> discarded_writes = {};

  /// Appends what `other` found out; the traits stay.
  void append(Facts&& other);
  FactCounts counts() const;
};

/// All of its lists, for whoever treats them alike.
inline constexpr auto kFactLists = std::make_tuple(
    &Facts::claims, &Facts::memberships, &Facts::positions, &Facts::groups, &Facts::topics, &Facts::offsets,
    &Facts::first_readable, &Facts::round_trips, &Facts::trains, &Facts::clocks, &Facts::clock_states,
    &Facts::local_clocks, &Facts::readings, &Facts::warnings, &Facts::unanswered, &Facts::grants,
    &Facts::lock_claims, &Facts::backlogs, &Facts::views, &Facts::writers, &Facts::names,
    &Facts::name_answers, &Facts::backends, &Facts::shard_replicas, &Facts::responded, &Facts::peer_traffic,
    &Facts::service, &Facts::pending_work, &Facts::processes, &Facts::histories, &Facts::replaced_histories,
    &Facts::applied_states, &Facts::observations, &Facts::requirements, &Facts::risky_settings,
    &Facts::headroom, &Facts::member_round_trips, &Facts::topic_sizes, &Facts::write_counts,
    &Facts::discarded_writes);

/// The position of a list in kFactLists: `fact_list_index(&Facts::warnings)`.
template <class Fact>
constexpr std::size_t fact_list_index(std::vector<Fact> Facts::* /*list*/) {
  const auto matches = std::apply(
      [](auto... list) { return std::array{std::is_same_v<decltype(list), std::vector<Fact> Facts::*>...}; },
      kFactLists);
  std::size_t index = 0;
  while (!matches.at(index)) ++index;
  return index;
}

}  // namespace qw
