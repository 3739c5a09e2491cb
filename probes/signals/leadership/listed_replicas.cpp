#include "probes/signals/leadership/listed_replicas.hpp"

#include <utility>

namespace qw::signals {

std::optional<unsigned> ListedReplicas::count(const std::map<std::string, std::uint64_t>& positions,
                                              std::uint64_t end) {
  // By default, a PostgreSQL standby reports its position at least every 10 s.
  constexpr unsigned kRoundsOfStaleEntry = 3;
  const auto before = std::exchange(replicas_, {});
  unsigned following = 0;
  bool may_follow = false;
  for (const auto& [name, position] : positions) {
    auto& replica = replicas_[name] = {.position = position};
    if (const auto known = before.find(name); known != before.end()) {
      const bool advances = position > known->second.position;
      replica.has_advanced = advances || known->second.has_advanced;
      replica.rounds_stuck = advances || position >= end ? 0 : known->second.rounds_stuck + 1;
    }
    if (replica.rounds_stuck >= kRoundsOfStaleEntry) continue;
    following += replica.has_advanced ? 1 : 0;
    may_follow = true;
  }
  return following == 0 && may_follow ? std::nullopt : std::optional(following);
}

}  // namespace qw::signals
