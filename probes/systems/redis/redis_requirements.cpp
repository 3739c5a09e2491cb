#include "probes/systems/redis/redis_requirements.hpp"

#include <algorithm>
#include <map>

#include "daemon/core/model/fact_members.hpp"
#include "probes/common/members/failover_requirements.hpp"

namespace qw::probes {
namespace {

/// A primary with its replicas: a whole target, or one shard of a Redis Cluster.
struct RedisReplicaSet {
  const RedisNodeState* primary = nullptr;
  std::vector<const RedisNodeState*> replicas;       ///< that are not replicas of a replica
  std::vector<RequiredMember> unprobed;              ///< data nodes that are unreachable or not listed
  std::vector<const RedisSentinelState*> observers;  ///< Sentinels that reach the primary and each other
  std::vector<RequiredMember> sentinels;
};
using RedisReplicaSets = std::map<std::string, RedisReplicaSet>;

RedisReplicaSets find_replica_sets(std::span<const RedisResponse> responses, const RedisOptions& options,
                                   const Facts& facts) {
  std::map<std::string_view, const LeadershipClaim*> claims;
  for (const auto& claim : facts.claims) claims[claim.member] = &claim;
  MemberNames cascaded, sentinels;
  for (const auto& address : options.sentinel_nodes) sentinels.insert(address.print());
  for (const auto& position : facts.positions) {
    const auto source = claims.find(position.source);
    if (source != claims.end() && source->second->claim == Claim::not_leader)
      cascaded.insert(position.member);
  }

  RedisReplicaSets sets;
  for (const auto& absent : facts.unanswered) {
    auto& set = sets[absent.scope];
    (sentinels.contains(absent.member) ? set.sentinels : set.unprobed).push_back({absent.member});
  }
  for (const auto& response : responses) {
    const auto found = claims.find(std::visit([](const auto& server) { return server.member; }, response));
    if (found == claims.end()) continue;
    const auto& claim = *found->second;
    auto& set = sets[claim.scope];
    if (const auto* sentinel = std::get_if<RedisSentinelState>(&response)) {
      const bool works = claim.hears_leader && sentinel->info.tilt != true &&
                         (!sentinel->quorum || sentinel->quorum->reachable);
      set.sentinels.push_back({claim.member, works ? Readiness::derived : Readiness::behind});
      if (works) set.observers.push_back(sentinel);
    } else if (const auto* node = std::get_if<RedisNodeState>(&response)) {
      if (claim.claim == Claim::leader) set.primary = node;
      if (claim.claim != Claim::leader && !cascaded.contains(claim.member)) set.replicas.push_back(node);
    }
  }

  std::erase_if(sets, [](const auto& entry) { return entry.second.primary == nullptr; });
  for (auto& [scope, set] : sets)
    add_unlisted(set.primary->info.replicas.size(), set.replicas.size() + set.unprobed.size(), set.unprobed);
  return sets;
}

/// The replicas that `writer` needs as the primary. INFO shows only whether a minimum is set.
void require_min_replicas(const RedisNodeState& writer, const RedisReplicaSet& set,
                          std::vector<Requirement>& into) {
  if (!writer.info.good_replicas) return;
  Requirement minimum{
      .risk = risk::kReplicas,
      .members = set.unprobed,
      .needed = static_cast<unsigned>(writer.min_replicas.value_or(1)),
      .consequence = "writes would fail, because fewer replicas than min-replicas-to-write would remain",
      .remedy = "add a replica on another host, or lower min-replicas-to-write"};
  for (const auto* replica : set.replicas) minimum.members.push_back({replica->member});
  if (&writer != set.primary) {
    minimum.trigger = set.primary->member;
    ++minimum.needed;  // the promotion uses up a replica
  }
  if (std::ranges::count(into, minimum) == 0) into.push_back(minimum);
  if (writer.min_replicas) return;

  minimum.needed = static_cast<unsigned>(minimum.members.size()) + (minimum.trigger.empty() ? 0U : 1U);
  minimum.if_unmet = IfUnmet::unknown;
  minimum.consequence = "min-replicas-to-write is set, but its value cannot be read";
  minimum.remedy = writer.settings_pending ? "" : "set min_replicas_to_write on the target";
  if (std::ranges::count(into, minimum) == 0) into.push_back(minimum);
}

/// Any Sentinel may be elected to choose the new primary, so each must reach the replica.
bool is_promotable(const RedisNodeState& replica, const RedisReplicaSet& set) {
  if (replica.info.clustered) return replica.in_cluster_contact;
  const auto is_usable = [&replica](const wire::SentinelMaster& seen) {
    // A Sentinel pings every second, but flags a server only after down-after-milliseconds.
    return seen.run_id == replica.info.run_id && !seen.subjectively_down && !seen.disconnected &&
           seen.silent <= std::chrono::seconds(3);
  };
  return std::ranges::all_of(set.observers, [&](const auto* sentinel) {
    return !sentinel->replicas || std::ranges::any_of(*sentinel->replicas, is_usable);
  });
}

void require_redis_successor(const RedisReplicaSet& set, bool redundant, std::vector<Requirement>& into) {
  const auto& primary = *set.primary;
  Requirement failover{
      .risk = risk::kSuccessor,
      .members = set.unprobed,
      .trigger = primary.member,
      .consequence =
          primary.info.clustered
              ? "a shard would have no replica to promote, which by default stops the whole cluster"
              : "the Sentinels would have no replica to promote",
      .remedy = primary.info.clustered
                    ? "give the shard a replica on another host, without cluster-replica-no-failover"
                    : "keep a replica on another host, with a replica-priority above 0",
      .takeover = Takeover::asynchronous,
      .redundant = redundant};
  for (const auto* replica : set.replicas) {
    if (primary.info.clustered ? replica->no_failover : replica->info.priority == 0U) continue;
    const auto readiness = is_promotable(*replica, set) ? Readiness::derived : Readiness::behind;
    failover.members.push_back({replica->member, replica->info_refused ? Readiness::unknown : readiness});
    require_min_replicas(*replica, set, into);
    // Makes ok-to-stop wait for the check.
    if (replica->commands_pending) failover.as_of = SteadyTime();
    // The Sentinels may choose this replica. They do not show whether they know another name for the command.
    if (!replica->disabled_command.empty())
      into.push_back(unverified(
          risk::kPromotion,
          "a promotion needs " + replica->disabled_command + ", which is disabled or renamed on " +
              replica->member,
          "enable the command, or check that every Sentinel has a matching rename-command", primary.member));
  }
  for (const auto* sentinel : set.observers) {
    if (sentinel->master) failover.pause = std::max(failover.pause, sentinel->master->down_after);
  }
  into.push_back(std::move(failover));
}

/// A primary that returns before the failover keeps its role, and its replicas copy whatever it has loaded.
Requirement describe_restart_without_aof(const RedisNodeState& primary) {
  if (!primary.saves)
    return unverified(
        risk::kPersistence, "the primary has no AOF, and its 'save' setting cannot be read",
        primary.settings_pending ? "" : "check 'save' on the servers, and set snapshots on the target",
        primary.member);
  if (*primary.saves)
    return {
        .trigger = primary.member,
        .if_unmet = IfUnmet::notice,
        .consequence = "if the primary returns before the failover, writes since its last snapshot are lost"};
  return {.risk = risk::kPersistence,
          .trigger = primary.member,
          .consequence = "the primary saves nothing, so all data is lost if it returns before the failover",
          .remedy = "move the primary to another host first, or enable appendonly",
          .redundant = false};
}

void require_sentinels(const RedisReplicaSet& set, const Facts& facts, std::vector<Requirement>& into) {
  // Sentinels count every Sentinel that they have ever seen.
  unsigned voters = 0, quorum = 0, alive = 0;
  for (const auto& membership : facts.memberships) {
    voters = std::max(voters, membership.voters);
    quorum = std::max(quorum, membership.quorum);
    alive = std::max(alive, membership.heard_from.value_or(membership.voters));
  }
  const auto needed = std::max(quorum, voters / 2 + 1);
  auto members = set.sentinels;
  if (alive > facts.memberships.size()) add_unlisted(voters, members.size(), members);
  into.push_back({.risk = risk::kQuorum,
                  .members = members,
                  .needed = needed,
                  .trigger = set.primary->member,
                  .consequence = "too few Sentinels would remain for a failover",
                  .remedy =
                      "run Sentinels on at least three hosts, with a quorum below their number, and remove "
                      "retired ones with SENTINEL RESET, 30 s apart and only while the primary is up"});
  into.push_back({.members = members,
                  .needed = needed,
                  .if_unmet = IfUnmet::notice,
                  .consequence = "no failover would be possible meanwhile"});

  // A Sentinel without a quorum still directs clients to the primary.
  std::ranges::for_each(members, [](auto& member) {
    if (member.readiness == Readiness::behind) member.readiness = Readiness::derived;
  });
  into.push_back({.members = members,
                  .consequence = "no Sentinel would direct clients to the primary",
                  .remedy = "run Sentinels on at least three hosts"});
  for (const auto* sentinel : set.observers) {
    if (!sentinel->replicas)
      into.push_back(unverified(risk::kSuccessor, "the Sentinels' list of replicas cannot be read",
                                sentinel->settings_pending ? "" : "grant +sentinel|replicas",
                                set.primary->member));
  }
  if (std::ranges::any_of(set.observers, &RedisSentinelState::postpones_failover))
    into.push_back(unverified(risk::kFailover,
                              "a recent failover did not finish, and the Sentinels wait for twice their "
                              "failover-timeout before the next attempt",
                              "", set.primary->member));
}

Requirement require_cluster_majority(const RedisReplicaSets& shards, bool redundant, const Facts& facts) {
  Requirement majority{.risk = risk::kQuorum,
                       .needed = static_cast<unsigned>(shards.size() / 2 + 1),
                       .consequence = "the cluster would lose the majority of its primaries, and stop",
                       .remedy = "spread the primaries over at least three hosts with CLUSTER FAILOVER",
                       .redundant = redundant};
  for (const auto& [scope, shard] : shards) {
    const auto& primary = *shard.primary;
    if (primary.cluster_primaries != shards.size())
      return unverified(
          risk::kQuorum, "not every primary of the Redis Cluster was probed",
          facts.unanswered.empty() ? "set 'shards: all', and grant +cluster|info +cluster|nodes" : "");
    majority.members.push_back(
        {primary.member, primary.in_cluster_contact ? Readiness::ready : Readiness::behind});
  }
  return majority;
}

}  // namespace

void add_redis_requirements(std::span<const RedisResponse> responses, const RedisOptions& options,
                            Facts& into) {
  const auto sets = find_replica_sets(responses, options, into);
  if (sets.empty()) return;
  const bool clustered = sets.begin()->second.primary->info.clustered;
  const bool redundant = std::ranges::any_of(sets, [](const auto& entry) {
    return !entry.second.replicas.empty() || !entry.second.unprobed.empty();
  });
  if (clustered) into.requirements.push_back(require_cluster_majority(sets, redundant, into));

  for (const auto& [scope, set] : sets) {
    const auto& primary = *set.primary;
    std::vector<Requirement> found;
    if (primary.info_refused)
      found.push_back(unverified(risk::kService, "the primary's state cannot be read", "grant +info"));
    require_min_replicas(primary, set, found);
    if (options.has_sentinels) require_sentinels(set, into, found);
    if (options.has_sentinels || clustered) {
      require_redis_successor(set, redundant, found);
      if (!primary.info.has_aof && !primary.info.replicas.empty())
        found.push_back(describe_restart_without_aof(primary));
    } else {
      const bool has_manager = options.failover_time > Nanoseconds{} || into.traits.managed_service;
      auto replicas = set.unprobed;
      for (const auto* replica : set.replicas) replicas.push_back({replica->member});
      add_external_failover(primary.member, has_manager, std::move(replicas), found);
    }
    for (const auto* replica : set.replicas) {
      if (!replica->info.replicas.empty()) found.push_back(cascade_notice(replica->member));
    }
    for (auto& requirement : found) into.requirements.emplace_back(std::move(requirement)).scope = scope;
  }
}

}  // namespace qw::probes
