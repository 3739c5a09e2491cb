#include "probes/systems/mysql/mysql_requirements.hpp"

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/members/failover_requirements.hpp"
#include "probes/systems/mysql/galera_options.hpp"
#include "probes/systems/mysql/mysql_groups.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

using MysqlResponses = std::vector<const MysqlAnswer*>;

/// A longer wait for a lost replica counts as an outage. The default is 10 s.
constexpr Nanoseconds kLongestSemiSyncPause = std::chrono::seconds(15);

bool replicates_from(const MysqlAnswer& replica, const MysqlAnswer& source) {
  const auto& channels = replica.state.channels;
  return channels && std::ranges::any_of(*channels, [&source](const ReplicationChannel& channel) {
           return channel.address == source.member || channel.origin == source.state.origin();
         });
}

void require_semi_sync_replicas(const MysqlResponses& servers, const MysqlAnswer& primary, Facts& into) {
  const auto value = [&state = primary.state](std::string_view suffix) {
    return state.values[state.semi_sync_name(suffix)];
  };
  if (value("enabled") != "ON" || value("status") == "OFF") return;
  const auto timeout =
      wire::bounded_time<std::chrono::milliseconds>(parse_uint64(value("timeout")).value_or(UINT64_MAX));
  // MariaDB always waits for one replica.
  const auto count = parse_uint64(value("wait_for_replica_count"))
                         .value_or(parse_uint64(value("wait_for_slave_count")).value_or(1));
  Requirement out{.risk = risk::kReplicas,
                  .needed = static_cast<unsigned>(count),
                  .if_unmet = timeout > kLongestSemiSyncPause ? IfUnmet::harm : IfUnmet::notice,
                  .consequence = "commits would wait " + format_duration(timeout) +
                                 " for a semi-synchronous replica, and then become asynchronous",
                  .remedy = "add a semi-synchronous replica on another host"};
  for (const auto* server : servers) {
    if (!replicates_from(*server, primary)) continue;
    const auto& state = server->state;
    if (state.is_on("rpl_semi_sync_slave_status") || state.is_on("rpl_semi_sync_replica_status")) {
      out.members.push_back({server->member});
    } else if (std::ranges::none_of(*state.channels, &ReplicationChannel::receives)) {
      out.members.push_back({server->member, Readiness::down});
    }
  }
  for (const auto& absent : into.unanswered) out.members.push_back({absent.member});
  add_unlisted(parse_uint64(value("clients")).value_or(count), out.members.size(), out.members);
  into.requirements.push_back(std::move(out));
}

/// Nothing if the weight is unknown. A node that is still joining fails with its donor, so it does not count.
std::optional<RequiredMember> find_group_vote(const MysqlAnswer& server, const MysqlState& reference) {
  const auto& values = server.state.values;
  if (reference.group) {
    const auto state = view_of_group(*reference.group, server.state.origin()).state;
    if (state == "OFFLINE") return RequiredMember{server.member, Readiness::down};
    return RequiredMember{server.member, state == "ONLINE" ? Readiness::derived : Readiness::behind};
  }
  if (values["wsrep_cluster_status"] != "Primary") return RequiredMember{server.member, Readiness::down};

  const bool has_data = values["wsrep_local_state"] == "4" || values["wsrep_local_state"] == "2";
  const auto weight = parse_uint64(galera_option(server.state, "pc.weight"));
  if (!weight) return std::nullopt;
  return RequiredMember{server.member, has_data ? Readiness::ready : Readiness::behind,
                        static_cast<unsigned>(*weight)};
}

