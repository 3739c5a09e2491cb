#include "probes/systems/redis/redis_facts.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"
#include "probes/common/readings.hpp"
#include "probes/systems/redis/redis_following.hpp"

namespace qw::probes {

using wire::RedisRole;

const MetricFamily kSentinelTilt{metric::kSentinelTilt,
                                 MetricType::gauge,
                                 "1 if the Sentinel is in TILT mode, in which it monitors but does not act.",
                                 "member",
                                 {.when = journal::FaultWhen::not_zero,
                                  .kind = journal::Kind::quorum,
                                  .severity = journal::Severity::critical,
                                  .alert = "QuorumwatchNoFailOver",
                                  .what = "tilt",
                                  .text = "Sentinel is in TILT mode and will not start a failover",
                                  .needs_all = true}};
const MetricFamily kSentinelQuorum{
    "quorumwatch_sentinel_quorum", MetricType::gauge,
    "Number of Sentinels that must agree that the master is down, as configured on this Sentinel.", "member"};
const MetricFamily kSentinelQuorumReachable{
    metric::kSentinelQuorumReachable,
    MetricType::gauge,
    "1 if this Sentinel can reach enough of the master's Sentinels "
    "to agree on a failure and authorize a failover.",
    "member",
    {.when = journal::FaultWhen::zero,
     .kind = journal::Kind::quorum,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchNoFailOver",
     .what = "sentinels_unreachable",
     .text = "Sentinel reaches too few other Sentinels to authorize a failover",
     .needs_all = true}};
const MetricFamily kSentinelMasterDown{"quorumwatch_sentinel_master_down", MetricType::gauge,
                                       "1 if this Sentinel considers the master down; kind is subjective "
                                       "(SDOWN, its own view) or objective (ODOWN, a quorum agrees).",
                                       "member kind"};

namespace {

// A master sends its replicas a PING every 10 s by default; without one a link that is up may have no end.
constexpr std::uint64_t kMasterPings = 10;
// A Sentinel asks its master each second.
constexpr Nanoseconds kSentinelPings = std::chrono::seconds(1);

/// Turns what was said into facts, one kind of fact a function.
class FactWriter {
 public:
  FactWriter(std::span<const RedisResponse> said, const RedisNames& names, bool several_shards, Facts& into)
      : names_(names), following_(said, names), several_shards_(several_shards), into_(into) {}

  void operator()(const Unanswered& none) { into_.unanswered.push_back(none); }
  void operator()(const RedisNodeState& node);
  void operator()(const RedisSentinelState& sentinel);

 private:
  void add_claim(const RedisNodeState& node);
  void add_own_position(const RedisNodeState& node);
  void add_positions_of_replicas(const RedisNodeState& master);
  void add_claim(const RedisSentinelState& sentinel);
  void add_membership(const RedisSentinelState& sentinel);
  void add_readings(const RedisSentinelState& sentinel);
  void add_times(const std::string& member, RequestTimes pinged, const std::optional<RedisClock>& clock);

