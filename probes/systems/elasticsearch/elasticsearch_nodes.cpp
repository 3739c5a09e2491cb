#include "probes/systems/elasticsearch/elasticsearch_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <tuple>
#include <vector>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/raft.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes::elasticsearch {
namespace {

using wire::elasticsearch::State;

/// An address may also move to another node once, as the address of a Pod does.
constexpr auto kBalancerMemory = std::chrono::minutes(10);

/// With the default settings, an unreachable master fails three checks of 11 s, and its successor's first
/// publication waits another 30 s for it.
Traits cluster_traits() {
  return {.fencing = Fencing::fenced,
          .failure_detection = std::chrono::seconds(33),
          .settling = std::chrono::seconds(65),
          .failover_time = std::chrono::seconds(65),
          .shows_causes = false,
          .skips_epochs = true};
}

/// A master applies a cluster state last, so its followers know of its election up to 30 s before it does.
bool is_elected_unknowingly(const Status& status, Statuses answers) {
  return std::ranges::any_of(answers, [&status](const Answer<Status>& other) {
    return other.state.cluster.master == status.node.id && other.state.cluster.term > status.cluster.term;
  });
}

/// The newest state with a voting configuration, or null.
const State* find_voting_state(Statuses answers) {
  const State* newest = nullptr;
  for (const auto& answer : answers) {
    const auto& state = answer.state.cluster;
    if (!state.voters.empty() && (newest == nullptr || state.version > newest->version)) newest = &state;
  }
  return newest;
}

/// A node that has just started shows no voting configuration. If its disk is new, it has a new ID and no
/// vote.
bool has_vote(const Status& status, Statuses answers) {
  const auto* const state = status.cluster.voters.empty() ? find_voting_state(answers) : &status.cluster;
  return state == nullptr ? status.node.master_eligible : state->voters.contains(status.node.id);
}

void add_unlisted_voters(Statuses answers, Facts& facts) {
  const auto* const state = find_voting_state(answers);
  if (state == nullptr) return;
  std::vector<std::string> unmatched;
  for (const auto& id : state->voters) {
    const auto node = state->nodes.find(id);
    // A master lists all running nodes, so any other voter is known to be down.
    if (node == state->nodes.end() && !state->master.empty()) continue;
    if (std::ranges::none_of(answers, [&id](const auto& answer) { return answer.state.node.id == id; }))
      unmatched.push_back(node == state->nodes.end() ? id : node->second);
  }
  report_unlisted_voters(std::move(unmatched), facts.unanswered.size(), facts.warnings);
}

void add_membership(const Answer<Status>& answer, Facts& facts) {
  const auto& state = answer.state.cluster;
  if (state.voters.empty()) return;
  Membership membership{.member = answer.member,
                        .asked = answer.times,
                        .lineage = state.cluster_uuid,
                        .voters = static_cast<unsigned>(state.voters.size())};
  if (!state.master.empty()) {
    membership.heard_from = static_cast<unsigned>(
        std::ranges::count_if(state.voters, [&state](const auto& id) { return state.nodes.contains(id); }));
  }
  facts.memberships.push_back(std::move(membership));
}

void add_position(const LeadershipClaim& claim, const State& state, Facts& facts) {
  if (claim.claim == Claim::unknown) return;
  auto position = raft_position(claim, claim.tenure.lineage, state.version);
  if (position.role != Role::leader) position.link = state.master.empty() ? Link::down : Link::up;
  facts.positions.push_back(std::move(position));
}

void add_write_blocks(const Answer<Status>& answer, Facts& facts) {
  const auto& state = answer.state.cluster;
  if (state.master.empty()) return;
  const auto member = Readings(facts).of("member", answer.member);
  member.of("alarm", "read_only").add(kAlarmActive, state.read_only);
  member.of("alarm", "flood_stage").add(kAlarmActive, !state.flooded.empty(), name_some(state.flooded));
}

/// Excluding one of three voters leaves a single voter, because their number is kept odd.
void add_exclusions(const State& state, Statuses answers, Facts& facts) {
  if (state.exclusions.empty()) return;
  std::set<std::string> eligible;
  for (const auto& answer : answers) {
    if (answer.state.node.master_eligible) eligible.insert(answer.state.node.id);
  }
  Readings(facts).add(kQuorumExpectedMembers, std::max(eligible.size(), state.voters.size()));
  facts.warnings.push_back(
      hint(fmt::format("the voting configuration excludes {}: after the maintenance, send DELETE "
                       "/_cluster/voting_config_exclusions",
                       name_some(std::views::values(state.exclusions)))));
}

}  // namespace

Nodes::Nodes(const std::vector<std::string>& members, const ProbeMemory& memory)
    : addresses_(memory.keep_each<Address>(members)) {}

