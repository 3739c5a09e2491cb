// Measures the round trip to other nodes, what is lost on the way there and back, and how far their clocks
// are from ours. Asks the reflectors of other quorumwatch daemons or of anybody who speaks STAMP or
// TWAMP-light (UDP, no permission), the kernels of the nodes by ICMP echo (a group in
// net.ipv4.ping_group_range, or CAP_NET_RAW) and any open TCP port. Cannot see the direction of a loss but by
// STAMP, nor equal-cost paths that no source port of ours takes.
//
// Traffic: packets of at most 72 bytes, at the rate of adaptive_rate.hpp or of `packets`. On suspicion of a
// loss at most 2000 packets more for all peers of the target together, 100 a second in the long run
// (signals/burst_budget), and never more than 1000 a second to one address.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/core/base/log.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/own_clock.hpp"
#include "probes/network/nodes/departed_peers.hpp"
#include "probes/network/nodes/derived_peers.hpp"
#include "probes/network/nodes/icmp.hpp"
#include "probes/network/nodes/node_name_exchange.hpp"
#include "probes/network/nodes/nodes_look.hpp"
#include "probes/network/nodes/nodes_options.hpp"
#include "probes/network/nodes/packet_pinger.hpp"
#include "probes/network/nodes/reflector_checks.hpp"
#include "probes/network/nodes/stamp.hpp"
#include "probes/network/nodes/tcp.hpp"
#include "probes/probe.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kPeers{.name = metric::kMeshPeers,
                              .type = MetricType::gauge,
                              .help = "Number of other nodes in the mesh, from `members` and DNS.",
                              .labels = ""};
constexpr MetricFamily kProbed{
    .name = metric::kMeshProbedPeers,
    .type = MetricType::gauge,
    .help = "Number of peers that this node probes. In a sparse mesh, this is a subset of all peers.",
    .labels = ""};
constexpr MetricFamily kZonePairs{
    .name = "quorumwatch_mesh_zone_pairs_covered_ratio",
    .type = MetricType::gauge,
    .help = "Fraction of ordered zone pairs in which a node in the first zone probes a node in the second.",
    .labels = ""};
constexpr MetricFamily kSharing{
    .name = "quorumwatch_mesh_sharing_peers",
    .type = MetricType::gauge,
    .help = "Number of probed peers whose daemon shared its observations in the last probe round.",
    .labels = ""};
constexpr MetricFamily kReflectorUp{
    .name = "quorumwatch_mesh_reflector_up",
    .type = MetricType::gauge,
    .help =
        "Whether the STAMP reflector of a reachable peer replied in the last probe round. Present only for "
        "peers from an SRV record, and for those whose reflector has replied before.",
    .labels = "member"};
constexpr MetricFamily kPeerZone{.name = metric::kMeshZoneInfo,
                                 .type = MetricType::gauge,
                                 .help =
                                     "The zone from `zones` of this node, of the peers that it probes, and "
                                     "of the nodes in their shared observations. Always 1.",
                                 .labels = "peer zone"};
constexpr const MetricFamily* kFamilies[]{&kPeers,   &kProbed,      &kZonePairs,
                                          &kSharing, &kReflectorUp, &kPeerZone};

/// Of the time, for the names.
constexpr int kResolvePercent = 25;
/// In probe rounds. Each new flow takes an entry in the connection tracking tables on its path.
constexpr std::uint64_t kNewFlowEvery = 3;

struct NodesState {
  NodesState(const ProbeContext& context, const NodesOptions& options)
      : told(options.methods.size()), checks(context, options.peer_observations, options.tcp_port) {
    if (options.peer_observations && context.peer_api && context.offer && !node_name().empty())
      exchange.emplace(context, node_name());
  }
  std::vector<std::string> told;  ///< by method: why it cannot be used
  std::vector<NodesWay> ways;
  DepartedPeers departed;
  DerivedPeers derived;
  std::uint64_t rounds = 0;
  ReflectorChecks checks;
  std::optional<NodeNameExchange> exchange;
};

