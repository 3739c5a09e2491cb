#include "probes/systems/mysql/mysql_replication.hpp"

#include <fmt/format.h>
#include "daemon/base/text.hpp"
#include "daemon/model/metric_names.hpp"
#include "daemon/model/warnings.hpp"
#include "probes/common/readings.hpp"
#include "probes/systems/mysql/mysql_groups.hpp"

namespace qw::probes {

const MetricFamily kDivergedTransactions{metric::kSplitBrainDivergedTransactions, MetricType::gauge,
                                         "Transactions that the member wrote and that the leader (or the "
                                         "other of two leaders) does not have. A lower bound in MariaDB.",
                                         "member"};
const MetricFamily kMysqlStopped{metric::kMysqlReplicationStopped, MetricType::gauge,
                                 "Number of replication channels whose receiver or applier is not running. "
                                 "The status page shows the error.",
                                 "member"};
const MetricFamily kMysqlWritable{
    "quorumwatch_mysql_writable", MetricType::gauge,
    "1 if the member accepts writes from ordinary users, whether or not it is the primary.", "member"};

namespace {

/// Behind a cut, a replica calls its channel healthy for replica_net_timeout, a minute by default.
constexpr Nanoseconds kMysqlStarved = std::chrono::seconds(2);

bool has_source(const MysqlSaid& said) {
  return said.channels && !said.channels->empty();
}

/// MariaDB tells everybody whether its default channel runs.
bool is_following(const MysqlSaid& said) {
  if (!said.channels) return said.is_on("slave_running");
  return has_source(said) && std::ranges::all_of(*said.channels, &MysqlChannel::runs);
}

void add_stopped(const std::vector<MysqlChannel>& channels, const Readings& out) {
  std::vector<std::string> reasons;
  for (const auto& one : channels) {
    if (one.runs()) continue;
    const std::string unexplained =
        one.connecting && one.applies ? "connecting to " + one.address : "stopped without an error";
    reasons.push_back(one.reason.empty() ? unexplained : one.reason);
  }
  out.add(kMysqlStopped, reasons.size(), name_some(reasons));
}

}  // namespace

void MysqlReplication::keep_only(const std::vector<net::HostPort>& members) {
  std::erase_if(servers_, [&members](const auto& one) {
    return std::ranges::count(members, one.first, &net::HostPort::print) == 0;
  });
}

void MysqlReplication::add(std::span<const MysqlAnswer> answers, Facts& into) {
  for (const auto& answer : answers) hear(answer);
  for (const auto& answer : answers) note_starving(servers_[answer.member]);
  for (const auto& answer : answers)
    servers_[answer.member].leads = claim_of(servers_[answer.member]) == Claim::leader;
  const bool leaderless = std::ranges::any_of(servers_, [this](const auto& one) {
    return one.second.said.has_no_leader() || writes_in_a_ring(one.second);
  });
  for (const auto& [member, asked, said] : answers) {
    auto& server = servers_[member];
    if (leaderless) {
      server.leads = false;
    } else {
      add_claim(server, asked, into);
    }
    if (!leaderless || has_source(said)) add_position(server, asked, into);
    const auto out = Readings(into).of("member", member);
    out.add(kMysqlWritable, said.is_writable());
    // A leader may keep the channel that it had as a replica.
    if (said.channels) add_stopped(server.leads ? std::vector<MysqlChannel>() : *said.channels, out);
    if (!leaderless && !server.leads && is_detached_replica(server))
      into.warnings.push_back(
          hint("this former replica is writable and has no source: set read_only, or restart replication",
               member));
    if (said.is_grouped() || said.is_aurora()) into.traits.fencing = Fencing::fenced;
  }
}

void MysqlReplication::hear(const MysqlAnswer& answer) {
  auto& server = servers_[answer.member];
  const auto& said = answer.said;
  const bool free = said.is_writable() && !is_following(said);
  // After a restart a server is as writable as its file says.
  const bool restarted = parse_uint64(said.values["uptime"]) < parse_uint64(server.said.values["uptime"]);
  const bool was_closed = !server.said.is_writable() && !restarted;
  server.promoted = free && (server.promoted || was_closed);
  const auto received =
      said.gtids && has_source(said) ? said.gtids->count_beyond({}, said.channels->front().source) : 0;
  const bool fed = std::exchange(server.received, received) < received;
  if (fed) server.starves_since.reset();
  server.opened = said.is_writable() && (was_closed || (server.opened && !fed));
  if (said.gtids) {
    const auto own = said.gtids->count_beyond({}, said.origin());
    const bool follows = !free && !server.opened;
    server.writes_as_replica = said.is_writable() && !server.leads &&
                               (server.writes_as_replica || (follows && server.own && own > *server.own));
    // At the first probe, old transactions are no evidence against a replica that was stopped on purpose.
    // They are if it is cut off or has failed, so that a split brain is reported after a restart too.
    const bool stopped = server.name.empty() && has_source(said) &&
                         std::ranges::all_of(*said.channels, [](const MysqlChannel& one) {
                           return !one.connecting && one.reason.empty();
                         });
    // The count falls at RESET MASTER.
    if (follows || stopped || (server.own && own < *server.own)) server.own = own;
  }
  server.was_replica = !server.leads && (server.was_replica || has_source(said));
  server.name = answer.member;
  server.said = said;
  server.heard = answer.asked.sent;
}

void MysqlReplication::note_starving(Server& server) const {
  const auto& said = server.said;
  const auto* const source = source_of(server);
  const bool starves = source != nullptr && source->said.gtids && said.gtids && said.channels &&
                       said.channels->front().behind <= Nanoseconds{} &&
                       source->said.gtids->count_beyond(*said.gtids, source->said.origin()) > 0;
  server.starves_since = starves ? std::optional(server.starves_since.value_or(server.heard)) : std::nullopt;
}

const MysqlReplication::Server* MysqlReplication::find(const std::string& address,
                                                       const std::string& origin) const {
  auto found = servers_.find(address);
  if (found == servers_.end())
    found = std::ranges::find_if(servers_,
                                 [&origin](const auto& one) { return one.second.said.origin() == origin; });
  return found == servers_.end() ? nullptr : &found->second;
}

/// Null: it has none among the members.
const MysqlReplication::Server* MysqlReplication::source_of(const Server& server) const {
  if (!server.said.channels) return nullptr;
  for (const auto& channel : *server.said.channels) {
    if (const auto* source = find(channel.address, channel.source); source != nullptr && source != &server)
      return source;
  }
  return nullptr;
}

/// The one that it follows, else the one that was last heard to lead.
const MysqlReplication::Server* MysqlReplication::other_leader(const Server& server) const {
  if (const auto* source = source_of(server); source != nullptr && source->leads && is_following(server.said))
    return source;
  const Server* out = nullptr;
  for (const auto& [name, other] : servers_) {
    if (other.leads && other.said.identity() != server.said.identity() &&
        (out == nullptr || other.heard > out->heard))
      out = &other;
  }
  return out;
}

/// Writable servers that copy each other, as they were set up to.
bool MysqlReplication::writes_in_a_ring(const Server& server) const {
  const auto* at = &server;
  for (std::size_t steps = 0;
       steps < servers_.size() && at != nullptr && at->said.is_writable() && !at->promoted; ++steps) {
    at = source_of(*at);
    if (at == &server) return true;
  }
  return false;
}

/// Since it ceased to follow, it has written what no other member has.
bool MysqlReplication::writes_apart(const Server& server) const {
  const auto& gtids = server.said.gtids;
  const auto origin = server.said.origin();
  const auto* other = has_source(server.said) ? source_of(server) : other_leader(server);
  return gtids && other != nullptr && other->said.gtids && gtids->count_beyond({}, origin) > server.own &&
         gtids->count_beyond(*other->said.gtids, origin) > 0;
}

/// A writable former replica without a source, as during a rebuild, while the primary is still there. Only
/// its own transactions or a replica of its own would make it a second primary.
bool MysqlReplication::is_detached_replica(const Server& server) const {
  const auto& said = server.said;
  const auto* const primary = other_leader(server);
  const bool primary_answers = primary != nullptr && primary->said.is_writable() && primary->said.gtids &&
                               server.heard - primary->heard < std::chrono::seconds(10);
  return server.was_replica && primary_answers && said.is_writable() && said.gtids && said.channels &&
         said.channels->empty() && std::ranges::none_of(servers_, [&](const auto& one) {
           return source_of(one.second) == &server && is_following(one.second.said);
         });
}

Claim MysqlReplication::claim_of(const Server& server) const {
  const auto& said = server.said;
  const auto any_other = [&](const auto& holds) {
    return std::ranges::any_of(servers_, [&](const auto& one) {
      return one.second.said.identity() != said.identity() && holds(one.second);
    });
  };
  const auto if_so = [](bool leads) { return leads ? Claim::leader : Claim::not_leader; };
  if (said.group) return if_so(view_of_group(*said.group, said.origin()).primary == said.origin());
  if (!said.is_writable() || said.is_aurora() || said.is_grouped()) return if_so(said.is_writable());
  // Of two that copy each other, one is kept read-only.
  const auto* const source = source_of(server);
  if (source != nullptr && source_of(*source) == &server && !source->said.is_writable()) return Claim::leader;
  const bool starved = server.heard - server.starves_since.value_or(server.heard) >= kMysqlStarved;
  if (is_following(said)) return if_so(server.opened && starved && writes_apart(server));
  if (server.promoted) return Claim::leader;
  // A reporting replica with its own schema keeps writing while a backup stops its applier.
  const bool paused = server.writes_as_replica && has_source(said) &&
                      std::ranges::all_of(*said.channels, [](const MysqlChannel& one) {
                        return one.receives && one.reason.empty();
                      });
  if (!paused && writes_apart(server)) return Claim::leader;
  if (is_detached_replica(server)) return Claim::not_leader;
  if (!said.channels) {
    const bool rival =
        any_other([](const Server& other) { return other.said.is_writable() && !is_following(other.said); });
    return rival && !server.leads ? Claim::unknown : Claim::leader;
  }
  if (has_source(said)) {
    // It was promoted by STOP REPLICA alone, and is not one in the middle of a chain.
    const auto& channel = said.channels->front();
    const bool source_leads =
        source != nullptr && source->leads && server.heard - source->heard < std::chrono::seconds(10);
    return if_so(!channel.receives && !channel.connecting && !source_leads &&
                 any_other([&](const Server& other) {
                   return source_of(other) == &server && is_following(other.said);
                 }));
  }
  // A new server is writable before it is told whom to follow.
  const bool blank = said.gtids && said.gtids->empty();
  return if_so(!blank || !any_other([&](const Server& other) {
    return other.said.is_writable() && other.said.gtids && !other.said.gtids->empty() &&
           source_of(other) != &server;
  }));
}

void MysqlReplication::add_claim(const Server& server, Asked asked, Facts& into) const {
  const auto& said = server.said;
  auto& claim = into.claims.emplace_back();
  claim.member = server.name;
  claim.asked = asked;
  claim.claim = claim_of(server);
  claim.tenure.token = said.identity();
  claim.votes = false;
  if (said.group) {
    const auto view = view_of_group(*said.group, said.origin());
    claim.votes = view.reached > 0;
    if (claim.votes)
      into.memberships.push_back({.member = server.name,
                                  .asked = asked,
                                  .lineage = {},
                                  .voters = view.size,
                                  .heard_from = view.reached});
    claim.hears_leader = !server.leads && !view.primary.empty();
    const auto* const primary = find("", view.primary);
    if (claim.hears_leader) claim.follows = primary != nullptr ? primary->name : view.primary_address;
    return;
  }
  claim.names_leader = server.leads || (said.channels && !said.is_aurora() && !said.is_grouped());
  // A replica of a replica follows the same leader.
  bool heard = true;
  const auto* at = &server;
  for (std::size_t steps = 0; steps < servers_.size() && at != nullptr && !at->leads && has_source(at->said);
       ++steps) {
    const auto& channel = at->said.channels->front();
    at = source_of(*at);
    claim.follows = at != nullptr ? at->name : channel.address;
    claim.hears_leader = heard = heard && channel.receives;
  }
}

void MysqlReplication::add_position(const Server& server, Asked asked, Facts& into) const {
  const auto& said = server.said;
  auto& position = into.positions.emplace_back();
  position.member = position.reported_by = server.name;
  position.asked = asked;
  position.role = server.leads ? Role::leader : Role::replica;
  position.unit = PositionUnit::entries;
  position.told_lag = said.aurora_lag;
  if (!server.leads && has_source(said)) {
    position.link = is_following(said) ? Link::up : Link::down;
    const auto& worst = *std::ranges::max_element(*said.channels, {}, &MysqlChannel::behind);
    position.delay = worst.delay;
    // While it connects it says 0.
    if (is_following(said)) position.told_lag = worst.behind;
  }
  if (!server.leads && is_detached_replica(server)) position.link = Link::down;
  if (!said.gtids) return;
  const auto* const other = other_leader(server);
  const bool compares = other != nullptr && other->said.gtids && !said.has_no_leader();
  if (server.leads || compares) {
    position.lineage = "gtid";
    position.position =
        server.leads ? said.gtids->count() : said.gtids->count_of(*other->said.gtids, said.origin());
  }
  // What a silent leader has by now is not known.
  const bool is_current = compares && server.heard - other->heard < std::chrono::milliseconds(500);
  if (!is_current && !server.leads) return;
  const auto diverged = is_current ? said.gtids->count_beyond(*other->said.gtids, said.origin()) : 0;
  position.diverged = diverged > 0;
  Readings(into)
      .of("member", server.name)
      .add(kDivergedTransactions, diverged,
           diverged > 0 ? fmt::format("{} that {} does not have", diverged, other->name) : "");
}

}  // namespace qw::probes
