#include "probes/network/nodes/node_names.hpp"

#include <algorithm>
#include <utility>

namespace qw::probes {
namespace {

/// A Pod is in DNS before its daemon listens, and a deleted one stays there for 30 s.
constexpr Nanoseconds kNameAwaited = std::chrono::seconds(40);
constexpr Nanoseconds kNameRetried = std::chrono::minutes(1);
/// An address can move to another node without leaving DNS.
constexpr Nanoseconds kNameRenewed = std::chrono::minutes(5);

bool has_only_ipv6(const Peer& peer) {
  return peer.listed && !peer.addresses.empty() && peer.addresses.front().is_v6();
}

}  // namespace

std::vector<Peer> NodeNames::update(std::vector<Peer> peers, const std::set<Address>& own, SteadyTime now) {
  const auto lists_own = [&](bool ipv6) {
    return std::ranges::any_of(peers, [&](const Peer& peer) {
      return peer.listed && has_only_ipv6(peer) == ipv6 && is_own(peer, own);
    });
  };
  const auto is_own_ipv4 = [](const Address& address) { return address.is_v4(); };
  // A new Pod is not in DNS yet, so there its own addresses show that the cluster has both families.
  const bool is_dual_stack = lists_own(false) == lists_own(true) && std::ranges::any_of(own, is_own_ipv4) &&
                             !std::ranges::all_of(own, is_own_ipv4) &&
                             std::ranges::any_of(peers, [](const Peer& peer) {
                               return peer.listed && !peer.addresses.empty() && !has_only_ipv6(peer);
                             });

  // A failed lookup must not make the daemon forget the name of a node that is down.
  const bool is_complete =
      std::ranges::none_of(peers, [](const Peer& peer) { return peer.error.has_value(); });
  auto before = is_complete ? std::exchange(listed_, {}) : listed_;
  for (const auto& peer : peers) {
    if (!peer.listed) continue;
    for (const auto& address : peer.addresses) {
      const auto known = before.find(address);
      auto& entry = listed_[address] = known != before.end() ? known->second : Listed{.since = now};
      entry.is_second_family = is_dual_stack && has_only_ipv6(peer);
      if (entry.node.empty()) entry.node = peer.node;
      if (own.contains(address)) entry.node = own_;
    }
  }
  if (is_dual_stack) std::erase_if(peers, has_only_ipv6);
  return peers;
}

const NodeNames::Listed* NodeNames::find(const Peer& peer) const {
  if (!peer.listed || peer.addresses.empty()) return nullptr;
  const auto found = listed_.find(peer.addresses.front());
  return found == listed_.end() ? nullptr : &found->second;
}

std::vector<NodeNames::Address> NodeNames::take_due(std::span<const Peer> probed, SteadyTime now) {
  std::vector<Address> due;
  for (const auto& peer : probed) {
    if (find(peer) == nullptr) continue;
    auto& entry = listed_.at(peer.addresses.front());
    if (now < entry.next_fetch) continue;
    if (now - entry.since >= kNameAwaited) entry.next_fetch = now + kNameRetried;
    due.push_back(peer.addresses.front());
  }
  return due;
}

void NodeNames::learn(const Address& from, const wire::NodeList& list, SteadyTime now) {
  for (const auto& [text, node] : list.addresses) {
    boost::system::error_code invalid;
    const auto known = listed_.find(boost::asio::ip::make_address(text, invalid));
    if (invalid || known == listed_.end()) continue;
    if (known->second.node.empty()) known->second.node = node;
  }

  const auto sender = listed_.find(from);
  if (sender == listed_.end()) return;
  sender->second.node = list.sender;
  sender->second.confirmed = now;
  // The sender may not have found itself in DNS yet, and then lists none of its addresses.
  const bool lists_itself = std::ranges::find(list.addresses, from.to_string(),
                                              &wire::NodeAddress::address) != list.addresses.end();
  if (lists_itself || now - sender->second.since >= kNameAwaited)
    sender->second.next_fetch = now + kNameRenewed;
}

void NodeNames::add_second_family(Peer& peer) const {
  const std::pair<const Address, Listed>* newest = nullptr;
  for (const auto& entry : listed_) {
    if (!entry.second.is_second_family || entry.second.node != peer.name) continue;
    if (newest == nullptr || entry.second.since > newest->second.since) newest = &entry;
  }
  if (newest != nullptr) peer.addresses.push_back(newest->first);
}

std::vector<Peer> NodeNames::named(std::vector<Peer> probed, SteadyTime now) const {
  // While a Pod is replaced, DNS may list both. The one that has responded last is the new one.
  std::map<std::string_view, const Listed*> current;
  for (const auto& peer : probed) {
    const auto* const entry = find(peer);
    if (entry == nullptr || entry->node.empty()) continue;
    auto& best = current[entry->node];
    if (best == nullptr || entry->confirmed > best->confirmed) best = entry;
  }

  std::vector<Peer> out;
  for (auto& peer : probed) {
    const auto* const entry = find(peer);
    if (entry != nullptr && entry->node.empty() && now - entry->since < kNameAwaited) continue;
    if (entry != nullptr && !entry->node.empty()) {
      if (entry->node == own_ || current.at(entry->node) != entry) continue;
      peer.name = entry->node;
      add_second_family(peer);
    }
    out.push_back(std::move(peer));
  }
  return out;
}

wire::NodeList NodeNames::list() const {
  wire::NodeList out{.sender = own_, .addresses = {}};
  for (const auto& [address, entry] : listed_) {
    if (!entry.node.empty() && out.addresses.size() < wire::kMaxNodeAddresses)
      out.addresses.push_back({.address = address.to_string(), .node = entry.node});
  }
  return out;
}

}  // namespace qw::probes
