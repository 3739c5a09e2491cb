#include "probes/systems/mongodb/mongodb_facts.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <tuple>
#include <utility>

#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/raft.hpp"
#include "probes/common/readings.hpp"
#include "probes/systems/mongodb/mongodb_warnings.hpp"

namespace qw::probes {

const MetricFamily kMongoElection{
    "quorumwatch_mongodb_election_info", MetricType::gauge,
    "1 for the primary, with the reason that it gives for its election: electionTimeout, catchupTakeover, "
    "priorityTakeover, stepUpRequest, stepUpRequestSkipDryRun, singleNodeElection or other.",
    "member reason"};
const MetricFamily kMongoOplogWindow{
    "quorumwatch_mongodb_oplog_window_seconds", MetricType::gauge,
    "Time between the oldest and the newest entry in the member's oplog, read once a minute. A secondary "
    "that lags by more than its source's window needs an initial sync.",
    "member"};
const MetricFamily kMongoRollbacks{
    "quorumwatch_mongodb_rollbacks_total",
    MetricType::counter,
    "Rollbacks of the member while the daemon was running. A rollback discards writes that did not reach a "
    "majority, which may be only the server's own no-ops.",
    "member",
    {.when = journal::FaultWhen::rises,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .what = "rollback",
     .text = "member rolled back writes that did not reach a majority; any discarded documents are in the "
             "rollback directory of its dbPath"}};

namespace {

using MongoState = wire::mongodb::State;
using MongoRow = wire::mongodb::Status::Row;
/// The members of one scope. Those that replied to this probe come first.
using MongoPeers = std::vector<const MongoReport*>;

constexpr Nanoseconds kDefaultElectionTimeout = std::chrono::seconds(10);
/// An idle primary checks every 10 s whether anything was written since the last check, and writes a no-op.
constexpr std::uint64_t kLongestOplogPauseSeconds = 20;

constexpr std::array<std::pair<std::string_view, ReportedCause>, 6> kElectionReasons{{
    {"electionTimeout", ReportedCause::unplanned},
    {"catchupTakeover", ReportedCause::unplanned},
    {"priorityTakeover", ReportedCause::planned},
    {"stepUpRequest", ReportedCause::planned},
    {"stepUpRequestSkipDryRun", ReportedCause::planned},
    {"singleNodeElection", ReportedCause::unknown},
}};

std::pair<std::string_view, ReportedCause> election_of(const wire::mongodb::Status& status) {
  for (const auto& known : kElectionReasons) {
    if (known.first == status.election_reason) return known;
  }
  return {"other", ReportedCause::unknown};
}

bool lists_host(const wire::mongodb::Hello& hello, const std::string& host) {
  return std::ranges::binary_search(hello.listed, host);
}

/// A member that has initiated a replica set of its own is still listed by the others, but lists none of
/// them.
bool share_a_set(const wire::mongodb::Hello& a, const wire::mongodb::Hello& b) {
  if (a.set != b.set) return false;
  if (a.listed == b.listed || (lists_host(a, b.me) && lists_host(b, a.me))) return true;
  return std::ranges::any_of(
      a.listed, [&](const std::string& host) { return host != a.me && host != b.me && lists_host(b, host); });
}

/// The replica set's ID, which needs a login. Without one, the lists of hosts distinguish replica sets.
std::string lineage_of_set(const MongoReport& report, const MongoPeers& peers) {
  const auto has_id = [](const MongoReport& member) { return member.config && !member.config->id.empty(); };
  if (has_id(report)) return report.config->id;
  const auto& own = report.hello;
  bool outnumbered = false;
  for (const auto* const peer : peers) {
    const auto& other = peer->hello;
    if (!share_a_set(own, other)) {
      outnumbered |= other.set == own.set && std::tuple(other.listed.size(), other.listed) >
                                                 std::tuple(own.listed.size(), own.listed);
    } else if (has_id(*peer)) {
      return peer->config->id;
    }
  }
  return outnumbered && !own.listed.empty() ? own.set + "/" + own.listed.front() : own.set;
}

std::string member_called(const std::string& host, const MongoPeers& peers) {
  const auto found = std::ranges::find_if(peers, [&](const auto* peer) { return peer->hello.me == host; });
  return found != peers.end() ? (*found)->member : host;
}

const MongoRow* healthy_row(const wire::mongodb::Status& status, const std::string& host) {
  const auto found = std::ranges::find(status.rows, host, &MongoRow::name);
  return found != status.rows.end() && found->healthy ? &*found : nullptr;
}

bool has_vote(const MongoReport& report) {
  // `hello` does not report votes, and members vote by default, even hidden ones.
  if (!report.config) return true;
  return std::ranges::any_of(report.config->members, [&](const auto& member) {
    return member.host == report.hello.me && member.votes;
  });
}

LeadershipClaim claim_of_member(const MongoReport& report, const MongoPeers& peers) {
  const auto& hello = report.hello;
  const auto& status = report.status;
  LeadershipClaim claim;
  claim.member = report.member;
  claim.names_leader = true;
  claim.scope = report.scope;
  claim.asked = status ? report.status_times : report.hello_times;
  claim.tenure.lineage = lineage_of_set(report, peers);
  claim.votes = has_vote(report);
  claim.may_lead = !hello.passive && !hello.arbiter;
  claim.claim = report.is_primary() ? Claim::leader : Claim::not_leader;
  if (report.is_primary()) {
    claim.tenure.epoch = status && status->term ? status->term : hello.elected_in;
    if (status) claim.elected = election_of(*status).second;
    return claim;
  }
  if (hello.primary.empty() || hello.primary == hello.me) return claim;
  claim.follows = member_called(hello.primary, peers);
  const auto* const row = status ? healthy_row(*status, hello.primary) : nullptr;
  claim.hears_leader = !status || row != nullptr;
  // A member that has voted names the old primary for a while, in the new term. After a restart, its term can
  // also be lower than before. So the term counts only once the named primary has written in it.
  if (row != nullptr && row->state == MongoState::primary && row->applied_term == status->term)
    claim.tenure.epoch = status->term;
  return claim;
}

bool can_vote_in(MongoState state) {
  return state != MongoState::startup && state != MongoState::unknown && state != MongoState::down &&
         state != MongoState::removed;
}

void add_set_membership(const MongoReport& report, const MongoPeers& peers, const LeadershipClaim& claim,
                        Facts& into) {
  Membership out{
      .member = claim.member, .asked = claim.asked, .lineage = claim.tenure.lineage, .scope = claim.scope};
  if (!report.config) {
    // `hello` does not report whether members with priority 0 vote, and does not list hidden ones.
    const bool complete = report.hello.passives == 0 &&
                          std::ranges::none_of(peers, [](const auto* peer) { return peer->hello.passive; });
    out.voters = complete ? static_cast<unsigned>(report.hello.listed.size()) : 0;
  } else {
    unsigned reachable = 0;
    for (const auto& member : report.config->members) {
      ++(member.votes ? out.voters : out.learners);
      const auto* const row = report.status ? healthy_row(*report.status, member.host) : nullptr;
      if (member.votes && row != nullptr && can_vote_in(row->state)) ++reachable;
    }
    if (report.status) out.heard_from = reachable;
  }
  if (out.voters > 0) into.memberships.push_back(std::move(out));
}

std::optional<wire::mongodb::OpTime> applied_by(const MongoReport& report) {
  return report.status && report.status->applied ? report.status->applied : report.hello.applied;
}

/// A secondary that is up to date may have no sync source until the next write.
Link link_of_secondary(const MongoReport& report, const LeadershipClaim& claim) {
  if (report.status && healthy_row(*report.status, report.status->sync_source) != nullptr) return Link::up;
  return claim.hears_leader ? Link::unknown : Link::down;
}

/// A lower bound for lag that began before the daemon started. Within one term, all timestamps come from the
/// primary's clock, and the entry that the secondary needs next is at most one pause younger than its last.
std::optional<Nanoseconds> lag_in_oplog(const wire::mongodb::OpTime& own, const LeadershipClaim& claim,
                                        const MongoPeers& peers) {
  for (const auto* const peer : peers) {
    const auto ahead = applied_by(*peer);
    if (peer->member != claim.follows || !ahead || !own.term || ahead->term != own.term) continue;
    const auto next = (own.timestamp >> 32U) + kLongestOplogPauseSeconds;
    const auto newest = ahead->timestamp >> 32U;
    if (newest > next) return std::chrono::seconds(static_cast<std::int64_t>(newest - next));
  }
  return std::nullopt;
}

/// An arbiter keeps the primary in office while too few members with data are left for a majority.
bool depends_on_arbiter(const MongoReport& primary) {
  if (!primary.status || !primary.config) return false;
  std::size_t voters = 0, arbiters = 0, with_data = 0;
  for (const auto& member : primary.config->members) {
    if (!member.votes) continue;
    ++voters;
    const auto* const row = healthy_row(*primary.status, member.host);
    if (row == nullptr) continue;
    if (row->state == MongoState::arbiter) ++arbiters;
    if (row->state == MongoState::primary || row->state == MongoState::secondary) ++with_data;
  }
  return arbiters > 0 && with_data <= voters / 2;
}

/// Heartbeats give the primary's position even if the primary is not a member of the target.
void set_sync_source(const wire::mongodb::Status& status, const MongoPeers& peers, ReplicaPosition& out) {
  if (!status.sync_source.empty()) out.source = member_called(status.sync_source, peers);
  for (const auto& row : status.rows) {
    if (row.healthy && row.state == MongoState::primary && row.applied)
      out.source_position = row.applied->timestamp;
  }
}

void add_oplog_position(const MongoReport& report, const LeadershipClaim& claim, const MongoPeers& peers,
                        Facts& into) {
  const auto applied = applied_by(report).value_or(wire::mongodb::OpTime());
  const bool syncing = report.status && report.status->state == MongoState::initial_sync;
  const bool known = applied.timestamp != 0 && !syncing;
  auto out = raft_position(claim, known ? claim.tenure.lineage : "", known ? applied.timestamp : 0);
  out.unit = PositionUnit::timestamp;
  if (report.is_primary()) {
    const auto& committed = report.status ? report.status->committed : report.hello.committed;
    if (known && committed) out.committed = committed->timestamp;
    // With w: 1, a write is committed once the primary has applied it.
    if (known && report.writes.defaults_to_primary && depends_on_arbiter(report)) {
      out.committed = applied.timestamp;
      into.warnings.push_back(
          hint("too few members with data are available for a majority, so writes that request w: "
               "\"majority\" wait, although the default is w: 1; restore the secondary",
               report.member));
    }
  } else {
    out.link = link_of_secondary(report, claim);
    out.delay = report.hello.delay;
    if (report.status) set_sync_source(*report.status, peers, out);
    if (known) out.told_lag = lag_in_oplog(applied, claim, peers);
  }
  into.positions.push_back(std::move(out));
}

/// A member that is too stale enters maintenance mode by itself, and old versions do not report `tooStale`.
/// In maintenance that was requested, a member keeps replicating.
bool is_in_planned_maintenance(const MongoReport& report, const LeadershipClaim& claim,
                               const MongoPeers& peers) {
  if (!report.status || !report.status->maintenance || report.status->too_stale) return false;
  const auto applied = applied_by(report);
  if (!report.status->sync_source.empty() || !applied) return true;
  // The terms may differ, because a member can fall behind while it is down for a failover.
  return std::ranges::none_of(peers, [&](const MongoReport* peer) {
    const auto ahead = applied_by(*peer);
    return peer->member == claim.follows && ahead &&
           (ahead->timestamp >> 32U) > (applied->timestamp >> 32U) + kLongestOplogPauseSeconds;
  });
}

/// Why the member refuses clients; empty if it serves them. Nothing during an initial sync.
std::optional<std::string_view> refusal_of_member(const MongoReport& report) {
  if (!report.status) {
    return report.is_primary() || report.hello.secondary ? "" : "the member is neither primary nor secondary";
  }
  switch (report.status->state) {
    case MongoState::primary:
    case MongoState::secondary:
      return "";
    case MongoState::initial_sync:
      if (report.status->failed_initial_syncs == 0) return std::nullopt;
      return "the initial sync has failed at least once; the server's log has the cause";
    case MongoState::recovering:
      if (report.status->too_stale)
        return "the member is RECOVERING and too stale to catch up, so it needs a new copy of the data (an "
               "initial sync)";
      return "the member is RECOVERING; if it is too stale to catch up, it needs an initial sync";
    case MongoState::rollback:
      return "the member is rolling back writes";
    default:
      return "the member is starting or was removed from the replica set";
  }
}

/// A member keeps the last average of a peer that no longer responds to its heartbeats.
void add_heartbeat_times(const MongoReport& report, const MongoPeers& peers, Facts& into) {
  if (!report.status) return;
  for (const auto& row : report.status->rows) {
    if (row.healthy && row.ping)
      into.member_round_trips.push_back({.member = report.member,
                                         .peer = member_called(row.name, peers),
                                         .source = "heartbeat",
                                         .value = *row.ping});
  }
}

void add_set_member(const MongoReport& report, const MongoPeers& peers, Facts& into) {
  const auto claim = claim_of_member(report, peers);
  into.claims.push_back(claim);
  add_set_membership(report, peers, claim, into);
  add_heartbeat_times(report, peers, into);
  // An arbiter reports a last write, but holds no data.
  if (report.hello.arbiter) return;
  add_oplog_position(report, claim, peers, into);
  const auto readings = Readings(into).of("member", report.member);
  if (is_in_planned_maintenance(report, claim, peers)) {
    into.warnings.push_back(hint("the member is in maintenance mode and serves no reads", report.member));
  } else if (const auto refusal = refusal_of_member(report)) {
    readings.add(kMemberServing, refusal->empty(), std::string(*refusal));
  }
  if (report.oplog_window) readings.add(kMongoOplogWindow, seconds(*report.oplog_window));
  readings.add(kMongoRollbacks, report.rollbacks);
  if (report.is_primary() && report.status && !report.status->election_reason.empty())
    readings.of("reason", election_of(*report.status).first).add(kMongoElection, 1);
}

void add_outsider(const MongoReport& report, std::string reason, Facts& into) {
  auto& claim = into.claims.emplace_back();
  claim.member = report.member;
  claim.names_leader = true;
  claim.scope = report.scope;
  claim.asked = report.hello_times;
  claim.votes = false;
  claim.refuses_clients = true;
  Readings(into).of("member", report.member).add(kMemberServing, 0, std::move(reason));
}

void add_hello_timing(const MongoReport& report, Facts& into) {
  const auto& times = report.hello_times;
  into.round_trips.push_back({.member = report.member,
                              .method = "mongodb",
                              .asked = times,
                              .value = times.received - times.sent,
                              .error = std::nullopt});
  if (report.hello.time)
    into.clocks.push_back({report.member, "mongodb_time", times, report.wall_sent, report.wall_received,
                           *report.hello.time, std::chrono::milliseconds(1)});
}

}  // namespace

Facts MongoFacts::read(std::span<const MongoReport> reports) {
  std::map<std::string, MongoPeers> scopes;
  std::set<std::string_view> current;
  for (const auto& report : reports) {
    auto& kept = last_.insert_or_assign(report.member, report).first->second;
    current.insert(report.member);
    if (kept.is_member()) scopes[kept.scope].push_back(&kept);
  }
  std::optional<Nanoseconds> election_timeout;
  for (const auto& [member, kept] : last_) {
    if (kept.is_member() && !current.contains(member)) scopes[kept.scope].push_back(&kept);
    if (kept.config) election_timeout = std::max(election_timeout, kept.config->election_timeout);
  }

  Facts facts;
  facts.traits = raft_traits(election_timeout.value_or(kDefaultElectionTimeout));
  facts.traits.election_timeout = election_timeout;
  facts.traits.leader_reports_cause = true;
  for (const auto& report : reports) {
    facts.responded.push_back({report.member});
    add_hello_timing(report, facts);
    add_headroom(facts, report.member, "connections", report.connections, report.max_connections);
    const auto& peers = scopes[report.scope];
    if (report.is_member()) {
      add_set_member(report, peers, facts);
    } else if (report.hello.kind == wire::mongodb::Hello::Kind::unconfigured) {
      add_outsider(report, "the server is not part of a replica set: it was removed, or never added", facts);
    } else if (!report.is_router() && !peers.empty()) {
      add_outsider(report, "the server runs as a standalone, without replication", facts);
    }
  }
  add_mongo_warnings(reports, facts.warnings);
  return facts;
}

void MongoFacts::keep_only(const std::set<std::string>& members) {
  std::erase_if(last_, [&](const auto& entry) { return !members.contains(entry.first); });
}

bool MongoFacts::is_called(const std::string& member, const std::string& host) const {
  const auto found = last_.find(member);
  return found != last_.end() && found->second.hello.me == host;
}

std::string MongoFacts::member_for(const std::string& host) const {
  const auto found =
      std::ranges::find_if(last_, [&](const auto& entry) { return entry.second.hello.me == host; });
  return found != last_.end() ? found->first : host;
}

}  // namespace qw::probes
