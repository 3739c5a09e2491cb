#pragma once
#include <string>
#include <vector>

#include "daemon/alerting/rules/rule_file.hpp"

namespace qw {

/// For the rules that Prometheus evaluates: gives each alert the label `name`, and the summary of its fault,
/// as templates that yield what the daemon sends (core/model/fault_label.hpp).
void add_fault_templates(std::vector<rules::RuleGroup>& groups, const std::string& name);

}  // namespace qw
