#pragma once
#include <vector>

#include "config/config.hpp"
#include "daemon/alerting/rules/rule_file.hpp"

namespace qw {

/// Applies `rules.overrides` to the groups, and removes groups whose rules are all disabled. Returns the
/// overrides that name no loaded alert or have an invalid label template.
std::vector<config::Problem> apply_overrides(const config::Config& config,
                                             std::vector<rules::RuleGroup>& groups);

}  // namespace qw