class Nodes final : public Probe {
 public:
  Nodes(const ProbeContext& context, NodesOptions options)
      : context_(context),
        options_(std::move(options)),
        kept_(context.memory.keep<NodesState>({}, context, options_)) {
    for (const auto& method : options_.methods) pingers_.push_back(make_pinger(method));
  }

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    Facts facts;
    facts.traits.clock_profile = options_.clock_profile;
    if (!question.trains.empty()) {
      co_await send_extra(std::move(question.trains), deadline, facts);
      co_return facts;
    }
    const SteadyTime start = context_.clock.steady();
    const auto resolved_by = start + (deadline - start) / 100 * kResolvePercent;
    if (start >= list_expires_) {
      std::set<std::string> in_use;
      for (const auto& peer : chosen_) in_use.insert(peer.name);
      auto found = co_await find_peers(context_.net, entries(), resolved_by, std::move(in_use));
      list_expires_ = start + list_lifetime(found.size());
      chosen_ = choose(std::move(found));
    }
    auto peers = chosen_;
    auto own_member = own_name_;
    if (auto& exchange = kept_->exchange) {
      if (question.only.empty()) co_await exchange->fetch(peers, resolved_by);
      peers = exchange->names().named(std::move(peers), context_.clock.steady());
      if (is_found_in_dns_) facts.traits.own_host = own_member = exchange->names().own();
    }
    keep_ways(peers, question, facts);
    // One slow peer must not use up the time for the checks of the others.
    co_await send_round(deadline - (deadline - start) / 8, facts);
    const auto unknown =
        options_.from_targets ? kept_->derived.leave_out_unknown(facts, peers) : std::vector<std::string>();
    report_plan(unknown, facts);
    // An unreachable peer may have left the list.
    if (!facts.unanswered.empty())
      list_expires_ = std::min(list_expires_, start + list_lifetime(nodes_.size()) / 8);
    if (question.only.empty()) co_await check_reflectors(deadline, facts);
    if (question.only.empty()) kept_->departed.leave_out_gone(facts, peers, context_.clock.steady());
    add_reflector_states(facts);
    add_zones(peers, own_member, facts);
    // A node without peers to probe has not failed, and neither has a mesh of two nodes that has lost the
    // other one. A failed round has no readings.
    const bool is_pair =
        !own_member.empty() && peers.size() - unknown.size() == 1 && facts.unanswered.size() == 1;
    if (facts.responded.empty() && (facts.unanswered.empty() || is_pair)) facts.responded.emplace_back();
    if (facts.responded.empty()) facts.readings.clear();
    // Where clocks are compared, this node's own has a vote.
    if (!facts.clocks.empty() && !own_member.empty())
      facts.clocks.push_back(read_own_clock(own_member, context_.clock));
    co_return facts;
  }

 private:
  std::unique_ptr<Pinger> make_pinger(std::string_view method) const {
    const auto& executor = context_.net.executor();
    if (method == "stamp") return std::make_unique<PacketPinger>(executor, make_stamp());
    if (method == "icmp") return std::make_unique<PacketPinger>(executor, make_icmp());
    return make_tcp(executor, options_.tcp_reset);
  }

  std::vector<PeerEntry> entries() const {
    if (!options_.from_targets) return options_.members;
    const auto rounds = context_.last_rounds ? context_.last_rounds(kAllSystems) : std::vector<RoundPtr>();
    auto hosts = hosts_of_targets(rounds, options_.members);
    for (auto& entry : hosts) {
      if (const auto zone = options_.zones.find(entry.host); zone != options_.zones.end())
        entry.zone = zone->second;
    }
    return hosts;
  }

  /// The peers that this node probes.
  std::vector<Peer> choose(std::vector<Peer> peers) {
    // The mesh continues with its last peers while DNS fails, and reports the error beside them.
    if (peers.size() == 1 && peers[0].error && peers[0].error->kind() != ErrorKind::unreachable) {
      std::ranges::copy_if(chosen_, std::back_inserter(peers), &Peer::listed);
      if (peers.size() > 1) return peers;
    }
    const auto own = own_addresses();
    if (auto& exchange = kept_->exchange)
      peers = exchange->names().update(std::move(peers), own, context_.clock.steady());
    const auto self = find_self(peers, options_.self, own);
    // A new Pod is a member before DNS lists it.
    is_found_in_dns_ = self ? peers[*self].listed : std::ranges::any_of(peers, &Peer::listed);
    std::vector<MeshNode> nodes;
    for (const auto& peer : peers) nodes.push_back({.name = peer.name, .zone = peer.zone});
    const auto& plan = plan_for(std::move(nodes), self ? peers[*self].name : options_.self);
    std::vector<Peer> probed;
    for (const auto index : plan.probed) {
      if (!peers[index].shares_name || !is_own(peers[index], own)) probed.push_back(peers[index]);
    }
    return probed;
  }

  /// The `unknown` peers have never replied, and must not look like a lost part of the mesh.
  void report_plan(const std::vector<std::string>& unknown_peers, Facts& facts) const {
    const auto unknown = unknown_peers.size();
    facts.readings.push_back(
        {&kPeers, {}, static_cast<double>(plan_->peers - std::min(unknown, plan_->peers))});
    if (unknown > 0)
      facts.readings.back().detail = fmt::format(
          "No probe of {} has ever been answered. Run a daemon with a reflector there, and open UDP port {}.",
          name_some(unknown_peers), options_.port);
    facts.readings.push_back(
        {&kProbed, {}, static_cast<double>(plan_->probed.size() - std::min(unknown, plan_->probed.size()))});
    facts.readings.push_back({&kZonePairs, {}, plan_->zone_pairs_covered_ratio()});
    if (nodes_.size() > kMaxMeshNodes)
      facts.warnings.push_back(gap(GapPart::round_trips, GapReason::limit,
                                   "only 10,000 nodes take part in a mesh: split the target into several"));
  }

  void keep_ways(const std::vector<Peer>& probed, const Question& question, Facts& facts) {
    for (auto& way : kept_->ways) way.probed = false;
    for (const auto& peer : probed) {
      if (!question.includes(peer.name)) continue;
      if (peer.error) miss(facts, peer.name, *peer.error);
      add_ways(peer);
    }
    // A peer that is gone for a round, because its name did not resolve, starts anew.
    if (question.only.empty()) std::erase_if(kept_->ways, [](const NodesWay& way) { return !way.probed; });
  }

  /// Worked out anew when somebody came or went.
  const MeshPlan& plan_for(std::vector<MeshNode> nodes, std::string self) {
    if (!plan_ || nodes != nodes_ || self != own_name_) {
      nodes_ = std::move(nodes);
      own_name_ = std::move(self);
      // Daemons that are not listed yet must not all choose the same peers.
      std::string unlisted;
      for (const auto& address : own_addresses()) unlisted += " " + address.to_string();
      plan_ = plan_mesh(nodes_, own_name_.empty() ? unlisted : own_name_, options_.mesh);
    }
    return *plan_;
  }

  /// One address of each family: find_peers() makes a peer of each where there are more.
  void add_ways(const Peer& peer) {
    const std::uint16_t port = peer.port != 0 ? peer.port : options_.port;
    for (const bool v6 : {false, true}) {
      const auto address = std::ranges::find(peer.addresses, v6, [](const auto& one) { return one.is_v6(); });
      if (address == peer.addresses.end()) continue;
      const net::Endpoint to(*address, port);
      auto way = std::ranges::find_if(kept_->ways, [&](const NodesWay& one) {
        return one.node.member == peer.name && one.node.to == to;
      });
      if (way == kept_->ways.end()) {
        way = kept_->ways.insert(
            way, {.node = {.member = peer.name, .to = to}, .ladder = Ladder(pingers_.size())});
      }
      way->probed = true;
      way->has_reflector = way->has_reflector || (peer.listed && !peer.shares_name);
    }
  }

  void add_reflector_states(Facts& facts) {
    if (std::ranges::find(options_.methods, kStamp) == options_.methods.end()) return;
    std::map<std::string_view, bool> is_up;
    for (auto& way : kept_->ways) {
      way.has_reflector = way.has_reflector || way.reflects;
      if (!way.probed || !way.has_reflector ||
          std::ranges::find(facts.responded, way.node.member, &Responded::member) == facts.responded.end())
        continue;
      is_up[way.node.member] |= way.reflects;
    }
    for (const auto& [member, up] : is_up)
      facts.readings.push_back({&kReflectorUp, {{"member", std::string(member)}}, up ? 1.0 : 0.0});
  }

  /// Only for the nodes on the status page's map, because a series for every node on every node would undo
  /// the savings of a sparse mesh.
  void add_zones(const std::vector<Peer>& probed, const std::string& own_member, Facts& facts) const {
    const auto add = [&facts](const std::string& name, const std::string& zone) {
      if (!zone.empty())
        facts.readings.push_back(
            {.family = &kPeerZone, .labels = {{"peer", name}, {"zone", zone}}, .value = 1});
    };
    if (plan_->zone_pairs <= 1 && (nodes_.empty() || nodes_.front().zone.empty())) return;
    std::set<std::string_view> shared;
    for (const auto& one : facts.observations) {
      if (one.step == Step::echo) shared.insert({one.member, one.observer});
    }
    for (const auto& peer : probed) add(peer.name, peer.zone);
    for (const auto& node : nodes_) {
      if (node.name == own_name_) {
        add(own_member, node.zone);
      } else if ((shared.contains(node.name) || shared.contains(host_of(node.name))) &&
                 std::ranges::find(probed, node.name, &Peer::name) == probed.end()) {
        add(node.name, node.zone);
      }
    }
  }

  Task<void> send_round(SteadyTime deadline, Facts& facts) {
    std::vector<std::vector<NodeShare>> shares(pingers_.size());
    const auto raised = static_cast<std::size_t>(
        std::ranges::count_if(kept_->ways, &AdaptiveRate::is_raised, &NodesWay::rate));
    const bool tests_new_flows = ++kept_->rounds % kNewFlowEvery == 0;
    for (std::size_t i = 0; i < kept_->ways.size(); ++i) {
      if (!kept_->ways[i].probed) continue;
      const auto limit = options_.pace.is_adaptive
                             ? kept_->ways[i].rate.begin_round(kept_->ways.size(), raised)
                             : kMostPackets;
      const auto plan = kept_->ways[i].ladder.plan();
      for (std::size_t m = 0; m < plan.size(); ++m) {
        shares[m].push_back({.way = i,
                             .packets = packets_of(pingers_[m]->method(), plan[m], options_.pace),
                             .limit = limit,
                             .tests_new_flow = tests_new_flows && kept_->ways[i].reflects});
      }
    }
    const SteadyTime start = context_.clock.steady();
    auto looked = co_await look(shares, false, deadline);
    looked.judge(kept_->ways, context_.last_heard, {.sent = start, .received = context_.clock.steady()},
                 facts);
    tell_refusals(looked);
  }

  Task<void> check_reflectors(SteadyTime deadline, Facts& facts) {
    std::vector<NodeWay> reflectors;
    for (const auto& way : kept_->ways) {
      if (way.reflects) reflectors.push_back(way.node);
    }
    const auto sharing = co_await kept_->checks.run(std::move(reflectors), &facts, deadline);
    facts.readings.push_back({&kSharing, {}, static_cast<double>(sharing)});
  }

  Task<void> send_extra(std::vector<TrainQuestion> questions, SteadyTime deadline, Facts& facts) {
    std::vector<std::vector<NodeShare>> shares(pingers_.size());
    for (const auto& question : questions) {
      const auto pinger = std::ranges::find(pingers_, question.method, &Pinger::method);
      if (pinger == pingers_.end()) continue;
      const auto m = static_cast<std::size_t>(pinger - pingers_.begin());
      for (std::size_t i = 0; i < kept_->ways.size(); ++i) {
        if (kept_->ways[i].node.member == question.member)
          shares[m].push_back({.way = i, .packets = burst_of(question.method, question.packets)});
      }
    }
    auto looked = co_await look(shares, true, deadline);
    looked.append_all(facts);
  }

  /// All methods at the same time.
  Task<NodesLook> look(const std::vector<std::vector<NodeShare>>& shares, bool extra, SteadyTime deadline) {
    std::vector<NodeWay> nodes;
    for (const auto& way : kept_->ways) nodes.push_back(way.node);
    NodesLook looked;
    std::vector<Task<std::vector<TrainOutcome>>> tasks;
    const SteadyTime start = context_.clock.steady();
    for (std::size_t m = 0; m < pingers_.size(); ++m) {
      const bool tcp = pingers_[m]->method() == "tcp_info";
      const auto lanes = pingers_[m]->method() == kStamp ? options_.pace.source_ports : 1;
      auto orders =
          pingers_[m]->method() == "icmp" && options_.pace.is_adaptive
              ? make_single_echoes(nodes, shares[m], start, deadline)
              : make_orders(nodes, shares[m], tcp ? options_.tcp_port.value_or(0) : std::uint16_t(0), lanes,
                            extra ? kBurstSpacing : options_.pace.spacing, start, deadline);
      looked.methods.push_back(pingers_[m]->method());
      looked.ways.push_back(ways_of(orders));
      for (auto& order : orders) order.extra = extra;
      tasks.push_back(pingers_[m]->send(std::move(orders), deadline));
    }
    looked.outcomes = co_await async::all(std::move(tasks));
    looked.adapt_rates(kept_->ways);
    co_return looked;
  }

  std::vector<std::size_t> ways_of(const std::vector<TrainOrder>& orders) const {
    std::vector<std::size_t> out;
    for (const auto& order : orders) {
      const auto way = std::ranges::find_if(kept_->ways, [&](const NodesWay& one) {
        return one.node.member == order.member && one.node.to.address() == order.to.address();
      });
      out.push_back(static_cast<std::size_t>(way - kept_->ways.begin()));
    }
    return out;
  }

  void miss(Facts& facts, std::string member, Error error) const {
    const SteadyTime now = context_.clock.steady();
    facts.unanswered.push_back(
        {.member = std::move(member), .asked = {.sent = now, .received = now}, .error = std::move(error)});
  }

  /// A method that this process may not use is told once, and again when the reason changes.
  void tell_refusals(const NodesLook& looked) {
    for (std::size_t m = 0; m < pingers_.size(); ++m) {
      if (looked.outcomes[m].empty()) continue;
      const auto reason = looked.refusal(m);
      if (!reason.empty() && reason != kept_->told[m]) {
        log::warning("node probe method is unavailable",
                     {{"method", std::string(pingers_[m]->method())}, {"reason", reason}});
      }
      kept_->told[m] = reason;
    }
  }

  ProbeContext context_;
  NodesOptions options_;
  std::vector<MeshNode> nodes_;                   ///< of the round before, with
  std::string own_name_;                          ///< this node's among the members; empty: not known
  std::optional<MeshPlan> plan_;                  ///< and what follows from both
  std::vector<std::unique_ptr<Pinger>> pingers_;  ///< by method
  std::shared_ptr<NodesState> kept_;
  std::vector<Peer> chosen_;
  SteadyTime list_expires_;
  bool is_found_in_dns_ = false;  ///< this node, as a member
};

ProbeMaker read(config::Fields& fields) {
  auto options = read_nodes_options(fields);
  return [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    return std::make_unique<Nodes>(context, options);
  };
}

}  // namespace

extern const ProbeKind kNodes;
const ProbeKind kNodes{
    .system = "nodes",
    .summary = "Round-trip time, packet loss and clock offset to other nodes, using STAMP, ICMP or TCP",
    .asks =
        "STAMP or TWAMP Light reflectors over UDP (no permissions required), ICMP echo (requires "
        "net.ipv4.ping_group_range or CAP_NET_RAW), or a TCP handshake.",
    .metrics = kFamilies,
    .read = read,
    .reads_others = true,
};

}  // namespace qw::probes
