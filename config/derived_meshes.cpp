#include "config/derived_meshes.hpp"

#include <algorithm>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/mesh_hosts.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::config {

void DerivedMeshes::note(Reading& reading, const TargetDefinition& definition, const TargetCommon& target,
                         std::size_t index) {
  constexpr std::string_view kAddressKeys[] = {"members", "sentinels", "bootstrap", "controllers"};
  for (const auto& [key, place, value] : definition.node->entries) {
    if (std::ranges::count(kAddressKeys, key) == 0) continue;
    const bool is_list = value->kind == Node::Kind::list;
    for (const auto* item : is_list ? value->items : std::vector{value}) {
      if (item->text != kFromTargets) {
        if (target.one_node) hosts_.emplace(mesh_host_of(target.system, item->text));
      } else if (is_list || target.system != kMeshSystem) {
        reading.problems.add(item->place, join_path(definition.path, key),
                             "from_targets is valid only in a nodes target, in place of the whole list");
      } else {
        meshes_.emplace_back(index, definition);
      }
    }
  }
  hosts_.erase("");
}

void DerivedMeshes::complete(std::vector<TargetConfig>& targets) const {
  const Found found{{std::string(kFromTargets), {hosts_.begin(), hosts_.end()}}};
  for (const auto& [index, definition] : meshes_) {
    Reading reading(definition.file, definition.defaults->secrets);
    reading.found = &found;
    auto mesh = read_target(reading, definition);
    // An invalid address is a problem of the target that lists it.
    if (!mesh || reading.problems.count() > 0) continue;
    targets[index].plan = std::move(mesh->plan);
    for (const auto& host : hosts_) mix(targets[index].members_fingerprint, stable_hash(host));
  }
}

}  // namespace qw::config
