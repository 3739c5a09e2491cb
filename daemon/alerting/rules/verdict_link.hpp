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

/// The problems as pending alerts of a rule that does not exist, which earlier releases ignore. In this form
/// they are saved, handed over and copied with the alerts.
SavedRule pack_problems(std::span<const std::shared_ptr<const health::Episodes>> state, Millis now);
/// Continues the problems in `state`. In the state of an earlier release, the alerts stand for them.
void restore_problems(RuleEngine& engine, const SavedState& state, const GroupSettings& settings);

}  // namespace qw::rules
