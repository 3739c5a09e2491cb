#pragma once
#include <string_view>
#include <vector>

#include "config/config.hpp"
#include "daemon/alerting/rules/rule_file.hpp"

namespace qw {

/// The valid settings that switch off a page without saying so, or that have no effect. They are warnings and
/// not errors, because released versions accepted them. `config` must have loaded without problems.
std::vector<config::Problem> setting_warnings(const config::Config& config,
                                              const std::vector<rules::RuleGroup>& rules);

}  // namespace qw
