#pragma once
#include <span>
#include <string>

#include "daemon/alerting/rules/rule_file.hpp"

namespace qw::rules {

/// The groups as one Prometheus rule file. Group names must be unique in a file, so a repeated name gets a
/// numeric suffix.
std::string write_rule_file(std::span<const RuleGroup> groups);

}  // namespace qw::rules
