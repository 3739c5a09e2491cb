#pragma once
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/series/store.hpp"

namespace qw {

/// The metrics that a full store must keep: those that the loaded rules select, and those that the shipped
/// rules name. The latter count even if they are not loaded, because Prometheus may evaluate them.
store::MetricNames metrics_for_alerts(const rules::RuleEngine& engine);

}  // namespace qw
