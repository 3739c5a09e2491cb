#pragma once
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/alerting/rules/suppression.hpp"

namespace qw::rules {

struct RuleSnapshot {
  RulePtr rule;
  RuleHealth health;
  AlertStatesPtr states;                  ///< null for a recording rule
  std::vector<Suppression> suppressions;  ///< of each of the states
};

struct GroupSnapshot {
  std::string file, name;
  Millis interval = 0;
  std::size_t limit = 0;
  std::vector<RuleSnapshot> rules;
};

/// The rules and their alerts at one instant, for a worker that writes a page about them.
using EngineSnapshot = std::vector<GroupSnapshot>;

EngineSnapshot snapshot_of(const RuleEngine& engine, const SuppressionOf& suppression = nullptr);
/// Only the alerting rules of that name, and their groups.
EngineSnapshot snapshot_of_alert(const RuleEngine& engine, std::string_view alert,
                                 const SuppressionOf& suppression = nullptr);

}  // namespace qw::rules
