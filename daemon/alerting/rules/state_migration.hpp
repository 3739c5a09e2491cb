#pragma once
#include "daemon/alerting/rules/rule_engine.hpp"

namespace qw::rules {

/// Rewrites the state of any earlier release as this one saves it, for the rules that `engine` has loaded. It
/// also completes the bare alerts that a peer lists. A state of this release stays as it is.
void migrate_state(SavedState& state, const RuleEngine& engine, const GroupSettings& settings);

}  // namespace qw::rules