  const RedisNames& names_;
  RedisFollowing following_;
  bool several_shards_;
  Facts& into_;
};

void FactWriter::operator()(const RedisNodeState& node) {
  add_claim(node);
  if (node.role && !node.loading) add_own_position(node);
  if (node.leads() || (node.follows() && node.info.link_up == true)) add_positions_of_replicas(node);
  add_times(node.member, node.pinged, node.clock);
}

void FactWriter::add_claim(const RedisNodeState& node) {
  LeadershipClaim claim;
  claim.member = node.member;
  claim.asked = node.informed;
  claim.names_leader = true;
  claim.votes = false;
  if (several_shards_) {
    claim.names_leader = false;
  } else if (node.leads()) {
    claim.claim = Claim::leader;
    claim.handing_over = node.info.failing_over;
    claim.lists_replicas =
        std::ranges::none_of(node.info.replicas, [this](const wire::RedisReplica& replica) {
          return replica.state == "online" && (replica.offset.value_or(0) == 0 || replica.port == 0 ||
                                               names_.name_of(replica.ip, replica.port).empty());
        });
    claim.fences_itself = node.info.clustered || node.info.good_replicas == 0U;
    // Every promotion mints a replid and every start of a process a run id, so the two together never come
    // back.
    if (!node.info.run_id.empty()) claim.tenure.token = node.info.run_id + "/" + node.tenure;
  } else if (node.follows()) {
    claim.claim = Claim::not_leader;
    claim.follows = following_.leader_of(node);
    claim.names_leader = claim.follows.has_value();
    claim.hears_leader = node.info.link_up == true &&
                         node.info.link_silent_seconds.value_or(0) <= kMasterPings &&
                         (!claim.follows || following_.is_direct(node, *claim.follows));
  }
  into_.claims.push_back(std::move(claim));
}

void FactWriter::add_own_position(const RedisNodeState& node) {
  const wire::RedisInfo& info = node.info;
  // A replica in a full resynchronization has no position of its own any more; master_repl_offset is where
  // its data still is.
  const auto position = node.leads() || !info.replica_offset ? info.repl_offset : info.replica_offset;
  // Dragonfly tells an offset only while the replica is in sync, and an active replica is in no history but
  // its own.
  const bool has_position = position && !info.replid.empty() && node.role != RedisRole::active_replica;
  const bool has_link = !node.leads() && info.link_up.has_value();
  if (!has_position && !has_link) return;
  auto& own = into_.positions.emplace_back();
  own.member = node.member;
  own.reported_by = node.member;
  own.asked = node.informed;
  own.role = node.leads() ? Role::leader : Role::replica;
  if (has_link) own.link = *info.link_up ? Link::up : Link::down;
  if (node.follows()) own.source = names_.leader_at(info.master_host, info.master_port);
  if (!has_position) return;
  own.lineage = info.replid;
  own.position = *position;
  if (!node.leads() && info.replica_offset) own.received = info.read_offset;
  if (node.leads()) own.data_until = node.data_until;
  if (node.leads()) own.writes = node.writes;
  // second_repl_offset is the first byte of the new history, so the old one is shared up to the byte before.
  if (!info.replid2.empty() && info.second_offset && *info.second_offset > 0) {
    own.forked_from = Fork{info.replid2, *info.second_offset - 1};
  }
}

/// What the master was last acknowledged. A replica that still loads has acknowledged nothing that would be a
/// position.
void FactWriter::add_positions_of_replicas(const RedisNodeState& master) {
  for (const wire::RedisReplica& replica : master.info.replicas) {
    if (replica.state != "online" || replica.offset.value_or(0) == 0 || replica.port == 0) continue;
    ReplicaPosition seen;
    seen.member = names_.name_of(replica.ip, replica.port);
    if (seen.member.empty()) continue;  // one of the members, which tell it themselves
    if (!master.leads() && names_.is_member(seen.member)) continue;
    seen.reported_by = master.member;
    seen.asked = master.informed;
    seen.role = Role::replica;
    seen.lineage = master.info.replid;
    seen.position = *replica.offset;
    seen.link = Link::up;
    into_.positions.push_back(std::move(seen));
  }
}

void FactWriter::operator()(const RedisSentinelState& sentinel) {
  add_claim(sentinel);
  add_membership(sentinel);
  add_readings(sentinel);
  add_times(sentinel.member, sentinel.pinged, sentinel.clock);
}

void FactWriter::add_claim(const RedisSentinelState& sentinel) {
  LeadershipClaim claim;
  claim.member = sentinel.member;
  claim.asked = sentinel.informed;
  claim.names_leader = true;
  claim.may_lead = false;
  claim.abstains = !sentinel.master;
  const auto& master = sentinel.master;
  if (master && sentinel.info.tilt != true) {
    claim.claim = Claim::not_leader;
    claim.follows = names_.leader_at(master->ip, master->port, master->run_id);
    claim.hears_leader =
        !master->subjectively_down && master->silent && *master->silent <= 2 * kSentinelPings;
    claim.tenure.lineage = "sentinel:" + master->name;
    claim.tenure.epoch = master->config_epoch;
    claim.campaigning = master->failing_over && !master->forced;
    claim.handing_over = master->forced;
  }
  into_.claims.push_back(std::move(claim));
}

void FactWriter::add_membership(const RedisSentinelState& sentinel) {
  const auto& master = sentinel.master;
  if (!master || !master->other_sentinels) return;
  Membership membership;
  membership.member = sentinel.member;
  membership.asked = sentinel.informed;
  membership.lineage = "sentinel:" + master->name;
  membership.voters = static_cast<unsigned>(std::min<std::uint64_t>(*master->other_sentinels, 10'000)) + 1;
  membership.quorum = static_cast<unsigned>(std::min<std::uint64_t>(master->quorum.value_or(0), 10'000));
  if (sentinel.quorum) membership.heard_from = sentinel.quorum->heard;
  into_.memberships.push_back(std::move(membership));
}

void FactWriter::add_readings(const RedisSentinelState& sentinel) {
  const auto out = Readings(into_).of("member", sentinel.member);
  out.add(kSentinelTilt, sentinel.info.tilt);
  if (sentinel.quorum) out.add(kSentinelQuorumReachable, sentinel.quorum->reachable);
  if (!sentinel.master) return;
  out.add(kSentinelQuorum, sentinel.master->quorum);
  out.of("kind", "subjective").add(kSentinelMasterDown, sentinel.master->subjectively_down);
  out.of("kind", "objective").add(kSentinelMasterDown, sentinel.master->objectively_down);
}

void FactWriter::add_times(const std::string& member, RequestTimes pinged,
                           const std::optional<RedisClock>& clock) {
  into_.responded.push_back({member});
  RoundTrip trip;
  trip.member = member;
  trip.method = "redis";
  trip.asked = pinged;
  trip.value = pinged.received - pinged.sent;
  into_.round_trips.push_back(std::move(trip));
  if (!clock) return;
  into_.clocks.push_back({.member = member,
                          .source = clock->source,
                          .asked = clock->times,
                          .local_sent = clock->sent,
                          .local_received = clock->received,
                          .remote = clock->remote,
                          .resolution = std::chrono::microseconds(1)});
}

}  // namespace

void add_facts(std::span<const RedisResponse> said, const RedisNames& names, bool several_shards,
               Facts& into) {
  FactWriter writer(said, names, several_shards, into);
  for (const RedisResponse& one : said) std::visit(writer, one);
}

}  // namespace qw::probes
