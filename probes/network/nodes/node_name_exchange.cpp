#include "probes/network/nodes/node_name_exchange.hpp"

#include <algorithm>
#include <utility>

#include "probes/network/nodes/peer_client.hpp"
#include "probes/network/nodes/peer_directory.hpp"

namespace qw::probes {
namespace {

Task<Result<std::string>> serve_node_list(std::shared_ptr<const NodeNames> names) {
  co_return wire::print_node_list(names->list());
}

}  // namespace

NodeNameExchange::NodeNameExchange(const ProbeContext& context, std::string own)
    : net_(&context.net),
      clock_(&context.clock),
      api_(context.peer_api),
      offer_(context.offer),
      names_(std::make_shared<NodeNames>(std::move(own))),
      served_(std::make_shared<LocalWord>([names = names_](SteadyTime) { return serve_node_list(names); })) {}

Task<bool> NodeNameExchange::fetch_from(NodeNames::Address address, net::HostPort daemon, PeerApiPtr api,
                                        SteadyTime deadline) {
  PeerClient client(*net_, *clock_, std::move(api), std::move(daemon), wire::kMaxNodeListBytes);
  const auto reply = co_await client.get("/api/v1/local/nodes", deadline);
  if (!reply || reply->status != 200) co_return false;
  const auto list = wire::parse_node_list(reply->body);
  if (list) names_->learn(address, *list, clock_->steady());
  co_return list.has_value();
}

Task<void> NodeNameExchange::fetch(std::vector<Peer> probed, SteadyTime deadline) {
  // In every round, because the target that offered its list last may have been removed.
  offer_("nodes", served_);
  const auto api = api_();
  const auto due = names_->take_due(probed, clock_->steady());
  if (!api || due.empty()) co_return;

  const auto directory = co_await PeerDirectory::find(net_, api, deadline);
  std::vector<Task<bool>> fetches;
  for (const auto& address : due) {
    // With TLS, only `placement.peers` has the name to verify once the member is named after its node.
    if (auto daemon = directory.daemon_at(address, ""))
      fetches.push_back(fetch_from(address, std::move(*daemon), api, deadline));
  }
  co_await async::all(std::move(fetches));
}

}  // namespace qw::probes
