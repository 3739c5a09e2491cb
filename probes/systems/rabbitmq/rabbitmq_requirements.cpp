#include "probes/systems/rabbitmq/rabbitmq_requirements.hpp"

#include <algorithm>

#include "daemon/core/model/requirements.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"

namespace qw::probes {
namespace {

Requirement requirement_of_queue(const wire::RabbitmqPlacement& placed) {
  const bool has_quorum = placed.type == "quorum" || placed.type == "stream";
  std::vector<RequiredMember> copies;
  for (const auto& node : has_quorum ? placed.members : placed.mirrors) {
    const bool counts = std::ranges::count(has_quorum ? placed.online : placed.synchronised, node) > 0;
    copies.push_back({node, counts ? Readiness::ready : Readiness::behind});
  }
  if (has_quorum ? copies.empty() : placed.node.empty())
    return unpredictable("the broker does not report the queue's members");
  if (has_quorum) return majority_of(std::move(copies), "", "the queue");

  copies.push_back({placed.node, Readiness::ready});
  return {.risk = placed.mirrors.empty() ? risk::kSingleCopy : risk::kReplicas,
          .members = std::move(copies),
          .consequence = "the classic queue would be unavailable",
          .remedy = "migrate it to a quorum queue",
          .redundant = !placed.mirrors.empty()};
}

}  // namespace

std::vector<Requirement> rabbitmq_queue_requirements(const RabbitmqListing& listing) {
  std::vector<Requirement> out;
  for (const auto& queue : listing.queues) {
    if (queue.exclusive) continue;
    auto requirement = requirement_of_queue(*queue.placement);
    requirement.scope = rabbitmq_topic(queue.vhost, queue.name);
    add_merged(out, std::move(requirement));
  }
  merge_requirements(out);
  if (!listing.vhosts) {
    out.push_back(unpredictable("the virtual hosts have not been listed"));
  } else if (!listing.vhosts->hidden.empty()) {
    out.push_back(unverified(risk::kListing, "some virtual hosts are hidden from the user",
                             "run rabbitmqctl set_permissions -p VHOST USER '^$' '^$' '^$'"));
  }
  return out;
}

void add_rabbitmq_node_requirements(std::span<const wire::RabbitmqNode> nodes,
                                    std::vector<Requirement>& into) {
  if (nodes.empty()) {
    into = {unpredictable("/api/nodes does not respond")};
    return;
  }
  // The broker reports a replica as online while it catches up, so a restarted node gets time for that.
  const auto longest = std::ranges::max(nodes, {}, &wire::RabbitmqNode::uptime).uptime;
  const auto settled = std::min<Nanoseconds>(std::chrono::minutes(1), longest.value_or(Nanoseconds{}) / 2);
  std::vector<RequiredMember> all;
  for (const auto& node : nodes) {
    const bool is_new = longest && node.uptime < settled;
    const auto running = is_new ? Readiness::behind : Readiness::ready;
    all.push_back({node.name, node.running ? running : Readiness::down});
    if (!node.partitions.empty()) into.push_back(unpredictable("the cluster is partitioned"));
  }
  for (auto& requirement : into) {
    for (auto& copy : requirement.members) {
      const auto node = std::ranges::find(all, copy.member, &RequiredMember::member);
      if (node == all.end() || node->readiness == Readiness::down) {
        copy.readiness = Readiness::down;
      } else if (node->readiness == Readiness::behind && requirement.redundant) {
        copy.readiness = Readiness::behind;
      }
    }
  }

  auto& quorum = into.emplace_back(majority_of(std::move(all)));
  const auto uses_khepri = [](const auto& node) { return node.khepri && !node.mnesia; };
  if (nodes.size() == 1 || std::ranges::any_of(nodes, uses_khepri)) return;
  quorum.if_unmet = IfUnmet::unknown;
  quorum.consequence = "no majority of the nodes would remain, which streams and pause_minority need";
}

}  // namespace qw::probes
