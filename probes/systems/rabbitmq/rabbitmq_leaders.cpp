#include "probes/systems/rabbitmq/rabbitmq_leaders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/net/url.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/common/members/raft.hpp"
#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"

namespace qw::probes {
namespace {

/// Each queue costs a request, which the broker forwards to all members of the queue.
constexpr std::size_t kMaxReplicated = 20;
/// As long as elections count as recent.
constexpr Nanoseconds kNewLeaderReportedFor = std::chrono::minutes(15);

enum class QueueNeed : std::uint8_t { leaderless, at_risk, degraded, new_leader, busy, none };

std::string member_of_node(const RabbitmqNodes& nodes, const std::string& node) {
  const auto known = nodes.members.find(node);
  return known == nodes.members.end() ? node : known->second;
}

QueueNeed need_of(const wire::RabbitmqQueue& queue) {
  const auto online = queue.placement->online.size(), voters = queue.placement->members.size();
  if (!queue.serves || online <= voters / 2 ||
      std::ranges::count(queue.placement->online, queue.placement->leader) == 0)
    return QueueNeed::leaderless;
  if (online >= voters) return QueueNeed::none;
  return online == (voters / 2) + 1 ? QueueNeed::at_risk : QueueNeed::degraded;
}

void add_queue_claims(const wire::RabbitmqQueue& queue, const RabbitmqNodes& nodes, const RequestTimes& times,
                      Facts& into) {
  const auto& placed = *queue.placement;
  const auto is_online = [&](const std::string& node) {
    return nodes.running.contains(node) && (!queue.serves || std::ranges::count(placed.online, node) > 0);
  };
  const auto online = static_cast<unsigned>(std::ranges::count_if(placed.members, is_online));
  const auto voters = static_cast<unsigned>(placed.members.size());
  const bool led = queue.serves && is_online(placed.leader) && online > voters / 2;
  // The leader's node has stopped since the listing, and the others may have elected a successor.
  const bool outdated =
      queue.serves && !placed.leader.empty() && !nodes.running.contains(placed.leader) && online > voters / 2;

  const auto topic = rabbitmq_topic(queue.vhost, queue.name);
  for (const auto& node : placed.members) {
    auto& claim = into.claims.emplace_back();
    claim.member = member_of_node(nodes, node);
    claim.asked = times;
    claim.names_leader = true;
    claim.scope = topic;
    claim.abstains = !is_online(node);
    if (claim.abstains) continue;
    if (!outdated) claim.claim = led && node == placed.leader ? Claim::leader : Claim::not_leader;
    claim.hears_leader = led && node != placed.leader;
    if (claim.hears_leader) claim.follows = member_of_node(nodes, placed.leader);
    into.memberships.push_back({.member = claim.member,
                                .asked = times,
                                .lineage = {},
                                .voters = voters,
                                .heard_from = online,
                                .scope = topic});
  }
}

/// Unlike the listing, this depends on the replicas' positions, and on whether they may vote yet.
Requirement quorum_of_replicas(const wire::RabbitmqQueue& queue,
                               std::span<const wire::RabbitmqReplica> replicas) {
  std::vector<RequiredMember> voters;
  for (const auto& node : queue.placement->members) {
    const auto replica = std::ranges::find(replicas, node, &wire::RabbitmqReplica::node);
    voters.push_back(
        {node, replica != replicas.end() && replica->votes ? Readiness::derived : Readiness::behind});
  }
  auto quorum = majority_of(std::move(voters), rabbitmq_topic(queue.vhost, queue.name), "the queue");
  quorum.takeover = Takeover::none;  // the listing announces it
  return quorum;
}

}  // namespace

void RabbitmqLeaders::take(std::span<const wire::RabbitmqQueue* const> queues, SteadyTime now) {
  using Ranked = std::pair<QueueNeed, const wire::RabbitmqQueue*>;
  std::vector<Ranked> ranked;
  std::vector<std::size_t> replicated;
  std::vector<Leader> leaders;
  leaders.reserve(queues.size());
  health_hash_ = 0;
  for (const auto* queue : queues) {
    const auto key = stable_hash(rabbitmq_topic(queue->vhost, queue->name));
    auto& leader = leaders.emplace_back(Leader{.topic = key, .node = stable_hash(queue->placement->leader)});
    const auto before = std::ranges::lower_bound(leaders_, key, {}, &Leader::topic);
    if (before != leaders_.end() && before->topic == key)
      leader.changed = before->node == leader.node ? before->changed : now;
    auto need = need_of(*queue);
    if (need != QueueNeed::none) {
      health_hash_ += key + std::to_underlying(need);
    } else {
      if (queue->placement->members.size() > 1) replicated.push_back(ranked.size());
      if (leader.changed != SteadyTime() && now - leader.changed < kNewLeaderReportedFor)
        need = QueueNeed::new_leader;
    }
    ranked.emplace_back(need, queue);
  }
  std::ranges::sort(leaders, {}, &Leader::topic);
  leaders_ = std::move(leaders);

  std::ranges::stable_sort(replicated, {},
                           [&ranked](std::size_t at) { return ~ranked[at].second->published.value_or(0); });
  replicated.resize(std::min(replicated.size(), kMaxReplicated));
  for (const auto at : replicated) ranked[at].first = std::min(ranked[at].first, QueueNeed::busy);
  std::set<const wire::RabbitmqQueue*> busiest;
  for (const auto at : replicated) busiest.insert(ranked[at].second);

  if (ranked.size() > kMaxReported) std::ranges::stable_sort(ranked, {}, &Ranked::first);
  ranked.resize(std::min(ranked.size(), kMaxReported));
  omitted_ = static_cast<std::uint32_t>(queues.size() - ranked.size());
  reported_.clear();
  busiest_.clear();
  for (const auto& [need, queue] : ranked) {
    reported_.push_back(*queue);
    if (busiest.contains(queue)) busiest_.push_back(*queue);
  }
}

void RabbitmqLeaders::add_claims(const RabbitmqNodes& nodes, const RequestTimes& times, Facts& into) const {
  std::size_t members = 0;
  for (const auto& queue : reported_) members += queue.placement->members.size();
  into.claims.reserve(into.claims.size() + members);
  into.memberships.reserve(into.memberships.size() + members);
  for (const auto& queue : reported_) add_queue_claims(queue, nodes, times, into);
  into.traits.omitted_scopes = omitted_;
}

Task<void> RabbitmqLeaders::fetch_replicas(HttpMember& node, const RabbitmqNodes& nodes, Facts& into,
                                           SteadyTime deadline) {
  if (nodes.times.received < next_replicas_) co_return;
  PendingWork entries{.member = {},
                      .essential = true,
                      .what = "entries of quorum queues wait to be committed",
                      .may_be_routine = true,
                      .needs_progress = true};
  std::uint64_t committed = 0;
  for (const auto& queue : busiest_) {
    // The request would block on a member that is down.
    if (!std::ranges::includes(nodes.running, queue.placement->members)) continue;
    const auto response =
        co_await node.get(fmt::format("/api/queues/quorum/{}/{}/status", net::encode_part(queue.vhost),
                                      net::encode_part(queue.name)),
                          &wire::parse_rabbitmq_replicas, deadline);
    if (!response) {
      // RabbitMQ 3 has no such route.
      next_replicas_ = nodes.times.received + std::chrono::minutes(1);
      co_return;
    }
    for (const auto& replica : response->value) {
      LeadershipClaim claim;
      claim.member = member_of_node(nodes, replica.node);
      claim.asked = response->times;
      claim.names_leader = true;
      claim.claim = replica.node == queue.placement->leader ? Claim::leader : Claim::not_leader;
      claim.scope = rabbitmq_topic(queue.vhost, queue.name);
      into.positions.push_back(raft_position(claim, claim.scope, replica.committed));
      if (claim.claim != Claim::leader) continue;
      entries.asked = response->times;
      entries.waiting += replica.appended - std::min(replica.appended, replica.committed);
      committed += replica.committed;
    }
    if (nodes.question.risks) into.requirements.push_back(quorum_of_replicas(queue, response->value));
  }
  // Unlike the broker's statistics, the logs keep the messages of a publisher that has timed out.
  entries.progress = std::to_string(committed);
  if (committed > 0) into.pending_work.push_back(std::move(entries));
}

}  // namespace qw::probes
