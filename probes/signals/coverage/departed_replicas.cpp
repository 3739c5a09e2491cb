#include "probes/signals/coverage/departed_replicas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/unlisted_replicas.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::signals {

void DepartedReplicas::observe(const Facts& facts) {
  // Without a leader, no server could report the replicas.
  const auto leader = std::ranges::find(facts.positions, Role::leader, &ReplicaPosition::role);
  if (leader == facts.positions.end()) return;
  const auto now = leader->asked.received;
  auto [addresses, unmatched] = find_unlisted_replicas(facts);

  for (auto& replica : replicas_) {
    const auto found = addresses.find(replica.address);
    replica.has_left = found == addresses.end();
    if (replica.has_left) continue;
    replica.last_seen = now;
    addresses.erase(found);
  }
  // The target may list a replica by now.
  const auto is_listed = [&facts](const Replica& replica) {
    return std::ranges::contains(facts.positions, replica.address, &ReplicaPosition::reported_by);
  };
  std::erase_if(replicas_, [&](const Replica& replica) {
    if (replica.last_seen - replica.first_seen < kEstablished) return replica.has_left || unmatched > 0;
    return replica.has_left && (now - replica.last_seen > kReportedFor || is_listed(replica));
  });

  if (unmatched > 0) return;
  for (const auto address : addresses) {
    // A replica that is rebuilt, such as a Pod, returns with another address.
    if (const auto replaced = std::ranges::find_if(replicas_, &Replica::has_left);
        replaced != replicas_.end())
      replicas_.erase(replaced);
    replicas_.push_back({.address = std::string(address), .first_seen = now, .last_seen = now});
  }
}

void DepartedReplicas::add_gaps(std::vector<Warning>& into) const {
  std::set<std::string_view> departed;
  for (const auto& replica : replicas_) {
    if (replica.has_left) departed.insert(replica.address);
  }
  if (departed.empty()) return;
  into.push_back(gap(GapPart::membership, GapReason::missing,
                     fmt::format("an unlisted replica has stopped streaming, and may have been promoted: {}",
                                 name_some(departed))));
}

}  // namespace qw::signals
