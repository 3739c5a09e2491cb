#include "probes/systems/consul/consul_gossip.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {

const MetricFamily kGossipMembers{
    "quorumwatch_gossip_members", MetricType::gauge,
    "Nodes in this server's gossip pool, by state. Nodes that failed or left remain listed for three days.",
    "member state"};

namespace {

using wire::GossipState;
using NodeHashes = std::vector<std::uint64_t>;

// A node takes 500 bytes of the reply, so this limits each server to 50 kB per second.
constexpr Nanoseconds kCostOfNode = std::chrono::microseconds(500);
/// Up to this many nodes, the size of the pool does not explain a slow reply.
constexpr std::ptrdiff_t kFewGossipNodes = 100;
/// A view is recorded in every probe round, and a partitioned pool can have 30,000 disputed nodes.
constexpr std::size_t kMaxDisputed = 1000;
constexpr std::pair<GossipState, const char*> kGossipStates[] = {{GossipState::alive, "alive"},
                                                                 {GossipState::leaving, "leaving"},
                                                                 {GossipState::left, "left"},
                                                                 {GossipState::failed, "failed"}};

NodeHashes alive_in(const ConsulGossip::View& view) {
  NodeHashes out;
  for (const auto& node : *view.nodes) {
    if (node.state == GossipState::alive) out.push_back(node.name_hash);
  }
  std::ranges::sort(out);
  return out;
}

/// The nodes that some, but not all, servers of the datacenter report as alive.
NodeHashes disputed_in(const std::vector<ConsulGossip::View>& views, const std::string& datacenter) {
  std::map<std::uint64_t, std::size_t> reports;
  std::size_t servers = 0;
  for (const auto& view : views) {
    if (view.datacenter != datacenter || view.nodes->empty()) continue;
    ++servers;
    for (const auto node : alive_in(view)) ++reports[node];
  }
  NodeHashes out;
  for (const auto& [node, count] : reports) {
    if (count < servers && out.size() < kMaxDisputed) out.push_back(node);
  }
  return out;
}

ClusterView view_of_pool(const ConsulGossip::View& view, const NodeHashes& disputed) {
  const auto alive = alive_in(view);
  ClusterView out{.member = view.member,
                  .asked = view.times,
                  .source = "serf",
                  .lineage = view.datacenter,
                  .lists_peers = true,
                  .alive = static_cast<unsigned>(alive.size())};
  for (const auto node : disputed)
    out.peers.push_back(
        {.node = fmt::format("{:x}", node),
         .state = std::ranges::binary_search(alive, node) ? PeerState::alive : PeerState::dead});
  return out;
}

}  // namespace

void ConsulGossip::observe(const std::vector<View>& views, SteadyTime now) {
  known_.clear();
  std::map<std::string, NodeHashes> disputed;  // by datacenter
  Nanoseconds cost{};
  for (const auto& view : views) {
    if (const auto nodes = std::ssize(*view.nodes); nodes > kFewGossipNodes)
      cost = std::max({cost, Nanoseconds(kCostOfNode * nodes), view.times.received - view.times.sent});
    auto& known = known_[view.member];
    if (view.nodes->empty()) continue;
    for (const auto& [state, word] : kGossipStates) {
      const auto count = std::ranges::count(*view.nodes, state, &wire::GossipNode::state);
      known.readings.push_back(
          {&kGossipMembers, {{"member", view.member}, {"state", word}}, static_cast<double>(count)});
    }
    if (!disputed.contains(view.datacenter)) disputed[view.datacenter] = disputed_in(views, view.datacenter);
    known.view = view_of_pool(view, disputed[view.datacenter]);
  }
  pace_.note_listing(now, cost);
}

void ConsulGossip::note_too_large(SteadyTime now) {
  pace_.note_listing(now, std::chrono::seconds(3));
}

void ConsulGossip::report_pace(SteadyTime now, Facts& into) {
  pace_.note_round(now);
  pace_.report({.part = GapPart::membership,
                .things = "gossip members",
                .remedy = "remove nodes that are gone with `consul force-leave -prune`"},
               into);
}

void ConsulGossip::add_facts(const std::string& member, Facts& into) const {
  const auto known = known_.find(member);
  if (known == known_.end()) return;
  const auto& readings = known->second.readings;
  if (readings.empty())
    into.warnings.push_back(gap(GapPart::membership, GapReason::permission,
                                "cannot list the gossip members: the token lacks node:read"));
  into.readings.insert(into.readings.end(), readings.begin(), readings.end());
  if (!readings.empty()) into.views.push_back(known->second.view);
}

}  // namespace qw::probes
