#include "probes/network/nodes/departed_peers.hpp"

#include <algorithm>
#include <chrono>

namespace qw::probes {
namespace {

/// kube-dns and kubeadm's CoreDNS allow their answers to be cached for 30 s.
constexpr Nanoseconds kListedAfterwards = std::chrono::seconds(40);
/// EndpointSlices, which also name the nodes, are polled every 45 s.
constexpr Nanoseconds kInSliceAfterwards = std::chrono::seconds(55);
/// A rollout can replace all Pods at once, or remove the port while the last daemons still use it.
constexpr Nanoseconds kServiceEmptyFor = std::chrono::minutes(5);

bool is_empty_service(const Peer& peer) {
  return peer.name.starts_with('_') && peer.error && peer.error->kind() == ErrorKind::unreachable;
}

}  // namespace

void DepartedPeers::leave_out_gone(Facts& facts, std::span<const Peer> peers, SteadyTime now) {
  if (std::ranges::none_of(peers, is_empty_service)) may_be_empty_until_ = now + kServiceEmptyFor;
  std::map<std::string, SteadyTime> unreachable;
  std::erase_if(facts.unanswered, [&](const Unanswered& failure) {
    const auto before = since_.find(failure.member);
    const auto since = before == since_.end() ? now : before->second;
    unreachable.emplace(failure.member, since);
    const auto peer = std::ranges::find(peers, failure.member, &Peer::name);
    if (peer == peers.end()) return false;
    if (is_empty_service(*peer)) return now < may_be_empty_until_;
    const auto listed_for = peer->node.empty() ? kListedAfterwards : kInSliceAfterwards;
    if (!peer->listed || peer->error || now - since >= listed_for) return false;
    std::erase_if(facts.trains,
                  [&failure](const PacketTrain& train) { return train.member == failure.member; });
    return true;
  });
  since_ = std::move(unreachable);
}

}  // namespace qw::probes
