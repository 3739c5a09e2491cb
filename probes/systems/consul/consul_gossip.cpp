#include "probes/systems/consul/consul_gossip.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/member_metrics.hpp"

namespace qw::probes {

const MetricFamily kGossipMembers{
    "quorumwatch_gossip_members", MetricType::gauge,
    "Nodes in this server's gossip pool, by state. Nodes that failed or left remain listed for three days.",
    "member state"};

namespace {

using wire::GossipState;
using NodeHashes = std::vector<std::uint64_t>;
using NodeNames = std::map<std::uint64_t, std::string_view>;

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

std::array<std::span<const wire::GossipNode>, 2> pools_of(const ConsulGossip::View& view) {
  return {*view.nodes, view.remote};
}

NodeHashes alive_in(const ConsulGossip::View& view) {
  NodeHashes out;
  for (const auto pool : pools_of(view)) {
    for (const auto& node : pool) {
      if (node.state == GossipState::alive) out.push_back(node.name_hash);
    }
  }
  std::ranges::sort(out);
  return out;
}

/// The nodes that some, but not all, servers of the datacenter report as alive.
NodeNames disputed_in(const std::vector<ConsulGossip::View>& views, const std::string& datacenter) {
  struct Reports {
    std::size_t alive = 0;
    std::string_view name;
  };
  std::map<std::uint64_t, Reports> nodes;
  std::size_t servers = 0;
  for (const auto& view : views) {
    if (view.datacenter != datacenter || view.nodes->empty()) continue;
    ++servers;
    for (const auto pool : pools_of(view)) {
      for (const auto& node : pool) {
        auto& reports = nodes[node.name_hash];
        if (node.state == GossipState::alive) ++reports.alive;
        if (!node.name.empty()) reports.name = node.name;
      }
    }
  }
  NodeNames out;
  for (const auto& [node, reports] : nodes) {
    if (reports.alive > 0 && reports.alive < servers && out.size() < kMaxDisputed) out[node] = reports.name;
  }
  return out;
}

ClusterView view_of_pool(const ConsulGossip::View& view, const NodeNames& disputed) {
  const auto alive = alive_in(view);
  const auto alive_locally = std::ranges::count(*view.nodes, GossipState::alive, &wire::GossipNode::state);
  ClusterView out{.member = view.member,
                  .asked = view.times,
                  .source = "serf",
                  .lineage = view.datacenter,
                  .lists_peers = true,
                  .alive = static_cast<unsigned>(alive_locally)};
  for (const auto& [node, name] : disputed)
    out.peers.push_back(
        {.node = fmt::format("{:x}", node),
         .state = std::ranges::binary_search(alive, node) ? PeerState::alive : PeerState::dead,
         .address = std::string(name)});
  return out;
}

/// The failed servers of datacenters without a live one. While one is alive, requests are still forwarded.
Reading lost_datacenters(const ConsulGossip::View& view, std::span<const wire::GossipNode> reaped) {
  std::set<std::string_view> reachable, lost, servers;
  for (const auto& server : view.remote) {
    if (server.state == GossipState::alive) reachable.insert(datacenter_of(server));
  }
  for (const auto pool : {view.remote, reaped}) {
    for (const auto& server : pool) {
      if (server.state != GossipState::failed || reachable.contains(datacenter_of(server))) continue;
      lost.insert(datacenter_of(server));
      servers.insert(server.name);
    }
  }
  Reading out{&kMembersDown, {{"member", view.member}}, static_cast<double>(servers.size())};
  if (!lost.empty())
    out.detail =
        fmt::format("every server of {} in the WAN gossip pool ({})", name_some(lost), name_some(servers));
  return out;
}

}  // namespace

std::optional<unsigned> count_live_voters(std::span<const wire::ConsulServer> servers,
                                          std::span<const wire::GossipNode> nodes) {
  if (servers.empty() || nodes.empty()) return std::nullopt;
  return static_cast<unsigned>(std::ranges::count_if(servers, [nodes](const auto& server) {
    const auto node = std::ranges::find(nodes, server.name_hash, &wire::GossipNode::name_hash);
    return server.votes && node != nodes.end() && node->state == GossipState::alive;
  }));
}

/// Consul forgets a failed server after reconnect_timeout_wan, which is at least 8 hours. A server that
/// disappears sooner was removed on purpose.
void ConsulGossip::remember_failures(const std::vector<View>& views, SteadyTime now) {
  constexpr Nanoseconds kEarliestReaping = std::chrono::hours(7);
  constexpr std::size_t kMaxReaped = 1000;
  const auto before = std::exchange(failed_since_, {});
  std::set<std::string_view> listed;
  for (const auto& view : views) {
    for (const auto& server : view.remote) {
      listed.insert(datacenter_of(server));
      if (server.state == GossipState::failed)
        failed_since_[server.name] = before.contains(server.name) ? before.at(server.name) : now;
    }
  }
  for (const auto& [server, since] : before) {
    if (now - since >= kEarliestReaping && reaped_.size() < kMaxReaped)
      reaped_.push_back({0, GossipState::failed, server});
  }
  std::erase_if(reaped_, [&listed](const auto& server) { return listed.contains(datacenter_of(server)); });
}

void ConsulGossip::observe(const std::vector<View>& views, SteadyTime now) {
  known_.clear();
  remember_failures(views, now);
  std::map<std::string, NodeNames> disputed;  // by datacenter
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
    for (const auto& node : *view.nodes) {
      if (node.state != GossipState::alive) known.lost.push_back(node.name_hash);
    }
    if (!view.remote.empty() || !reaped_.empty()) known.readings.push_back(lost_datacenters(view, reaped_));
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

bool ConsulGossip::has_lost(const std::string& member, std::uint64_t name_hash) const {
  const auto known = known_.find(member);
  return known != known_.end() && std::ranges::count(known->second.lost, name_hash) > 0;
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
