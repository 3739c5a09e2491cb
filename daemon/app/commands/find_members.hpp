#pragma once
#include <iosfwd>
#include <span>
#include <string>
#include <vector>

#include "config/config.hpp"

namespace qw {

/// Whether "NAME" or "SYSTEM/NAME" selects this target or template.
bool is_named(const config::TargetConfig& target, const std::string& requested);

struct FoundTargets {
  std::vector<config::TargetConfig> targets;
  /// False if an entry with `group_by` failed, so that whole targets may be missing.
  bool complete = true;
};

/// Runs discovery once for the targets that `requested` names, or for all if it is empty. The name of an
/// entry with `group_by` selects all of its targets. Failures go to `err`. Blocks.
FoundTargets find_members(config::Config config, std::span<const std::string> requested, std::ostream& err);

}  // namespace qw
