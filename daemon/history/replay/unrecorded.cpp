#include "daemon/history/replay/unrecorded.hpp"

#include <set>

#include "daemon/alerting/causes/cause_series.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/selectors.hpp"
#include "daemon/core/model/probe_counters.hpp"
#include "probes/target.hpp"

namespace qw::replay {
namespace {

using Names = std::set<std::string, std::less<>>;

Names recorded_metrics() {
  Names names{"ALERTS", "ALERTS_FOR_STATE", "quorumwatch_alert_unknown"};
  const auto add = [&names](const MetricFamily* family) {
    const std::string name(family->name);
    names.insert(name);
    if (family->type == MetricType::histogram)
      names.insert({name + "_bucket", name + "_sum", name + "_count"});
  };
  for (const auto* family : {&kProbeRounds, &kProbeRoundFailures, &kProbeMembersUnanswered}) add(family);
  for (const auto* family : probes::round_families()) add(family);
  for (const auto* family : causes::families()) add(family);
  for (const auto* family : health::families()) add(family);
  return names;
}

/// Empty if the rule reads only known metrics.
std::string first_unknown(const rules::Rule& rule, const Names& known) {
  for (const auto& selector : rules::selectors_of(*rule.expr)) {
    if (!selector.name().empty() && !known.contains(selector.name())) return selector.name();
  }
  return "";
}

}  // namespace

Unrecorded find_unrecorded(std::span<const rules::RuleGroup> groups) {
  std::vector<const rules::Rule*> all;
  for (const auto& group : groups) {
    for (const auto& rule : group.rules) all.push_back(rule.get());
  }
  auto known = recorded_metrics();
  // Recording rules may read each other's results, in any order.
  for (std::size_t before = 0; before != known.size();) {
    before = known.size();
    for (const auto* rule : all) {
      if (!rule->alerting && first_unknown(*rule, known).empty()) known.insert(rule->name);
    }
  }
  Unrecorded out;
  for (const auto* rule : all) {
    if (auto metric = first_unknown(*rule, known); rule->alerting && !metric.empty())
      out.emplace(rule->name, std::move(metric));
  }
  return out;
}

}  // namespace qw::replay
