#include "probes/signals/leadership/peer_contacts.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {

void PeerContacts::derive(Facts& facts) {
  for (const auto& traffic : facts.peer_traffic) {
    auto& counters = counters_[traffic.member];
    const auto before = std::exchange(counters, {});
    const auto now = traffic.asked.sent;
    unsigned voters = traffic.confirmed;
    for (const auto& connection : traffic.connections) {
      if (!connection.received.empty()) {
        const auto known = before.find(connection.peer);
        const bool same = known != before.end() && known->second.received == connection.received;
        const auto since = same ? known->second.since : now;
        counters[connection.peer] = {connection.received, since};
        if (now - since >= traffic.longest_pause) continue;
      }
      if (connection.adds_voter) ++voters;
    }
    const auto membership = std::ranges::find(facts.memberships, traffic.member, &Membership::member);
    if (membership != facts.memberships.end()) membership->heard_from = voters;
  }
}

void PeerContacts::keep_only(const MemberNames& members) {
  std::erase_if(counters_, [&members](const auto& entry) { return !members.contains(entry.first); });
}

}  // namespace qw::signals