Facts Nodes::read(Statuses answers) {
  for (const auto& answer : answers) learn(answer);
  Facts facts;
  facts.traits = cluster_traits();
  for (const auto& answer : answers) {
    facts.claims.push_back(make_claim(answer, answers));
    add_membership(answer, facts);
    if (is_balancer(answer.member)) continue;
    add_position(facts.claims.back(), answer.state.cluster, facts);
    if (answer.state.clock) facts.clocks.push_back(*answer.state.clock);
  }
  return facts;
}

void Nodes::add_cluster_facts(Statuses answers, Facts& facts) const {
  for (const auto& answer : answers) {
    add_write_blocks(answer, facts);
    if (!is_balancer(answer.member)) continue;
    facts.warnings.push_back(
        hint("different nodes answer at this address, so it is a load balancer and split brain, lag and "
             "clocks are not checked: list each node by its own address",
             answer.member));
  }

  if (std::ranges::none_of(answers, [this](const auto& answer) { return is_balancer(answer.member); }))
    add_unlisted_voters(answers, facts);
  const auto* const best = find_best_informed(answers);
  if (best == nullptr) return;
  const auto& state = best->state.cluster;
  add_exclusions(state, answers, facts);
  if (!state.recovered) {
    facts.warnings.push_back(
        hint("the cluster has a master but has not recovered its state, so it rejects all reads and writes: "
             "start the data nodes that gateway.recover_after_data_nodes requires"));
  }
  if (state.blocks_new_indices) {
    facts.warnings.push_back(hint("the cluster blocks the creation of indices: check the free disk space"));
  }
}

bool Nodes::is_balancer(const std::string& member) const {
  return addresses_.at(member)->switched.has_value();
}

const Answer<Status>* Nodes::find_best_informed(Statuses answers) {
  const auto rank = [](const Answer<Status>& answer) {
    const auto& state = answer.state.cluster;
    return std::tuple(!state.master.empty(), state.term, state.master == answer.state.node.id, state.version);
  };
  const auto best = std::ranges::max_element(answers, {}, rank);
  return best == answers.end() || best->state.cluster.master.empty() ? nullptr : &*best;
}

void Nodes::learn(const Answer<Status>& answer) {
  const auto& state = answer.state.cluster;
  const auto& id = answer.state.node.id;
  auto& address = *addresses_.at(answer.member);
  // A node that replaces another one at the same address is never in the cluster at the same time.
  if (address.node != id && state.nodes.contains(address.node) && state.nodes.contains(id))
    address.switched = answer.times.sent;
  if (address.switched && answer.times.sent - *address.switched > kBalancerMemory) address.switched.reset();
  address.node = id;
  if (state.cluster_uuid.empty()) return;
  if (address.cluster_uuid != state.cluster_uuid) address.highest_term = 0;
  address.cluster_uuid = state.cluster_uuid;
  address.highest_term = std::max(address.highest_term, state.term);
}

/// Its member name if it has answered a probe, or else its node name.
std::string Nodes::master_name(const State& state) const {
  for (const auto& [member, address] : addresses_) {
    if (address->node == state.master && !address->switched) return member;
  }
  const auto node = state.nodes.find(state.master);
  return node == state.nodes.end() || node->second.empty() ? state.master : node->second;
}

LeadershipClaim Nodes::make_claim(const Answer<Status>& answer, Statuses answers) const {
  const auto& state = answer.state.cluster;
  const auto& node = answer.state.node;
  const bool balancer = is_balancer(answer.member);
  LeadershipClaim claim;
  claim.member = answer.member;
  claim.asked = answer.times;
  claim.names_leader = true;
  if (balancer) {
    claim.votes = claim.may_lead = false;
    // A node that is behind is not a term that has decreased.
    if (state.term < addresses_.at(answer.member)->highest_term) return claim;
  } else {
    claim.votes = has_vote(answer.state, answers);
    claim.may_lead = node.master_eligible && !node.voting_only;
    claim.stores_shards = node.holds_data;
    claim.incarnation = node.id;
    if (state.exclusions.contains(node.id)) claim.departed = answer.member;
    if (is_elected_unknowingly(answer.state, answers)) return claim;
  }

  claim.refuses_clients = !state.recovered;
  if (claim.refuses_clients && !state.master.empty()) return claim;
  claim.tenure.lineage = state.cluster_uuid;
  if (state.term > 0) claim.tenure.epoch = state.term;
  claim.claim = state.master == node.id && !balancer ? Claim::leader : Claim::not_leader;
  if (claim.claim == Claim::not_leader && !state.master.empty()) {
    claim.follows = master_name(state);
    claim.hears_leader = true;
  }
  return claim;
}

}  // namespace qw::probes::elasticsearch
