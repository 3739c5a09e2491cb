#include "probes/systems/etcd/etcd_traffic.hpp"

#include <chrono>
#include <utility>

namespace qw::probes {
namespace {

/// Longer than the longest heartbeat interval that etcd accepts, which is 10 s.
constexpr Nanoseconds kLongestSilence = std::chrono::seconds(15);

}  // namespace

std::vector<std::uint64_t> EtcdTraffic::heard(const wire::EtcdVars& member,
                                              std::span<const wire::EtcdPeer> connected, SteadyTime at) {
  // Peers reply to a leader's heartbeats and to a candidate's requests for votes. Followers of one leader
  // send each other nothing.
  const bool expects_replies = member.lead == 0 || member.state == wire::EtcdState::leader;
  const auto before = std::exchange(counters_, {});
  std::vector<std::uint64_t> out;
  for (const auto& peer : connected) {
    if (expects_replies && peer.received_bytes) {
      const auto known = before.find(peer.id);
      const bool same = known != before.end() && known->second.received_bytes == *peer.received_bytes;
      const auto& counter = counters_[peer.id] = same ? known->second : Counter{*peer.received_bytes, at};
      if (at - counter.since >= kLongestSilence) continue;
    }
    out.push_back(peer.id);
  }
  return out;
}

}  // namespace qw::probes
