#pragma once
#include "daemon/alerting/rules/rule_file.hpp"

namespace qw::rules {

/// Removes the label `fault` that the shipped files set for Prometheus. The daemon and `quorumwatch rules`
/// derive that label after the overrides, under the name in `alerting.group_label`.
void remove_shipped_fault(RuleGroup& group);

}  // namespace qw::rules
