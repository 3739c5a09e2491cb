#pragma once
#include <array>
#include <concepts>
#include <string>
#include <string_view>
#include <type_traits>

#include "daemon/core/model/round.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/history/recording/run.hpp"

/// The recorded fields of each fact, by name and in order. The writer, the reader and the renamer share this
/// description. README.md explains the format.
///
/// A field may be added anywhere. Existing fields must keep their name, order and default, because every
/// later version reads old recordings (tests/unit/history/recording/old).
namespace qw::recording {

/// Between the elements of a list, and between the fields of one element, by how deep the list lies. The
/// deepest lists hold only numbers.
inline constexpr std::string_view kBetweenElements = ",;+";
inline constexpr std::string_view kBetweenFields = ":/";
/// These and all control characters are percent-encoded. The second set applies within lists.
inline constexpr std::string_view kEscaped = " %", kEscapedInLists = " %,;:/";

/// The kind of a text field, for anonymisation.
enum class Text : std::uint8_t {
  word,  ///< a fixed word of the program, such as a method; never replaced
  target,
  member,
  cluster,  ///< an ID, or a server's own name
  group,
  topic,
  other,  ///< any text from a server
  scope,
};

template <class T, class Fact>
concept Is = std::same_as<std::remove_const_t<T>, Fact>;

template <std::size_t size>
using Words = std::array<std::string_view, size>;

/// The words for the values of an enumeration, in order.
template <class Enum>
inline constexpr std::nullptr_t kWordsOf{};
template <>
inline constexpr Words<4> kWordsOf<ClientWrites>{"unreported", "none", "possible", "some"};
template <>
inline constexpr auto kWordsOf<Operation> = kOperationNames;
template <>
inline constexpr auto kWordsOf<DiskFault> = kDiskFaultNames;
template <>
inline constexpr auto kWordsOf<Step> = kStepNames;
template <>
inline constexpr auto kWordsOf<Outcome> = kOutcomeNames;
template <>
inline constexpr Words<4> kWordsOf<ServiceOutcome>{"skipped", "succeeded", "refused", "unavailable"};
template <>
inline constexpr Words<3> kWordsOf<NameRecordType>{"ipv4", "ipv6", "alias"};
template <>
inline constexpr Words<7> kWordsOf<ServerHealth>{"unknown", "up",       "failing",   "unchecked",
                                                 "down",    "disabled", "unresolved"};
template <>
inline constexpr Words<4> kWordsOf<BackendExpectation>{"automatic", "all_up", "one_up", "ignore"};
template <>
inline constexpr Words<4> kWordsOf<Balancing>{"unknown", "selections", "sessions", "nothing"};
template <>
inline constexpr Words<4> kWordsOf<PeerState>{"unknown", "alive", "dead", "partitioned"};
template <>
inline constexpr Words<6> kWordsOf<QueueUse>{"work",         "unread",   "parking",
                                             "dead_letters", "delaying", "reply"};
template <>
inline constexpr Words<4> kWordsOf<UseBasis>{"stated", "listed", "name", "settings"};
template <>
inline constexpr Words<4> kWordsOf<QueueState>{"up", "down", "gone", "unmeasured"};
template <>
inline constexpr auto kWordsOf<GapReason> = kGapReasonNames;
template <>
inline constexpr auto kWordsOf<ErrorStep> = kErrorStepNames;
template <>
inline constexpr Words<3> kWordsOf<Claim>{"unknown", "not_leader", "leader"};
template <>
inline constexpr Words<3> kWordsOf<ReportedCause>{"unknown", "planned", "unplanned"};
template <>
inline constexpr Words<3> kWordsOf<Role>{"unknown", "leader", "replica"};
template <>
inline constexpr Words<3> kWordsOf<Link>{"unknown", "up", "down"};
template <>
inline constexpr Words<3> kWordsOf<PositionUnit>{"bytes", "entries", "timestamp"};
template <>
inline constexpr Words<2> kWordsOf<Fencing>{"fenced", "unfenced"};
template <>
inline constexpr Words<5> kWordsOf<ConsumerState>{"unknown", "stable", "rebalancing", "empty", "dead"};
template <>
inline constexpr Words<5> kWordsOf<Readiness>{"derived", "ready", "behind", "down", "unknown"};
template <>
inline constexpr Words<3> kWordsOf<IfUnmet>{"harm", "unknown", "notice"};
template <>
inline constexpr Words<3> kWordsOf<Takeover>{"none", "lossless", "asynchronous"};
template <>
inline constexpr Words<4> kWordsOf<Look::About>{"members", "offsets", "reads", "trains"};

/// The first word of a fact's line, in the order of kFactLists.
inline constexpr std::array<std::string_view, std::tuple_size_v<decltype(kFactLists)>> kFactWords{
    "claim",
    "members",
    "position",
    "group",
    "topic",
    "offset",
    "readable",
    "trip",
    "train",
    "clock",
    "state",
    "clocks",
    "reading",
    "warning",
    "unanswered",
    "grant",
    "lock_claim",
    "backlog",
    "view",
    "writer",
    "name",
    "name_answer",
    "backend",
    "shards",
    "responded",
    "traffic",
    "service",
    "pending",
    "process",
    "history",
    "replaced_history",
    "applied",
    "observation",
    "requirement",
    "risky_setting",
    "headroom",
    "member_trip",
    "topic_size",
    "write_counts",
    "discarded"};

// `io(NAME, FIELD, DEFAULT)`; a field that has its default is not written. A list element begins with a field
// that is never missing.

void fields(auto& io, Is<Run> auto& x) {
  io("began", x.began);
  io("line", x.line);
  io.text("version", x.version, Text::word);
}

/// The first line of a round. All other times are relative to `started` and `at`.
struct Head {
  std::string system, target;
  std::uint64_t number = 0;
  SteadyTime started;
  WallTime at;
  Nanoseconds took{};
  bool new_members = false;
  std::string reason;   ///< why the probe could not run
  bool failed = false;  ///< no member responded; releases up to 0.2.0 do not write it
};
void fields(auto& io, Is<Head> auto& x) {
  io.text("system", x.system, Text::word);
  io.text("target", x.target, Text::target);
  io("number", x.number);
  io("started", x.started);
  io("at", x.at);
  io("took", x.took);
  io("new_members", x.new_members);
  io.text("reason", x.reason, Text::other);
  io("failed", x.failed);
}

/// `until` is counted by the facts that follow.
void fields(auto& io, Is<Look> auto& x) {
  io("about", x.about);
  io.text("member", x.member, Text::member);
  io("ended", x.ended);
}

void fields(auto& io, Is<MemberPod> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("node", x.node, Text::member);
  io("overdue", x.overdue);
}

void fields(auto& io, Is<Traits> auto& x) {
  io("fencing", x.fencing, Fencing::unfenced);
  io("failure_detection", x.failure_detection);
  io("settling", x.settling);
  io("worst_partitions", x.consumers.worst_partitions, 3U);
  io("series_limit", x.consumers.series_limit, 20'000U);
  io("window", x.consumers.window, Nanoseconds(std::chrono::minutes(1)));
  io("kafka_lag_exporter_names", x.consumers.kafka_lag_exporter_names);
  io("election_timeout", x.election_timeout);
  io("heartbeat_interval", x.heartbeat_interval);
  io("shared_epochs", x.shared_epochs);
  io.text("clock_profile", x.clock_profile, Text::word);
  io("failover_time", x.failover_time);
  io("shows_causes", x.shows_causes, true);
  io("leader_reports_itself", x.leader_reports_itself);
  io.text("own_host", x.own_host, Text::member);
  io("pods", x.pods);
  io("leader_reports_cause", x.leader_reports_cause);
  io("skips_epochs", x.skips_epochs);
  io("listing_deferred", x.listing_deferred);
  io("omitted_scopes", x.omitted_scopes);
  io("lists_risks", x.lists_risks);
  io("managed_primary", x.managed_primary);
  io("external_failover_time", x.external_failover_time);
  io("managed_service", x.managed_service);
  io("lists_all_consumers", x.lists_all_consumers);
  io("observes_writes", x.observes_writes);
}

void fields(auto& io, Is<LeadershipClaim> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io("claim", x.claim);
  io.text("lineage", x.tenure.lineage, Text::cluster);
  io("epoch", x.tenure.epoch);
  io.text("token", x.tenure.token, Text::cluster);
  io.text("follows", x.follows, Text::member);
  io("names_leader", x.names_leader, true);
  io("hears_leader", x.hears_leader);
  io("votes", x.votes, true);
  io("abstains", x.abstains);
  io("may_lead", x.may_lead, true);
  io("campaigning", x.campaigning);
  io("handing_over", x.handing_over);
  io.text("scope", x.scope, Text::scope);
  io.text("progress", x.progress, Text::other);
  io.text("incarnation", x.incarnation, Text::cluster);
  io.text("departed", x.departed, Text::member);
  io("refuses_clients", x.refuses_clients);
  io("lists_replicas", x.lists_replicas);
  io("fences_itself", x.fences_itself);
  io("elected", x.elected);
  io("stores_shards", x.stores_shards);
  io("shard_stores", x.shard_stores);
  io("holds_lock", x.holds_lock);
  io("slow_sync", x.slow_sync);
}

void fields(auto& io, Is<Membership> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io.text("lineage", x.lineage, Text::cluster);
  io("voters", x.voters);
  io("learners", x.learners);
  io("heard_from", x.heard_from);
  io("quorum", x.quorum);
  io.text("scope", x.scope, Text::scope);
}

void fields(auto& io, Is<PeerConnection> auto& x) {
  io("adds_voter", x.adds_voter);
  io.text("peer", x.peer, Text::cluster);
  io.text("received", x.received, Text::other);
}

void fields(auto& io, Is<PeerTraffic> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io("confirmed", x.confirmed);
  io("longest_pause", x.longest_pause);
  io("connections", x.connections);
}

void fields(auto& io, Is<ResourceView> auto& x) {
  io("runs_here", x.runs_here);
  io.text("scope", x.scope, Text::scope);
  io.text("node", x.node, Text::cluster);
}

void fields(auto& io, Is<PeerView> auto& x) {
  io("state", x.state);
  io.text("node", x.node, Text::cluster);
  io.text("address", x.address, Text::member);
  io.text("heartbeat", x.heartbeat, Text::other);
  io("replacing", x.replacing);
}

void fields(auto& io, Is<ClusterView> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io.text("source", x.source, Text::word);
  io.text("lineage", x.lineage, Text::cluster);
  io.text("node", x.node, Text::cluster);
  io("lists_peers", x.lists_peers);
  io("peers", x.peers);
  io("heartbeat_timeout", x.heartbeat_timeout);
  io("alive", x.alive);
  io("nodes", x.nodes);
  io("needs_majority", x.needs_majority);
  io("serving", x.serving);
  io.text("reason", x.reason, Text::other);
  io("accepts_writes", x.accepts_writes);
  io("committed", x.committed);
  io.text("side", x.side, Text::cluster);
  io.text("own_writes", x.own_writes, Text::other);
  io("sharded", x.sharded);
  io("lacks_replicas", x.lacks_replicas);
  io("unfenced_resources", x.unfenced_resources);
}

void fields(auto& io, Is<Fork> auto& x) {
  io.text("lineage", x.lineage, Text::cluster);
  io("position", x.position);
}

void fields(auto& io, Is<ReplicaPosition> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("reported_by", x.reported_by, Text::member);
  io("asked", x.asked);
  io("role", x.role);
  io.text("lineage", x.lineage, Text::cluster);
  io("position", x.position);
  io("unit", x.unit);
  io("data_until", x.data_until);
  io("link", x.link);
  io("delay", x.delay);
  io("forked_from", x.forked_from);
  io.text("scope", x.scope, Text::scope);
  io("diverged", x.diverged);
  io("told_lag", x.told_lag);
  io("file_span", x.file_span);
  io("committed", x.committed);
  io("writes", x.writes);
  io.text("source", x.source, Text::member);
  io("source_position", x.source_position);
  io("received", x.received);
  io.text("address", x.address, Text::member);
  io("is_paused", x.is_paused);
}

void fields(auto& io, Is<Commit> auto& x) {
  io("partition", x.partition);
  io("committed", x.committed);
}

void fields(auto& io, Is<PartitionOwner> auto& x) {
  io("partitions", x.partitions);
  io.text("client_id", x.client_id, Text::other);
  io.text("host", x.host, Text::member);
}

void fields(auto& io, Is<GroupTopic> auto& x) {
  io.text("topic", x.topic, Text::topic);
  io("commits", x.commits);
  io("assigned", x.assigned);
  io("subscribed", x.subscribed);
  io("owners", x.owners);
}

void fields(auto& io, Is<ConsumerGroup> auto& x) {
  io.text("name", x.name, Text::group);
  io("asked", x.asked);
  io.text("coordinator", x.coordinator, Text::member);
  io("state", x.state);
  io("members", x.members);
  io("reads_on", x.reads_on);
  io("generation", x.generation);
  io("topics", x.topics);
}

void fields(auto& io, Is<PartitionLog> auto& x) {
  io("partition", x.partition);
  io("leaderless", x.leaderless);
  io("end", x.end);
  io("stable_end", x.stable_end);
  io("start", x.start);
  io("asked_end", x.asked_end);
}

void fields(auto& io, Is<TopicLog> auto& x) {
  io.text("topic", x.topic, Text::topic);
  io.text("identity", x.identity, Text::cluster);
  io("retention", x.retention);
  io("retention_bytes", x.retention_bytes);
  io("compacted", x.compacted);
  io("deletes", x.deletes, true);
  io("producers_stamp", x.producers_stamp);
  io("may_have_transactions", x.may_have_transactions, true);
  io("partitions", x.partitions);
}

void fields(auto& io, Is<TopicSize> auto& x) {
  io.text("topic", x.topic, Text::topic);
  io("produced", x.produced);
  io("retained", x.retained);
}

void fields(auto& io, Is<OffsetAt> auto& x) {
  io.text("topic", x.question.topic, Text::topic);
  io("partition", x.question.partition);
  io("at", x.question.at);
  io("asked", x.asked);
  io("asked_wall", x.asked_wall);
  io("offset", x.offset);
  io("timestamp", x.timestamp);
}

void fields(auto& io, Is<FirstReadable> auto& x) {
  io.text("topic", x.question.topic, Text::topic);
  io("partition", x.question.partition);
  io("from", x.question.from);
  io("asked", x.asked);
  io("offset", x.offset);
  io("until", x.until);
}

void fields(auto& io, Is<RoundTrip> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("method", x.method, Text::word);
  io("asked", x.asked);
  io("value", x.value);
  io("error", x.error);
  io.text("path", x.path, Text::member);
  io("held", x.held);
  io("send_lag", x.send_lag);
}

void fields(auto& io, Is<PacketTrain> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("method", x.method, Text::word);
  io.text("path", x.path, Text::member);
  io("asked", x.asked);
  io("sent", x.sent);
  io("received", x.received);
  io("lost_forward", x.lost_forward);
  io("lost_backward", x.lost_backward);
  io("lost_at", x.lost_at);
  io("last_sent", x.last_sent);
  io("duplicates", x.duplicates);
  io("reordered", x.reordered);
  io("late", x.late);
  io("disturbed", x.disturbed);
  io("extra", x.extra);
  io.text("degraded_from", x.degraded_from, Text::word);
}

void fields(auto& io, Is<ClockReading> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("source", x.source, Text::word);
  io("asked", x.asked);
  io("local_sent", x.local_sent);
  io("local_received", x.local_received);
  io("remote", x.remote);
  io("resolution", x.resolution);
  io("remote_sent", x.remote_sent);
}

void fields(auto& io, Is<ClockState> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("source", x.source, Text::word);
  io("asked", x.asked);
  io("synchronised", x.synchronised);
  io("offset", x.offset);
  io("bound", x.bound);
  io("leap", x.leap);
  io("stratum", x.stratum);
  io("frequency_error", x.frequency_error);
}

void fields(auto& io, Is<LocalClocks> auto& x) {
  io("steady", x.steady);
  io("wall", x.wall);
  io("boottime", x.boottime);
}

void fields(auto& io, Is<Reading> auto& x) {
  io.family("family", x.family);
  io.labels("labels", x.labels);
  io("value", x.value);
  io.text("detail", x.detail, Text::other);
}

void fields(auto& io, Is<Warning> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("text", x.text, Text::other);
  io.text("part", x.part, Text::word);
  io("reason", x.reason);
}

void fields(auto& io, Is<Responded> auto& x) {
  io.text("member", x.member, Text::member);
  io("by_alias", x.by_alias);
}

void fields(auto& io, Is<Unanswered> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io.error(x.error);
  io.text("scope", x.scope, Text::scope);
}

void fields(auto& io, Is<Grant> auto& x) {
  io.text("scope", x.scope, Text::scope);
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io.text("holder", x.holder, Text::member);
  io.text("tenure", x.tenure, Text::cluster);
  io("token", x.token);
  io.text("lineage", x.lineage, Text::cluster);
  io("token_counts", x.token_counts);
  io("ttl", x.ttl);
  io("left", x.left);
  io("delay", x.delay);
  io("renewed", x.renewed);
  io("age", x.age);
  io("released", x.released);
  io("handing_over", x.handing_over);
  io("seen_held", x.seen_held);
}

void fields(auto& io, Is<LockClaim> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("scope", x.scope, Text::scope);
  io("asked", x.asked);
  io("leads", x.leads);
  io("holds", x.holds);
  io("lock_asked", x.lock_asked);
  io.text("holder", x.holder, Text::member);
  io("ttl", x.ttl);
}

void fields(auto& io, Is<Backlog> auto& x) {
  io.text("topic", x.topic, Text::topic);
  io.text("group", x.group, Text::group);
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io("use", x.use);
  io("waiting", x.waiting);
  io("counted", x.counted, true);
  io("unacknowledged", x.unacknowledged);
  io("consumers", x.consumers);
  io("oldest", x.oldest);
  io("oldest_exact", x.oldest_exact, true);
  io.text("lineage", x.lineage, Text::cluster);
  io("added", x.added);
  io("done", x.done);
  io("redelivered", x.redelivered);
  io("lost", x.lost);
  io("undeliverable", x.undeliverable);
  io("deliveries", x.deliveries);
  io.text("message", x.message, Text::other);
  io("held", x.held);
  io.text("holder", x.holder, Text::other);
  io("state", x.state);
  io("basis", x.basis);
  io("floor", x.floor);
  io("asks_for_more", x.consumer_is_waiting);
  io("evicts", x.evicts);
  io("dropped", x.dropped);
  io("failed", x.failed);
  io("retrying", x.retrying);
  io("retried_for", x.retried_for);
  io("keeps_failing", x.keeps_failing);
  io("had_consumer", x.had_consumer);
  io("has_grown", x.has_grown);
  io("unmoved", x.unmoved);
  io("discovered", x.is_discovered);
}

void fields(auto& io, Is<TransactionRange> auto& x) {
  io("last", x.last);
  io("first", x.first);
  io.text("origin", x.origin, Text::cluster);
  io.text("stream", x.stream, Text::cluster);
  io("applied", x.applied);
}

void fields(auto& io, Is<ReplicationChannel> auto& x) {
  io("receives", x.receives);
  io("applies", x.applies);
  io("connecting", x.connecting);
  io.text("address", x.address, Text::member);
  io.text("origin", x.origin, Text::cluster);
  io.text("error", x.error, Text::other);
  io("behind", x.behind);
  io("delay", x.delay);
  io.text("name", x.name, Text::cluster);
  io("log_position", x.log_position);
  io("has_until", x.has_until);
  io("received_position", x.received_position);
  io("unapplied", x.unapplied);
  io("awaits_backup", x.awaits_backup);
}

void fields(auto& io, Is<WriterState> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io.text("identity", x.identity, Text::cluster);
  io.text("origin", x.origin, Text::cluster);
  io("writable", x.writable);
  io("may_lead", x.may_lead, true);
  io("elected", x.elected);
  io("multi_primary", x.multi_primary);
  io("uptime", x.uptime);
  io("channels_known", x.channels_known, true);
  io("channels", x.channels);
  io("replicating", x.replicating);
  io("told_lag", x.told_lag);
  io("transactions_known", x.transactions_known);
  io("transactions", x.transactions);
  io("logged", x.logged);
  io("unacknowledged", x.unacknowledged);
  io("acknowledged", x.acknowledged);
  io("committing", x.committing);
  io("log_position", x.log_position);
}

void fields(auto& io, Is<NameRecord> auto& x) {
  io("type", x.type);
  io.text("value", x.value, Text::other);
  io("is_private", x.is_private);
}

void fields(auto& io, Is<WatchedName> auto& x) {
  io.text("name", x.name, Text::other);
  io("failover_budget", x.failover_budget);
  io("alias_moves", x.alias_moves);
  io("follows", x.follows);
  io.text("leader", x.leader, Text::member);
  io("leader_addresses", x.leader_addresses);
  io("other_addresses", x.other_addresses);
  io("resolvers", x.resolvers);
}

void fields(auto& io, Is<NameAnswer> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io.text("name", x.name, Text::other);
  io("authoritative", x.authoritative);
  io("exists", x.exists, true);
  io("records", x.records);
  io("shortest_ttl", x.shortest_ttl);
  io("longest_ttl", x.longest_ttl);
  io("address_ttl", x.address_ttl);
  io.text("zone", x.zone, Text::other);
  io("serial", x.serial);
}

void fields(auto& io, Is<BackendServer> auto& x) {
  io("health", x.health);
  io.text("name", x.name, Text::member);
  io.text("address", x.address, Text::member);
  io("backup", x.backup);
  io("warming", x.warming);
  io("weight", x.weight);
  io("sessions", x.sessions);
  io("chosen", x.chosen);
  io("answers", x.answers);
  io("failures", x.failures);
  io("undecided", x.undecided);
}

void fields(auto& io, Is<ProxyBackend> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io.text("name", x.name, Text::other);
  io("expect", x.expect);
  io("balancing", x.balancing);
  io("used", x.used);
  io("servers", x.servers);
  io("most_up", x.most_up);
}

void fields(auto& io, Is<ShardReplica> auto& x) {
  io("primary_position", x.primary_position);
  io("position", x.position);
  io.text("shard", x.shard, Text::scope);
}

void fields(auto& io, Is<ShardReplicas> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io("behind", x.behind);
}

void fields(auto& io, Is<ServiceResult> auto& x) {
  io.text("member", x.member, Text::member);
  io("operation", x.operation);
  io("outcome", x.outcome);
  if (x.outcome != ServiceOutcome::skipped) io("asked", x.asked);
  io("reported", x.reported);
  io("essential", x.essential);
  io.text("reason", x.reason, Text::other);
  io("disk", x.disk);
  io("blocked", x.blocked);
  io("limited", x.limited);
  io("may_be_routine", x.may_be_routine);
  io.text("ended_by", x.ended_by, Text::other);
}

void fields(auto& io, Is<PendingWork> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io("operation", x.operation);
  io("essential", x.essential);
  io.text("what", x.what, Text::other);
  io("waiting", x.waiting);
  io.text("progress", x.progress, Text::other);
  io("on_disk", x.on_disk);
  io("may_be_routine", x.may_be_routine);
  io("limited", x.limited);
  io("needs_progress", x.needs_progress);
  io("is_unblocked", x.is_unblocked);
}

void fields(auto& io, Is<WriteCounts> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io("essential", x.essential);
  io.text("what", x.what, Text::other);
  io("refused", x.refused);
  io("completed", x.completed);
  io("limited", x.limited);
}

void fields(auto& io, Is<DiscardedWrites> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("scope", x.scope, Text::scope);
  io("ago", x.ago);
  io.text("what", x.what, Text::other);
}

void fields(auto& io, Is<MemberProcess> auto& x) {
  io.text("member", x.member, Text::member);
  io("asked", x.asked);
  io.text("run", x.run, Text::cluster);
  io("uptime", x.uptime);
}

void fields(auto& io, Is<DataHistory> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("scope", x.scope, Text::scope);
  io.text("identity", x.identity, Text::cluster);
  io("position", x.position);
  io("portable", x.portable);
  io("resettable", x.resettable);
  io.text("unit", x.unit, Text::word);
}

void fields(auto& io, Is<ReplacedHistory> auto& x) {
  io("ago", x.ago);
  io.text("scope", x.scope, Text::scope);
  io.text("identity", x.identity, Text::cluster);
  io("position", x.position);
}

void fields(auto& io, Is<AppliedState> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("lineage", x.lineage, Text::cluster);
  io("position", x.position);
  io("changes", x.changes);
}

void fields(auto& io, Is<Observation> auto& x) {
  io.text("origin", x.origin, Text::member);
  io.text("observer", x.observer, Text::member);
  io.text("reporter", x.reporter, Text::member);
  io.text("system", x.system, Text::other);
  io.text("target", x.target, Text::target);
  io.text("member", x.member, Text::member);
  io.text("host", x.host, Text::member);
  io("step", x.step, Step::probe);
  io("outcome", x.outcome);
  if (!x.origin.empty()) {
    io("since", x.since);
    io("at", x.at);
  }
  io("value", x.value);
  io.text("detail", x.detail, Text::other);
}

void fields(auto& io, Is<RequiredMember> auto& x) {
  io("readiness", x.readiness);
  io.text("member", x.member, Text::member);
  io("weight", x.weight, 1U);
}

void fields(auto& io, Is<Requirement> auto& x) {
  io.text("scope", x.scope, Text::scope);
  io("members", x.members);
  io("needed", x.needed, 1U);
  io.text("trigger", x.trigger, Text::member);
  io("if_unmet", x.if_unmet);
  io.text("consequence", x.consequence, Text::other);
  io.text("remedy", x.remedy, Text::other);
  io("takeover", x.takeover);
  io("redundant", x.redundant, true);
  io.text("store_system", x.store_system, Text::word);
  io.text("store_target", x.store_target, Text::target);
  io("more_scopes", x.more_scopes);
  io("as_of", x.as_of);
  io.text("risk", x.risk, Text::word);
  io("pause", x.pause);
}

void fields(auto& io, Is<RiskySetting> auto& x) {
  io.text("setting", x.setting, Text::word);
  io.text("text", x.text, Text::other);
}

void fields(auto& io, Is<Headroom> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("resource", x.resource, Text::word);
  io("used", x.used);
  io("limit", x.limit);
  io.text("detail", x.detail, Text::other);
}

void fields(auto& io, Is<MemberRoundTrip> auto& x) {
  io.text("member", x.member, Text::member);
  io.text("peer", x.peer, Text::member);
  io.text("source", x.source, Text::word);
  io("value", x.value);
}

}  // namespace qw::recording
