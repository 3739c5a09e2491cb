#include "probes/pod_probe.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/post.hpp>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

/// A Pod without an address counts as refused, not as unreachable, because it is no evidence that its node is
/// down.
net::Resolver::Pinned pinned_addresses(const std::vector<Pod>& pods) {
  net::Resolver::Pinned out;
  for (const auto& pod : pods) {
    boost::system::error_code invalid;
    const auto address = asio::ip::make_address(pod.address, invalid);
    if (invalid) {
      out.emplace(pod.name, fail(ErrorKind::refused,
                                 pod.address.empty() ? pod.no_address : "the Pod's IP address is invalid"));
    } else {
      out.emplace(pod.name, address);
    }
  }
  return out;
}

/// Kafka and Redis Cluster name their members themselves, by the Pod's address or its name in a headless
/// Service.
const Pod* pod_of_member(const std::vector<Pod>& pods, std::string_view member) {
  const auto host = host_of(member);
  if (host.empty()) return nullptr;
  const auto found = std::ranges::find_if(pods, [host](const Pod& pod) {
    return host == pod.name || host == pod.address || host.substr(0, host.find('.')) == pod.name;
  });
  return found == pods.end() ? nullptr : &*found;
}

/// Kept across a change of members, because other kept state may refer to it.
struct PodNetwork {
  explicit PodNetwork(net::Net& base)
      : resolver(std::in_place, base.resolver(), net::Resolver::Pinned()), net(base.executor(), *resolver) {}

  std::optional<net::Resolver> resolver;  ///< replaced in place, so that `net` stays valid
  net::Net net;
};

class PodProbe final : public Probe {
 public:
  PodProbe(const ProbeContext& context, std::shared_ptr<const std::vector<Pod>> pods)
      : base_(context.net),
        pods_(std::move(pods)),
        network_(context.memory.keep<PodNetwork>({}, context.net)) {}
  PodProbe(const PodProbe&) = delete;
  PodProbe& operator=(const PodProbe&) = delete;
  /// The probe only posts the cancellation of its background tasks, which use the network until then.
  ~PodProbe() override {
    probe_.reset();
    asio::post(network_->net.executor(), [keep = network_] {});
  }

  Result<void> make_inner(const ProbeMaker& make, const ProbeContext& context) {
    auto probe = make({.net = network_->net,
                       .clock = context.clock,
                       .port_systems = context.port_systems,
                       .last_heard = context.last_heard,
                       .last_round = context.last_round,
                       .pool = context.pool,
                       .last_rounds = context.last_rounds,
                       .offer = context.offer,
                       .storage = context.storage,
                       .target = context.target,
                       .disk = context.disk,
                       .memory = context.memory,
                       .peer_api = context.peer_api,
                       .secrets_fingerprint = context.secrets_fingerprint});
    if (!probe) return std::unexpected(probe.error());
    probe_ = std::move(*probe);
    return {};
  }

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    // Not in the constructor, when the previous probe still uses the network.
    if (!std::exchange(pinned_, true)) network_->resolver.emplace(base_.resolver(), pinned_addresses(*pods_));
    auto facts = co_await probe_->ask(std::move(question), deadline);
    if (facts) add_pods(*facts);
    co_return facts;
  }

 private:
  void add_pods(Facts& facts) {
    auto members = members_in(facts);
    for (const auto& view : facts.views) members.insert(view.member);
    for (const auto& member : members) {
      const Pod* pod = pod_of_member(*pods_, member);
      if (pod == nullptr) continue;
      facts.traits.pods.push_back({.member = member, .node = pod->node, .overdue = pod->overdue});
      if (pod->overdue) {
        facts.warnings.push_back(hint(
            "the Pod is still terminating after its grace period or after 5 minutes: check its node, its "
            "preStop hook and its finalizers",
            member));
      }
    }
    add_unprobed_pods(members, facts);
  }

  /// Only some rounds have requirements, but the list of Pods must not change between rounds.
  void add_unprobed_pods(const MemberNames& probed, Facts& facts) {
    for (const auto& requirement : facts.requirements) {
      for (const auto& required : requirement.members) {
        if (probed.contains(required.member)) continue;
        const Pod* pod = pod_of_member(*pods_, required.member);
        if (pod != nullptr && !pod->overdue) unprobed_.emplace(required.member, pod->node);
      }
    }
    for (const auto& [member, node] : unprobed_) {
      if (!probed.contains(member)) facts.traits.pods.push_back({.member = member, .node = node});
    }
  }

  net::Net& base_;
  std::shared_ptr<const std::vector<Pod>> pods_;
  std::shared_ptr<PodNetwork> network_;
  std::unique_ptr<Probe> probe_;  ///< refers to network_
  bool pinned_ = false;
  std::map<std::string, std::string> unprobed_;  ///< the node of each such member
};

}  // namespace

Result<std::unique_ptr<Probe>> make_pod_probe(const ProbeMaker& make, const ProbeContext& context,
                                              std::shared_ptr<const std::vector<Pod>> pods) {
  auto probe = std::make_unique<PodProbe>(context, std::move(pods));
  if (const auto made = probe->make_inner(make, context); !made) return std::unexpected(made.error());
  return probe;
}

}  // namespace qw::probes
