#pragma once
#include <map>
#include <span>
#include <string>

#include "daemon/alerting/rules/rule_group.hpp"

namespace qw::replay {

/// The alerts that cannot be replayed, each with a metric that it reads and that recordings do not contain.
using Unrecorded = std::map<std::string, std::string, std::less<>>;
Unrecorded find_unrecorded(std::span<const rules::RuleGroup> groups);

/// The first error of each rule whose evaluation failed, by the rule's name.
using FailedRules = std::map<std::string, std::string, std::less<>>;

}  // namespace qw::replay
