#pragma once
#include <vector>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/series/store.hpp"

/// Connects the verdict with the rules that present it.
namespace qw::rules {

/// The codes for which this rule is the alert.
std::vector<const health::Code*> codes_of(const Rule& rule);
/// Tells the engine's verdict which alerts exist, and what overrides have changed in them.
void update_policy(RuleEngine& engine, const GroupSettings& settings);

/// Writes the gauges that have changed. Call it after each round, and before an evaluation that follows a
/// restore.
void publish_verdict(RuleEngine& engine, store::Store& store, SteadyTime now);
std::vector<std::size_t> groups_of_verdict(const RuleEngine& engine);

}  // namespace qw::rules
