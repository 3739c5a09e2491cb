#include "probes/signals/membership/heartbeats.hpp"

#include <utility>

namespace qw::signals {

void Heartbeats::resolve(ClusterView& view) {
  const auto before = std::exchange(beats_, {});
  if (!view.heartbeat_timeout) return;
  const auto now = view.asked.received;
  for (auto& peer : view.peers) {
    const auto known = before.find(peer.address);
    const bool same = known != before.end() && known->second.value == peer.heartbeat;
    const auto& beat = beats_[peer.address] =
        same ? known->second : Beat{peer.heartbeat, now, !before.empty()};
    if (peer.state != PeerState::unknown) continue;
    if (now - beat.since >= *view.heartbeat_timeout) {
      peer.state = PeerState::dead;
    } else if (beat.changed) {
      peer.state = PeerState::alive;
    }
  }
}

}  // namespace qw::signals
