#include "probes/systems/consul/consul_gossip.hpp"

#include <algorithm>
#include <iterator>

#include "daemon/model/metric_names.hpp"
#include "daemon/model/warnings.hpp"

namespace qw::probes {

const MetricFamily kGossipMembers{
    "quorumwatch_gossip_members", MetricType::gauge,
    "Nodes in this server's gossip pool, by state. Nodes that failed or left remain listed for three days.",
    "member state"};
const MetricFamily kGossipDisputed{metric::kGossipDisputedMembers, MetricType::gauge,
                                   "Nodes that another server reported as alive and this server did not, in "
                                   "both of the last two gossip polls.",
                                   "member"};

namespace {

using wire::GossipState;
using NodeHashes = std::vector<std::uint64_t>;

// A node is 500 bytes of the reply: a server is asked for 50 kB a second at most.
constexpr Nanoseconds kPauseForEachNode = std::chrono::milliseconds(10);
constexpr std::pair<GossipState, const char*> kGossipStates[] = {{GossipState::alive, "alive"},
                                                                 {GossipState::leaving, "leaving"},
                                                                 {GossipState::left, "left"},
                                                                 {GossipState::failed, "failed"}};

NodeHashes alive_in(const ConsulGossip::View& view) {
  NodeHashes out;
  for (const auto& node : *view.nodes) {
    if (node.state == GossipState::alive) out.push_back(node.name_hash);
  }
  return out;
}

}  // namespace

void ConsulGossip::hear(const std::vector<View>& views, SteadyTime now) {
  std::map<std::string, NodeHashes> alive;  // for any server of a datacenter
  for (const auto& view : views) {
    NodeHashes both;
    std::ranges::set_union(alive[view.datacenter], alive_in(view), std::back_inserter(both));
    alive[view.datacenter] = std::move(both);
    next_ = std::max(next_, now + kPauseForEachNode * std::ssize(*view.nodes));
  }
  auto before = std::exchange(known_, {});
  for (const auto& view : views) {
    auto& [readings, lost] = known_[view.member];
    if (view.nodes->empty()) continue;
    for (const auto& [state, word] : kGossipStates) {
      const auto count = std::ranges::count(*view.nodes, state, &wire::GossipNode::state);
      readings.push_back(
          {&kGossipMembers, {{"member", view.member}, {"state", word}}, static_cast<double>(count)});
    }
    // Where nodes come and go all the time some news is always under way, but not the same twice.
    std::ranges::set_difference(alive[view.datacenter], alive_in(view), std::back_inserter(lost));
    NodeHashes still;
    std::ranges::set_intersection(lost, before[view.member].lost, std::back_inserter(still));
    if (views.size() > 1)
      readings.push_back({&kGossipDisputed, {{"member", view.member}}, static_cast<double>(still.size())});
  }
}

void ConsulGossip::add_readings(const std::string& member, Facts& into) const {
  const auto known = known_.find(member);
  if (known == known_.end()) return;
  const auto& readings = known->second.readings;
  if (readings.empty())
    into.warnings.push_back(gap(GapPart::membership, GapReason::permission,
                                "cannot list the gossip members: the token lacks node:read"));
  into.readings.insert(into.readings.end(), readings.begin(), readings.end());
}

}  // namespace qw::probes
