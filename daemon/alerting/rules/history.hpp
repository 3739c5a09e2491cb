#pragma once
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/series/store.hpp"

namespace qw::rules {

/// Sets each metric's retention to the longest range over which rules read it. Returns the longest range of
/// the selectors that match any metric, which the store must keep for all.
Nanoseconds keep_history(store::Store& store, const RuleEngine& engine);

}  // namespace qw::rules
