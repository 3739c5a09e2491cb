#include "probes/systems/pacemaker/pacemaker_cluster.hpp"

#include "daemon/model/metric_names.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kPacemakerQuorate{
    metric::kPacemakerQuorate,
    MetricType::gauge,
    "1 if the node's partition has quorum. In a two-node cluster, both partitions keep quorum.",
    "member",
    {.when = journal::FaultWhen::zero,
     .kind = journal::Kind::quorum,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchPartitionWithoutQuorum",
     .what = "inquorate",
     .text = "node is in a partition without quorum"}};
constexpr MetricFamily kPacemakerUnclean{
    metric::kPacemakerUncleanNodes,
    MetricType::gauge,
    "Nodes that are lost and not yet fenced. Their resources are not recovered until they are fenced.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::quorum,
     .severity = journal::Severity::warning,
     .what = "unclean",
     .text = "node is waiting for unclean nodes to be fenced"}};
constexpr MetricFamily kPacemakerStandby{metric::kPacemakerStandbyNodes,
                                         MetricType::gauge,
                                         "Nodes in standby mode.",
                                         "member",
                                         {.when = journal::FaultWhen::not_zero,
                                          .kind = journal::Kind::quorum,
                                          .severity = journal::Severity::info,
                                          .what = "standby",
                                          .text = "nodes are in standby"}};
constexpr MetricFamily kPacemakerMaintenance{
    metric::kPacemakerMaintenanceNodes,
    MetricType::gauge,
    "Nodes in maintenance mode (all nodes if the cluster is). Pacemaker does not monitor their resources.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::info,
     .what = "maintenance",
     .text = "resources on nodes in maintenance mode are not monitored"}};
constexpr MetricFamily kPacemakerFencing{metric::kPacemakerFencingReady,
                                         MetricType::gauge,
                                         "0 if fencing is disabled, no fencing device is running, or fencing "
                                         "failed for a node that is still unclean. Absent for a single node.",
                                         "member",
                                         {.when = journal::FaultWhen::zero,
                                          .kind = journal::Kind::quorum,
                                          .severity = journal::Severity::warning,
                                          .alert = "QuorumwatchFencingUnavailable",
                                          .what = "no_fencing",
                                          .text = "fencing cannot stop a lost node"}};
constexpr MetricFamily kPacemakerFenced{metric::kPacemakerFencedTotal,
                                        MetricType::counter,
                                        "Nodes fenced, according to the cluster's fencing history.",
                                        "member",
                                        {.when = journal::FaultWhen::rises,
                                         .kind = journal::Kind::quorum,
                                         .severity = journal::Severity::warning,
                                         .what = "fenced_node",
                                         .text = "a node was fenced"}};
constexpr MetricFamily kPacemakerTakeover{
    metric::kPacemakerUnfencedTakeover,
    MetricType::gauge,
    "1 if this node started a resource that a lost node ran and may "
    "still be running. Present only if fencing is disabled.",
    "member scope",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::split_brain,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchUnfencedTakeover",
     .what = "takeover",
     .label = "scope",
     .text = "node started a resource that may still be running on an unfenced node"}};
constexpr MetricFamily kPacemakerCloneInstances{
    "quorumwatch_pacemaker_clone_instances",
    MetricType::gauge,
    "Running instances of a cloned resource that is not promotable. Absent if the resource is stopped on "
    "purpose or the node has no quorum.",
    "member scope",
    {.when = journal::FaultWhen::zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchCloneStopped",
     .what = "clone_stopped",
     .label = "scope",
     .text = "cloned resource has no working instance",
     .flickers = true}};
constexpr const MetricFamily* kPacemakerFamilies[] = {
    &kPacemakerQuorate, &kPacemakerUnclean,       &kPacemakerStandby,  &kPacemakerMaintenance,
    &kPacemakerFencing, &kPacemakerFenced,        &kPacemakerTakeover, &kMembersDown,
    &kMembersUnseen,    &kPacemakerCloneInstances};

void add_nodes(const wire::PacemakerStatus& said, const Readings& out) {
  const auto count = [&](const MetricFamily& family, const auto& holds) {
    std::vector<std::string> names;
    for (const auto& [name, node] : said.nodes) {
      if (holds(node)) names.push_back(name);
    }
    out.add(family, names.size(), name_some(names));
  };
  out.add(kPacemakerQuorate, said.quorate);
  count(kPacemakerUnclean, [](const auto& node) { return node.unclean; });
  count(kPacemakerStandby, [](const auto& node) { return node.standby; });
  count(kPacemakerMaintenance, [&said](const auto& node) { return said.maintenance || node.maintenance; });
}

void add_clones(const wire::PacemakerStatus& said, const Readings& out) {
  // Without quorum, a node does not know what the other partition runs.
  if (!said.quorate && !(said.ignores_quorum && said.has_dc)) return;
  for (const auto& [name, clone] : said.clones) {
    if (clone.wanted)
      out.of("scope", name)
          .add(kPacemakerCloneInstances, clone.instances, clone.instances == 0 ? clone.failure : "");
  }
}

