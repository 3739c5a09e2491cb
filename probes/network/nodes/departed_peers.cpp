#include "probes/network/nodes/departed_peers.hpp"

#include <algorithm>
#include <chrono>

namespace qw::probes {
namespace {

/// kube-dns and kubeadm's CoreDNS allow their answers to be cached for 30 s.
constexpr Nanoseconds kListedAfterwards = std::chrono::seconds(40);

}  // namespace

void DepartedPeers::leave_out_gone(Facts& facts, std::span<const Peer> peers, SteadyTime now) {
  std::map<std::string, SteadyTime> unreachable;
  std::erase_if(facts.unanswered, [&](const Unanswered& failure) {
    const auto before = since_.find(failure.member);
    const auto since = before == since_.end() ? now : before->second;
    unreachable.emplace(failure.member, since);
    const auto peer = std::ranges::find(peers, failure.member, &Peer::name);
    if (peer == peers.end() || !peer->listed || peer->error || now - since >= kListedAfterwards) return false;
    std::erase_if(facts.trains,
                  [&failure](const PacketTrain& train) { return train.member == failure.member; });
    return true;
  });
  since_ = std::move(unreachable);
}

}  // namespace qw::probes
