#include "probes/signals/membership/liveness.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

/// A node may be listed under several addresses, and is alive if it is alive under any of them.
std::map<std::string_view, const PeerView*> missed_peers(const ClusterView& view) {
  std::map<std::string_view, const PeerView*> missed;
  for (const auto& peer : view.peers) {
    if (!peer.node.empty() && peer.node != view.node) missed[peer.node] = &peer;
  }
  for (const auto& peer : view.peers) {
    if (peer.state == PeerState::alive) missed.erase(peer.node);
  }
  return missed;
}

void add_peer(NodeList& list, const ClusterView& view, const PeerView& peer) {
  ++list.count;
  // A system that does not identify the member itself has opaque IDs for the peers.
  if (!view.node.empty() || !peer.address.empty())
    list.names.push_back(peer.address.empty() ? peer.node : peer.address);
}

}  // namespace

std::vector<Missed> Liveness::compare(std::span<const ClusterView> views) {
  std::map<std::string_view, Running> by_lineage;
  for (const auto& view : views) {
    auto& running = by_lineage[view.lineage];
    ++running.views;
    running.responding.insert(view.node);
    running.most_alive = std::max(running.most_alive, view.alive.value_or(0));
    for (const auto& peer : view.peers) {
      if (peer.state == PeerState::alive) running.reported.insert(peer.node);
    }
  }
  auto before = std::exchange(disputed_, {});
  std::vector<Missed> out;
  out.reserve(views.size());
  for (const auto& view : views) {
    const auto& running = by_lineage[view.lineage];
    auto& disputed = disputed_[view.member] = std::move(before[view.member]);
    out.push_back(view.lists_peers ? from_peers(view, running, disputed) : from_counts(view, running));
  }
  return out;
}

Missed Liveness::from_peers(const ClusterView& view, const Running& running, Disputed& disputed) {
  const auto undecided = [](const PeerView& peer) {
    return !peer.node.empty() && peer.state == PeerState::unknown;
  };
  if (std::ranges::any_of(view.peers, undecided)) return {};

  // A probe repeats a view that is expensive to fetch.
  if (std::exchange(disputed.sent, view.asked.sent) != view.asked.sent)
    disputed.previous = std::exchange(disputed.latest, {});

  NodeList down, unseen, failed;
  for (const auto& [node, peer] : missed_peers(view)) {
    const bool reported = running.reported.contains(peer->node);
    if (reported) disputed.latest.insert(peer->node);
    // Members notice a death at slightly different times, so another member's report must be repeated.
    const bool runs = peer->state == PeerState::partitioned || running.responding.contains(peer->node) ||
                      (reported && disputed.previous.contains(peer->node));
    add_peer(runs ? unseen : down, view, *peer);
  }
  for (const auto& peer : view.peers) {
    if (peer.replacing && peer.state == PeerState::dead) add_peer(failed, view, peer);
  }

  Missed out;
  // In a pool without a fixed size, nodes fail and leave all the time. Only a comparison shows a fault.
  if (view.nodes) out.down = std::move(down);
  if (view.nodes || running.views > 1) out.unseen = std::move(unseen);
  if (view.heartbeat_timeout) out.failed_replacements = std::move(failed);
  return out;
}

Missed Liveness::from_counts(const ClusterView& view, const Running& running) {
  // A member that reports whether its side accepts writes already shows a partition that way.
  if (!view.alive || !view.nodes || view.accepts_writes) return {};
  Missed out;
  out.unseen = NodeList{running.most_alive - *view.alive};
  // If no member sees even itself alive, failure detection has stalled.
  if (running.most_alive > 0) out.down = NodeList{*view.nodes - std::min(*view.nodes, running.most_alive)};
  return out;
}

}  // namespace qw::signals