ClusterView view_of_corosync(const Answer<wire::PacemakerStatus>& answer) {
  const auto& said = answer.state;
  ClusterView view{.member = answer.member,
                   .asked = answer.asked,
                   .source = "corosync",
                   .node = said.self,
                   .lists_peers = true,
                   .needs_majority = !said.ignores_quorum};
  unsigned voters = 0, online = 0;
  for (const auto& [name, node] : said.nodes) {
    voters += node.remote ? 0 : 1;
    online += node.online && !node.remote ? 1 : 0;
    // A node that was shut down cleanly or fenced is not missed.
    if (name != said.self && (node.online || node.expected))
      view.peers.push_back({.node = name, .state = node.online ? PeerState::alive : PeerState::dead});
  }
  view.nodes = voters;
  if (!said.has_dc || said.ignores_quorum) return view;
  view.accepts_writes = said.quorate;
  // Two nodes rely on two_node or a quorum device, neither of which crm_mon reports.
  if (voters != 2 || !said.quorate) view.alive = online;
  return view;
}

void add_fencing(const wire::PacemakerStatus& said, const Readings& out) {
  out.add(kPacemakerFenced, said.fenced.size(),
          said.fenced.empty() ? "" : "the most recently fenced node is " + said.fenced.front());
  if (said.nodes.size() < 2) return;
  std::string flaw;
  for (const auto& [name, node] : said.nodes) {
    if (node.unclean && said.not_fenced.contains(name)) flaw = "fencing failed for " + name;
  }
  // A watchdog (SBD) fences without a device.
  if (said.devices > 0 && said.devices_running == 0) flaw = "no fencing device is running";
  if (!said.fencing) flaw = "fencing is disabled";
  out.add(kPacemakerFencing, flaw.empty(), flaw);
}

/// So that a node which is not asked is a member of unknown state, and no stranger.
void add_unasked(std::span<const Answer<wire::PacemakerStatus>> answers, Facts& into) {
  std::set<std::pair<std::string, std::string>> named;
  for (const auto& claim : into.claims) {
    if (claim.follows &&
        std::ranges::count(answers, *claim.follows, &Answer<wire::PacemakerStatus>::member) == 0)
      named.emplace(*claim.follows, claim.scope);
  }
  for (const auto& [node, scope] : named)
    into.claims.push_back({.member = node,
                           .asked = answers.front().asked,
                           .tenure = {},
                           .follows = {},
                           .votes = false,
                           .scope = scope});
}

}  // namespace

std::span<const MetricFamily* const> pacemaker_families() {
  return kPacemakerFamilies;
}

Facts PacemakerCluster::read(std::span<const Answer<wire::PacemakerStatus>> answers) {
  Facts facts;
  // A resource is started only after it has stopped elsewhere, or its node was fenced.
  facts.traits = {.settling = kNeverSettling, .shows_causes = false};
  for (const auto& answer : answers) {
    facts.traits.failover_time = answer.state.fencing_timeout + std::chrono::minutes(1);
    add_claims(answer, facts);
    facts.views.push_back(view_of_corosync(answer));
    add_takeovers(answer.state, facts);
    add_nodes(answer.state, Readings(facts).of("member", answer.member));
    add_fencing(answer.state, Readings(facts).of("member", answer.member));
    add_clones(answer.state, Readings(facts).of("member", answer.member));
  }
  add_unasked(answers, facts);
  return facts;
}

void PacemakerCluster::add_claims(const Answer<wire::PacemakerStatus>& answer, Facts& into) {
  const auto& said = answer.state;
  for (const auto& [name, resource] : said.resources) {
    // Both sides of a cut show one; two are promoted together only where the cluster allows it.
    if ((resource.promotable && resource.nodes.size() > 1) || (!resource.wanted && resource.nodes.empty()))
      continue;
    LeadershipClaim claim{.member = answer.member,
                          .asked = answer.asked,
                          .tenure = {{}, {}, said.self},
                          .follows = {},
                          .votes = false,
                          .scope = name};
    if (resource.nodes.contains(said.self)) {
      if (!resource.moving) claim.claim = Claim::leader;
    } else if (said.quorate) {
      claim.claim = Claim::not_leader;
      for (const auto& [other, node] : said.nodes) {
        if (node.online && !node.unclean && resource.nodes.contains(other)) claim.follows = other;
      }
      claim.hears_leader = claim.follows.has_value();
    }
    into.claims.push_back(std::move(claim));
  }
}

void PacemakerCluster::add_takeovers(const wire::PacemakerStatus& said, Facts& into) {
  const auto before = std::exchange(ran_on_[said.self], {});
  if (said.fencing) return;
  for (const auto& [name, resource] : said.resources) {
    const auto known = before.find(name);
    const auto node = known == before.end() ? said.nodes.end() : said.nodes.find(known->second);
    const bool lost = node != said.nodes.end() && !node->second.online && node->second.expected;
    if (lost || !resource.nodes.empty())
      ran_on_[said.self][name] = lost ? node->first : *resource.nodes.begin();
    const bool taken = lost && resource.nodes.contains(said.self);
    Readings(into)
        .of("member", said.self)
        .of("scope", name)
        .add(kPacemakerTakeover, taken, taken ? node->first : "");
  }
}

}  // namespace qw::probes
