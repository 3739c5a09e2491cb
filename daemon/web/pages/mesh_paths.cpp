#include "daemon/web/pages/mesh_paths.hpp"

#include <algorithm>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/wires.hpp"

namespace qw::status {
namespace {

void add_own_paths(const Round& round, const std::string& own, MeshPaths& paths) {
  for (const auto& wire : wires_of(round.samples)) {
    auto& path = paths[{own, std::string(machine_of(round.tuning.get(), wire.member))}];
    if (wire.seconds) path.rtt_seconds = std::min(path.rtt_seconds.value_or(*wire.seconds), *wire.seconds);
    path.loss_ratio = std::max(path.loss_ratio, wire.loss_ratio);
  }
  for (const auto& failed : round.facts->unanswered)
    paths[{own, std::string(machine_of(round.tuning.get(), failed.member))}].is_cut = true;
}

void add_shared_paths(const Round& round, const std::string& own, MeshPaths& paths) {
  for (const auto& observation : round.facts->observations) {
    const std::string from(machine_of(round.tuning.get(), observation.observer));
    if (observation.step != Step::echo || observation.origin.empty() ||
        observation.target != round.target.name || from == own)
      continue;
    auto& path = paths[{from, observation.host}];
    // Several peers pass on the same path, and a slow path can be lossy too.
    if (observation.at > path.at + std::chrono::seconds(2))
      path = {.rtt_seconds = {}, .loss_ratio = {}, .at = observation.at};
    if (observation.at < path.at - std::chrono::seconds(2)) continue;
    if (observation.outcome == Outcome::lossy) {
      path.loss_ratio = observation.value;
    } else if (observation.outcome == Outcome::succeeded || observation.outcome == Outcome::slow) {
      if (observation.value > 0) path.rtt_seconds = observation.value;
    } else {
      path.is_cut = true;
    }
  }
}

std::string own_mesh_node(const Round& round) {
  const auto& facts = *round.facts;
  std::string_view own = facts.traits.own_host;
  // With `self`, this node may have no local address. It is then the one with a clock that got no packets.
  if (own.empty() && !facts.clocks.empty() && std::ranges::none_of(facts.trains, [&facts](const auto& train) {
        return train.member == facts.clocks.back().member;
      }))
    own = facts.clocks.back().member;
  own = machine_of(round.tuning.get(), own);
  return std::string(own.empty() ? "this daemon" : own);
}

}  // namespace

MeshPaths mesh_paths_of(const Round& round) {
  const auto own = own_mesh_node(round);
  MeshPaths paths;
  add_own_paths(round, own, paths);
  add_shared_paths(round, own, paths);
  return paths;
}

std::map<std::string, std::string> mesh_zones_of(const Round& round) {
  std::map<std::string, std::string> zones;
  // Unlike a sample, a reading cannot have the label `zone` from the target's `labels`.
  for (const auto& reading : round.facts->readings) {
    if (reading.family->name != metric::kMeshZoneInfo) continue;
    std::map<std::string, std::string> labels(reading.labels.begin(), reading.labels.end());
    zones[std::string(machine_of(round.tuning.get(), labels["peer"]))] = labels["zone"];
  }
  return zones;
}

}  // namespace qw::status
