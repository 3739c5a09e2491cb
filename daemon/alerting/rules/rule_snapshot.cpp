#include "daemon/alerting/rules/rule_snapshot.hpp"

#include <functional>

namespace qw::rules {
namespace {

RuleSnapshot snapshot_rule(const ActiveGroup& group, std::size_t number, const SuppressionOf& suppression) {
  RuleSnapshot out{.rule = group.group().rules[number],
                   .health = group.health(number),
                   .states = group.alerts(number),
                   .suppressions = {}};
  if (!out.states) return out;
  for (const auto& entry : out.states->all())
    out.suppressions.push_back(suppression ? suppression(labels_to_send(*entry.alert).back())
                                           : Suppression::none);
  return out;
}

EngineSnapshot snapshot_groups(const RuleEngine& engine, const SuppressionOf& suppression,
                               const std::function<bool(const Rule&)>& is_selected) {
  EngineSnapshot out;
  for (std::size_t i = 0; i < engine.size(); ++i) {
    const auto& group = engine.group(i);
    out.push_back({.file = group.group().file,
                   .name = group.group().name,
                   .interval = group.interval(),
                   .limit = group.group().limit,
                   .rules = {}});
    for (std::size_t rule = 0; rule < group.size(); ++rule) {
      if (is_selected(*group.group().rules[rule]))
        out.back().rules.push_back(snapshot_rule(group, rule, suppression));
    }
  }
  return out;
}

}  // namespace

EngineSnapshot snapshot_of(const RuleEngine& engine, const SuppressionOf& suppression) {
  return snapshot_groups(engine, suppression, [](const Rule& /*rule*/) { return true; });
}

EngineSnapshot snapshot_of_alert(const RuleEngine& engine, std::string_view alert,
                                 const SuppressionOf& suppression) {
  auto out = snapshot_groups(engine, suppression,
                             [alert](const Rule& rule) { return rule.alerting && rule.name == alert; });
  std::erase_if(out, [](const GroupSnapshot& group) { return group.rules.empty(); });
  return out;
}

}  // namespace qw::rules
