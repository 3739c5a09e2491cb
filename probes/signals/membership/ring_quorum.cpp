#include "probes/signals/membership/ring_quorum.hpp"

#include <algorithm>
#include <utility>

#include "probes/signals/leadership/quorum.hpp"

namespace qw::signals {
namespace {

/// With the usual replication factor, each node of such a ring has all of the data.
constexpr unsigned kFullyReplicatedNodes = 3;

}  // namespace

std::optional<ViewQuorum> find_ring_quorum(std::span<const ClusterView> views, std::span<const Missed> missed,
                                           std::size_t unreachable) {
  if (views.empty() || !std::ranges::all_of(views, &ClusterView::sharded)) return std::nullopt;
  std::pair<unsigned, unsigned> largest;  // the side with the most live nodes, and the size of its ring
  bool all_known = true, some_lost = unreachable > 0;
  for (std::size_t i = 0; i < views.size(); ++i) {
    const auto &down = missed[i].down, &unseen = missed[i].unseen;
    if (!views[i].nodes || ((!down || !unseen) && unreachable == 0)) {
      all_known = false;
      continue;
    }
    const auto nodes = *views[i].nodes;
    // Heartbeats need several rounds to show a failure. Until then the daemon's own probes count, so that a
    // restart resolves no alert.
    const auto lost =
        std::min(nodes, static_cast<unsigned>(down && unseen ? down->count + unseen->count : unreachable));
    largest = std::max(largest, std::pair(nodes - lost, nodes));
    some_lost = some_lost || lost > 0;
  }
  const auto [alive, nodes] = largest;
  const int spare = static_cast<int>(alive) - static_cast<int>(majority(nodes));
  // While every node is up, a refused write shows a misconfigured test keyspace and no outage.
  if (some_lost && std::ranges::all_of(views, &ClusterView::lacks_replicas))
    return ViewQuorum{std::max(nodes, static_cast<unsigned>(views.size() + unreachable)),
                      std::min(spare, -1)};
  if (!all_known || (spare >= 0 && nodes > kFullyReplicatedNodes)) return std::nullopt;
  return ViewQuorum{nodes, spare};
}

}  // namespace qw::signals
