#include "daemon/alerting/causes/rival_leaders.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace qw::causes {
namespace {

/// Of the sightings in one scope. Peers choose their number.
constexpr std::size_t kMaxSightings = 32;

std::pair<std::string_view, std::string_view> server_and_scope(const Observation& observation) {
  const std::string_view detail = observation.detail;
  const auto space = std::min(detail.find(' '), detail.size());
  return {detail.substr(0, space), detail.substr(std::min(space + 1, detail.size()))};
}

bool are_two_servers(const Observation& first, const Observation& other) {
  return first.member != other.member && server_and_scope(first).first != server_and_scope(other).first;
}

/// Empty if one daemon sees two of the leaders.
std::map<std::string_view, std::string_view> overlapping(const std::vector<const Observation*>& sightings,
                                                         Nanoseconds settling) {
  std::map<std::string_view, std::string_view> observers;  // by member
  for (const auto* sighting : sightings) {
    for (const auto* other : sightings) {
      if (!are_two_servers(*sighting, *other)) continue;
      if (sighting->origin == other->origin) return {};
      if (std::min(sighting->at, other->at) - std::max(sighting->since, other->since) >
          std::max(settling, Nanoseconds{}))
        observers.emplace(sighting->member, sighting->observer);
    }
  }
  return observers;
}

}  // namespace

std::vector<RivalLeader> find_rival_leaders(std::span<const Observation* const> observations,
                                            const TargetStates& targets) {
  std::map<std::pair<TargetId, std::string_view>, std::vector<const Observation*>> by_scope;
  for (const auto* observation : observations) {
    if (observation->step != Step::lead) continue;
    auto& sightings = by_scope[{{.system = observation->system, .name = observation->target},
                                server_and_scope(*observation).second}];
    if (sightings.size() < kMaxSightings) sightings.push_back(observation);
  }
  std::vector<RivalLeader> out;
  for (const auto& [key, sightings] : by_scope) {
    const auto target = targets.find(key.first);
    if (target == targets.end()) continue;
    auto leaders = overlapping(sightings, target->second.settling);
    // Another daemon's target of the same name may be another cluster.
    std::erase_if(leaders,
                  [&target](const auto& entry) { return target->second.find(entry.first) == nullptr; });
    if (leaders.size() < 2) continue;
    for (const auto& [member, observer] : leaders)
      out.push_back({.target = key.first,
                     .scope = std::string(key.second),
                     .member = std::string(member),
                     .observer = std::string(observer)});
  }
  return out;
}

}  // namespace qw::causes
