#include "probes/member_nodes.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "daemon/core/model/fact_members.hpp"
#include "probes/network/nodes/peer_daemon.hpp"
#include "probes/network/nodes/peer_directory.hpp"
#include "probes/network/nodes/wire/node_list.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kMaxMemberNodes = 64;
constexpr std::size_t kNodeListsPerRound = 8;
constexpr Nanoseconds kMemberNodesWithin = std::chrono::milliseconds(1500);

class MemberNodes final : public Probe {
 public:
  MemberNodes(std::unique_ptr<Probe> mesh, ProbeContext context)
      : mesh_(std::move(mesh)), context_(std::move(context)) {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool is_first_poll = question.about() == Look::About::members && question.only.empty();
    const auto api = context_.peer_api();
    auto probing = mesh_->ask(std::move(question), deadline);
    if (!is_first_poll || !api || !api->lists_node_daemons) return probing;
    return add_observations(std::move(probing),
                            std::min(deadline, context_.clock.steady() + kMemberNodesWithin));
  }

 private:
  using NodeSet = std::set<std::string, std::less<>>;
  struct Listed {
    net::HostPort daemon;
    std::string node;       ///< its host in the list, until a daemon has named its node
    bool is_named = false;  ///< by any daemon
    bool is_confirmed =
        false;  ///< by this daemon, since its last failure; an address can move to another node
    std::unique_ptr<PeerDaemon> source;
    SteadyTime queried;
  };

  Task<Result<Facts>> add_observations(Task<Result<Facts>> probing, SteadyTime deadline) {
    std::vector<Task<Result<Facts>>> both;
    both.push_back(std::move(probing));
    both.push_back(fetch_all(deadline));
    auto facts = co_await async::all(std::move(both));
    if (facts[0] && facts[1])
      std::ranges::move(facts[1]->observations, std::back_inserter(facts[0]->observations));
    co_return std::move(facts[0]);
  }

  NodeSet member_hosts() const {
    NodeSet hosts;
    for (const auto& round : context_.last_rounds(kAllSystems)) {
      if (round->target.system == "nodes") continue;
      for (const auto& pod : round->facts->traits.pods) hosts.insert(pod.node);
      for (const auto& fact : round->facts->responded) hosts.emplace(host_of(fact.member));
      for (const auto& fact : round->facts->unanswered) hosts.emplace(host_of(fact.member));
    }
    return hosts;
  }

  void list(const PeerDirectory& directory) {
    auto before = std::exchange(listed_, {});
    if (std::exchange(api_, directory.api) != directory.api) before.clear();
    expires_ = context_.clock.steady() + list_lifetime(directory.peers.size());
    for (const auto& peer : directory.peers) {
      if (peer.addresses.empty()) continue;
      const auto address = peer.addresses.front().to_string();
      listed_.insert(before.extract(address));
      auto& entry = listed_[address];
      entry.daemon = directory.address_of(peer);
      if (!entry.is_named) entry.node = peer.node.empty() ? std::string(host_of(peer.name)) : peer.node;
      entry.is_named = entry.is_named || !peer.node.empty() || !peer.listed;
    }
  }

  Task<bool> learn_names(Listed* from, SteadyTime deadline) {
    from->queried = context_.clock.steady();
    PeerClient client(context_.net, context_.clock, api_, from->daemon, wire::kMaxNodeListBytes);
    const auto reply = co_await client.get("/api/v1/local/nodes", deadline);
    if (!reply) co_return false;
    // A daemon without a node name has no list, and keeps the name of its host.
    from->is_confirmed = true;
    from->source.reset();
    const auto names = wire::parse_node_list(reply->body);
    if (!names) co_return false;

    from->node = names->sender;
    from->is_named = true;
    for (const auto& [address, node] : names->addresses) {
      const auto other = listed_.find(address);
      if (other != listed_.end() && !std::exchange(other->second.is_named, true)) other->second.node = node;
    }
    co_return true;
  }

  Task<bool> fetch(Listed* from, Facts* into, SteadyTime deadline) {
    if (!from->is_confirmed) co_await learn_names(from, deadline);
    if (!from->is_confirmed) co_return false;
    if (!from->source)
      from->source =
          std::make_unique<PeerDaemon>(context_.net, context_.clock, from->node, from->daemon, api_);
    const bool fetched = co_await from->source->fetch(into, deadline);
    from->is_confirmed = fetched;
    co_return fetched;
  }

  Task<Result<Facts>> fetch_all(SteadyTime deadline) {
    if (context_.peer_api() != api_ || context_.clock.steady() >= expires_) {
      const auto directory = co_await PeerDirectory::find(&context_.net, context_.peer_api(), deadline);
      list(directory);
    }

    const auto hosts = member_hosts();
    Facts facts;
    std::vector<Task<bool>> requests;
    std::vector<Listed*> unnamed;
    for (auto& [address, entry] : listed_) {
      if ((hosts.contains(entry.node) || hosts.contains(address)) && requests.size() < kMaxMemberNodes) {
        requests.push_back(fetch(&entry, &facts, deadline));
        continue;
      }
      entry.source.reset();
      entry.is_confirmed = false;
      if (!entry.is_named) unnamed.push_back(&entry);
    }
    std::ranges::sort(unnamed, {}, &Listed::queried);
    unnamed.resize(std::min(unnamed.size(), kNodeListsPerRound));
    for (auto* entry : unnamed) requests.push_back(learn_names(entry, deadline));
    co_await async::all(std::move(requests));
    co_return facts;
  }

  std::unique_ptr<Probe> mesh_;
  ProbeContext context_;
  PeerApiPtr api_;
  std::map<std::string, Listed> listed_;  ///< by address
  SteadyTime expires_;
};

}  // namespace

std::unique_ptr<Probe> with_member_nodes(std::unique_ptr<Probe> mesh, const ProbeContext& context) {
  if (context.target.system != "nodes" || !context.peer_api || !context.last_rounds) return mesh;
  return std::make_unique<MemberNodes>(std::move(mesh), context);
}

}  // namespace qw::probes
