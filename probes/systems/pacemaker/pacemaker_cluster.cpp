#include "probes/systems/pacemaker/pacemaker_cluster.hpp"

#include "daemon/core/model/metric_names.hpp"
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
constexpr MetricFamily kPacemakerCloneInstances{
    metric::kPacemakerCloneInstances,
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
    &kPacemakerQuorate, &kPacemakerUnclean,       &kPacemakerStandby,          &kPacemakerMaintenance,
    &kPacemakerFencing, &kPacemakerFenced,        &signals::kUnfencedTakeover, &kMembersDown,
    &kMembersUnseen,    &kPacemakerCloneInstances};

void add_nodes(const wire::PacemakerStatus& status, const Readings& out) {
  const auto count = [&](const MetricFamily& family, const auto& holds) {
    std::vector<std::string> names;
    for (const auto& [name, node] : status.nodes) {
      if (holds(node)) names.push_back(name);
    }
    out.add(family, names.size(), name_some(names));
  };
  out.add(kPacemakerQuorate, status.quorate);
  count(kPacemakerUnclean, [](const auto& node) { return node.unclean; });
  count(kPacemakerStandby, [](const auto& node) { return node.standby; });
  count(kPacemakerMaintenance,
        [&status](const auto& node) { return status.maintenance || node.maintenance; });
}

void add_clones(const wire::PacemakerStatus& status, const Readings& out) {
  // Without quorum, a node does not know what the other partition runs.
  if (!status.quorate && !(status.ignores_quorum && status.has_dc)) return;
  for (const auto& [name, clone] : status.clones) {
    if (clone.should_run)
      out.of("scope", name)
          .add(kPacemakerCloneInstances, clone.instances, clone.instances == 0 ? clone.failure : "");
  }
}

ClusterView view_of_corosync(const Answer<wire::PacemakerStatus>& answer) {
  const auto& status = answer.state;
  ClusterView view{.member = answer.member,
                   .asked = answer.times,
                   .source = "corosync",
                   .node = status.self,
                   .lists_peers = true,
                   .needs_majority = !status.ignores_quorum};

  unsigned voters = 0, online = 0;
  for (const auto& [name, node] : status.nodes) {
    voters += node.remote ? 0 : 1;
    online += node.online && !node.remote ? 1 : 0;
    // A node that was shut down cleanly or fenced is not missed.
    if (name != status.self && (node.online || node.expected))
      view.peers.push_back({.node = name, .state = node.online ? PeerState::alive : PeerState::dead});
  }
  view.nodes = voters;

  if (!status.fencing) {
    for (const auto& [name, resource] : status.resources)
      view.unfenced_resources.push_back({.runs_here = resource.nodes.contains(status.self),
                                         .scope = name,
                                         .node = resource.nodes.empty() ? "" : *resource.nodes.begin()});
  }

  if (!status.has_dc || status.ignores_quorum) return view;
  view.accepts_writes = status.quorate;
  // Two nodes rely on two_node or a quorum device, neither of which crm_mon reports.
  if (voters != 2 || !status.quorate) view.alive = online;
  return view;
}

void add_fencing(const wire::PacemakerStatus& status, const Readings& out) {
  out.add(kPacemakerFenced, status.fenced.size(),
          status.fenced.empty() ? "" : "the most recently fenced node is " + status.fenced.front());
  if (status.nodes.size() < 2) return;
  std::string flaw;
  for (const auto& [name, node] : status.nodes) {
    if (node.unclean && status.not_fenced.contains(name)) flaw = "fencing failed for " + name;
  }
  // A watchdog (SBD) fences without a device.
  if (status.devices > 0 && status.devices_running == 0) flaw = "no fencing device is running";
  if (!status.fencing) flaw = "fencing is disabled";
  out.add(kPacemakerFencing, flaw.empty(), flaw);
}

/// A resource that has failed does no work. It may not have stopped, so it still counts in a split brain.
bool has_failed_alone(const std::string& name, const wire::PacemakerResource& resource,
                      std::span<const Answer<wire::PacemakerStatus>> answers) {
  if (!resource.failed || !resource.should_run || resource.nodes.size() != 1) return false;
  return std::ranges::none_of(answers, [&](const auto& other) {
    const auto seen = other.state.resources.find(name);
    return seen != other.state.resources.end() && !std::ranges::includes(resource.nodes, seen->second.nodes);
  });
}

void add_resource_claims(const Answer<wire::PacemakerStatus>& answer,
                         std::span<const Answer<wire::PacemakerStatus>> answers, Facts& into) {
  const auto& status = answer.state;
  for (const auto& [name, resource] : status.resources) {
    // Each side of a partition shows one promoted instance. A node shows two only if the cluster allows it.
    if ((resource.promotable && resource.nodes.size() > 1) ||
        (!resource.should_run && resource.nodes.empty()))
      continue;
    LeadershipClaim claim{.member = answer.member,
                          .asked = answer.times,
                          .tenure = {{}, {}, status.self},
                          .follows = {},
                          .names_leader = true,
                          .votes = false,
                          .scope = name};
    if (status.quorate && has_failed_alone(name, resource, answers)) {
      claim.claim = Claim::not_leader;
    } else if (resource.nodes.contains(status.self)) {
      if (!resource.moving) claim.claim = Claim::leader;
    } else if (status.quorate) {
      claim.claim = Claim::not_leader;
      for (const auto& [other, node] : status.nodes) {
        if (node.online && !node.unclean && resource.nodes.contains(other)) claim.follows = other;
      }
      claim.hears_leader = claim.follows.has_value();
    }
    into.claims.push_back(std::move(claim));
  }
}

/// Makes a node that is not probed a member of unknown state, rather than an unknown leader.
void add_unprobed_nodes(std::span<const Answer<wire::PacemakerStatus>> answers, Facts& into) {
  std::set<std::pair<std::string, std::string>> named;
  for (const auto& claim : into.claims) {
    if (claim.follows &&
        std::ranges::count(answers, *claim.follows, &Answer<wire::PacemakerStatus>::member) == 0)
      named.emplace(*claim.follows, claim.scope);
  }
  for (const auto& [node, scope] : named)
    into.claims.push_back({.member = node,
                           .asked = answers.front().times,
                           .tenure = {},
                           .follows = {},
                           .names_leader = true,
                           .votes = false,
                           .scope = scope});
}

}  // namespace

std::span<const MetricFamily* const> pacemaker_families() {
  return kPacemakerFamilies;
}

Facts pacemaker_facts(std::span<const Answer<wire::PacemakerStatus>> answers) {
  Facts facts;
  // A resource is started only after it has stopped elsewhere, or its node was fenced.
  facts.traits = {.settling = kNeverSettling, .shows_causes = false};
  for (const auto& answer : answers) {
    facts.traits.failover_time = answer.state.fencing_timeout + std::chrono::minutes(1);
    add_resource_claims(answer, answers, facts);
    facts.views.push_back(view_of_corosync(answer));
    add_nodes(answer.state, Readings(facts).of("member", answer.member));
    add_fencing(answer.state, Readings(facts).of("member", answer.member));
    add_clones(answer.state, Readings(facts).of("member", answer.member));
  }
  add_unprobed_nodes(answers, facts);
  return facts;
}

}  // namespace qw::probes
