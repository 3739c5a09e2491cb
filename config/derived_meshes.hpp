#pragma once
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "config/target_reader.hpp"

namespace qw::config {

/// A mesh with `members: from_targets` takes its hosts from the probe rounds of the other targets. A daemon
/// has no rounds of a `one_node` target that another daemon probes, so those hosts come from the file.
class DerivedMeshes {
 public:
  /// `index` is the target's place in Config::targets.
  void note(Reading& reading, const TargetDefinition& definition, const TargetCommon& target,
            std::size_t index);
  /// Reads each mesh again, with the hosts of all `one_node` targets.
  void complete(std::vector<TargetConfig>& targets) const;

 private:
  std::set<std::string> hosts_;
  std::vector<std::pair<std::size_t, TargetDefinition>> meshes_;
};

}  // namespace qw::config