/// The majority is that of the current view, which `reference` reports.
void require_group_majority(const MysqlResponses& servers, const MysqlState& reference, Facts& into) {
  const std::uint64_t total = reference.group
                                  ? reference.group->size()
                                  : parse_uint64(reference.values["wsrep_cluster_weight"]).value_or(0);
  Requirement majority{.risk = risk::kQuorum,
                       .needed = static_cast<unsigned>(total / 2 + 1),
                       .consequence = "the cluster would lose its quorum",
                       .remedy = "spread the votes evenly over at least three hosts",
                       .takeover = reference.has_no_leader() ? Takeover::none : Takeover::lossless};
  Requirement synced{.consequence = "no synced, writable node would remain",
                     .remedy = "keep a writable node on another host",
                     .redundant = false};
  std::uint64_t listed = 0;
  for (const auto* server : servers) {
    const auto& state = server->state;
    if (!state.is_galera() && !state.is_grouped()) continue;
    const auto vote = find_group_vote(*server, reference);
    if (!vote || total == 0)
      return into.requirements.push_back(unverified(
          risk::kQuorum, "the weights of the Galera nodes cannot be read", "check pc.weight on each node"));
    majority.members.push_back(*vote);
    if (vote->readiness != Readiness::down) listed += vote->weight;
    const bool is_synced = state.values["wsrep_local_state"] == "4" && state.is_writable();
    synced.members.push_back({server->member, is_synced ? vote->readiness : Readiness::behind});
  }

  // The remaining votes belong to unreachable members, to unlisted ones or to arbitrators.
  for (const auto& absent : into.unanswered)
    majority.members.push_back({absent.member, listed < total ? Readiness::derived : Readiness::down});
  add_unlisted(total, listed + into.unanswered.size(), majority.members);
  majority.redundant = majority.members.size() > 1;
  into.requirements.push_back(std::move(majority));
  if (reference.is_galera()) into.requirements.push_back(std::move(synced));
}

void add_mysql_group_requirements(const MysqlResponses& servers, Facts& into) {
  const auto view = std::ranges::find(into.views, true, &ClusterView::serving);
  const auto reference = std::ranges::find_if(servers, [&](const auto* server) {
    return view != into.views.end() && server->member == view->member;
  });
  if (std::ranges::any_of(into.views, [](const auto& other) { return !other.serving; })) {
    into.requirements.push_back(unverified(risk::kQuorum, "the group's members cannot be read",
                                           "GRANT SELECT ON performance_schema.replication_group_members"));
  } else if (reference == servers.end() || has_two_mysql_groups(into)) {
    into.requirements.push_back(unpredictable("the cluster does not have exactly one group with a quorum"));
  } else {
    require_group_majority(servers, (*reference)->state, into);
  }
}

}  // namespace

void add_mysql_requirements(std::span<const MysqlAnswer> answers, const MysqlAnswer* primary,
                            bool has_manager, Facts& into) {
  MysqlResponses servers;  // without the second address of a server
  for (const auto& answer : answers) {
    if (std::ranges::count(into.responded, answer.member, &Responded::member) > 0) servers.push_back(&answer);
  }

  if (!into.views.empty()) {
    add_mysql_group_requirements(servers, into);
  } else if (std::ranges::any_of(servers, [](const auto* server) { return !server->state.channels; })) {
    into.requirements.push_back(unverified(risk::kService, "the replica status cannot be read",
                                           "GRANT REPLICATION CLIENT (MySQL) or REPLICA MONITOR (MariaDB)"));
  } else if (primary == nullptr) {
    into.requirements.push_back(unpredictable("the members do not agree on one primary"));
  } else {
    std::vector<RequiredMember> replicas;
    for (const auto* server : servers) {
      if (server != primary && replicates_from(*server, *primary)) replicas.push_back({server->member});
    }
    for (const auto& absent : into.unanswered) replicas.push_back({absent.member});
    add_external_failover(primary->member, has_manager, std::move(replicas), into.requirements);
    require_semi_sync_replicas(servers, *primary, into);
  }
  for (const auto* source : servers) {
    const auto follows = [source](const auto* replica) { return replicates_from(*replica, *source); };
    if (source != primary && std::ranges::any_of(servers, follows))
      into.requirements.push_back(cascade_notice(source->member));
  }
}

}  // namespace qw::probes
