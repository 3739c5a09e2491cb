#pragma once
#include "daemon/alerting/health/problem.hpp"
#include "daemon/alerting/rules/rule_file.hpp"

namespace qw::rules {

/// Undoes what dashboards/alerts/generate has written for Prometheus:
/// * The rule of one of the verdict's alerts gets its `codes`, so the daemon does not evaluate it. A copy
///   with another expression, severity or `for` stays an ordinary rule.
/// * The label `fault` is removed. The daemon and `quorumwatch rules` derive it after the overrides, under
///   the name in `alerting.group_label`.
void recognize_shipped_rules(RuleGroup& group);

/// Whether each alert of the rule has the labels `system` and `target`. That is known only for the verdict's.
bool always_has_target(const Rule& rule);

}  // namespace qw::rules
