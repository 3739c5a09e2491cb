#include "daemon/replay/focus.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "daemon/model/metric_names.hpp"
#include "probes/target.hpp"

namespace qw::replay {
namespace {

bool is_consumer_family(const MetricFamily& family) {
  return std::ranges::count(signals::ConsumerLag::families(), &family) > 0;
}

bool selects_alert(const rules::RuleSelector& selector, const std::string& alert) {
  if (!selector.can_match_name("ALERTS") && !selector.can_match_name("ALERTS_FOR_STATE") &&
      !selector.can_match_name("quorumwatch_alert_unknown"))
    return false;
  auto of_alert_name = selector.matchers();
  std::erase_if(of_alert_name, [](const store::Matcher& matcher) { return matcher.label != "alertname"; });
  return rules::RuleSelector(of_alert_name).matches(Labels{{"alertname", alert}});
}

}  // namespace

Focus::Focus(std::string_view alert, const std::vector<rules::RuleGroup>& groups) {
  std::set<const rules::Rule*> needed;
  // Rules may read each other's results, in any order.
  for (bool grown = true; std::exchange(grown, false);) {
    for (const auto& group : groups) {
      for (const auto& rule : group.rules) {
        if (needed.contains(rule.get())) continue;
        if (!(rule->alerting && rule->name == alert) && !reads_result_of(*rule)) continue;
        needed.insert(rule.get());
        add(*rule);
        grown = true;
      }
    }
  }
  for (auto group : groups) {
    std::erase_if(group.rules, [&](const rules::RulePtr& rule) { return !needed.contains(rule.get()); });
    for (auto& rule : group.rules) {
      auto bare = std::make_shared<rules::Rule>(*rule);
      bare->annotations.clear();
      rule = std::move(bare);
    }
    if (!group.rules.empty()) groups_.push_back(std::move(group));
  }
}

void Focus::add(const rules::Rule& rule) {
  for (auto& selector : rules::selectors_of(*rule.expr)) selectors_.push_back(std::move(selector));
  for (const auto& label : rule.labels) {
    if (label.text.queries()) queries_ += label.text.text();
  }
}

bool Focus::reads_metric(std::string_view name) const {
  return queries_.contains(name) ||
         std::ranges::any_of(selectors_, [name](const auto& one) { return one.can_match_name(name); });
}

bool Focus::reads_result_of(const rules::Rule& rule) const {
  if (!rule.alerting) return reads_metric(rule.name);
  return queries_.contains("ALERTS") ||
         std::ranges::any_of(selectors_, [&](const auto& one) { return selects_alert(one, rule.name); });
}

bool Focus::reads(const MetricFamily& family) const {
  const std::string name(family.name);
  return reads_metric(name) ||
         (family.type == MetricType::histogram &&
          (reads_metric(name + "_bucket") || reads_metric(name + "_sum") || reads_metric(name + "_count")));
}

bool Focus::needs_consumers() const {
  // The signals' warnings about their size limits count in these two.
  return reads_metric(metric::kTargetIncomplete) || reads_metric(metric::kTargetWarnings) ||
         std::ranges::any_of(signals::ConsumerLag::families(),
                             [this](const MetricFamily* family) { return reads(*family); });
}

std::vector<const MetricFamily*> Focus::omitted() const {
  // The journal needs all of these to detect a change of leader.
  const auto of_leaders = signals::Leadership::families();
  std::vector<const MetricFamily*> out;
  if (std::ranges::none_of(of_leaders, [this](const MetricFamily* family) { return reads(*family); }))
    out.assign(of_leaders.begin(), of_leaders.end());
  for (const auto* family : signals::signal_families()) {
    // A new status makes the daemon evaluate at once, and the lag shows which consumers were measured.
    if (family->name == metric::kConsumerStatus || family->name == metric::kConsumerLagMessages) continue;
    if ((is_consumer_family(*family) || family->type == MetricType::histogram) && !reads(*family))
      out.push_back(family);
  }
  return out;
}

}  // namespace qw::replay
