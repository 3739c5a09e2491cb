#include "probes/signals/membership/takeovers.hpp"

#include <algorithm>
#include <utility>

#include "probes/signals/membership/membership_metrics.hpp"

namespace qw::signals {

void Takeovers::observe(const ClusterView& view, std::vector<Reading>& out) {
  auto before = std::exchange(ran_on_, {});
  for (const auto& resource : view.unfenced_resources) {
    const auto& previous = before[resource.scope];
    const auto peer = std::ranges::find(view.peers, previous, &PeerView::node);
    const bool lost = !previous.empty() && peer != view.peers.end() && peer->state == PeerState::dead;
    ran_on_[resource.scope] = lost ? previous : resource.node;
    const bool taken = lost && resource.runs_here;
    out.push_back({&kUnfencedTakeover,
                   {{"member", view.member}, {"scope", resource.scope}},
                   taken ? 1.0 : 0.0,
                   taken ? previous : ""});
  }
}

}  // namespace qw::signals
