#include "daemon/web/pages/mesh_paths.hpp"

#include <algorithm>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/own_mesh_host.hpp"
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

/// An echo is lost in either direction, so the loss that a node measures may be on the way back.
void split_loss_by_direction(const Round& round, const std::string& own, MeshPaths& paths) {
  for (const auto& wire : wires_of(round.samples)) {
    if (!wire.loss_forward_ratio || !wire.loss_backward_ratio) continue;
    const std::string peer(machine_of(round.tuning.get(), wire.member));
    paths[{own, peer}].loss_ratio = wire.loss_forward_ratio;
    if (paths.contains({peer, own}) || wire.loss_backward_ratio >= MeshPath::kNotableLoss)
      paths[{peer, own}].loss_ratio = wire.loss_backward_ratio;
  }
}

}  // namespace

MeshPaths mesh_paths_of(const Round& round) {
  const auto host = own_mesh_host(round);
  const std::string own(host.empty() ? "this daemon" : host);
  MeshPaths paths;
  add_own_paths(round, own, paths);
  add_shared_paths(round, own, paths);
  split_loss_by_direction(round, own, paths);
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
