#include "daemon/history/replay/focus.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "daemon/alerting/health/problem.hpp"
#include "daemon/alerting/promql/emptiness.hpp"
#include "daemon/core/model/metric_names.hpp"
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

/// The rules that have no result while the metric has no series.
std::set<const rules::Rule*> empty_without(std::string_view metric,
                                           const std::vector<rules::RuleGroup>& groups) {
  if (metric.empty()) return {};
  // How many rules may still produce each metric.
  std::map<std::string_view, std::size_t> producers{{metric, 0}};
  for (const auto& group : groups) {
    for (const auto& rule : group.rules) {
      if (!rule->alerting) ++producers[rule->name];
    }
  }

  const promql::SpreadOf spread_of = [&producers](const promql::VectorSelector& selector, promql::Millis) {
    const auto found = producers.find(selector.name);
    return found != producers.end() && found->second == 0 ? std::optional(store::Spread()) : std::nullopt;
  };

  std::set<const rules::Rule*> empty;
  for (bool grown = true; std::exchange(grown, false);) {
    for (const auto& group : groups) {
      for (const auto& rule : group.rules) {
        if (empty.contains(rule.get()) || !promql::is_surely_empty(*rule->expr, spread_of)) continue;
        empty.insert(rule.get());
        if (!rule->alerting) --producers[rule->name];
        grown = true;
      }
    }
  }
  return empty;
}

}  // namespace

Focus::Focus(std::string_view alert, const std::vector<rules::RuleGroup>& groups, std::string_view absent) {
  const auto empty = empty_without(absent, groups);
  std::set<const rules::Rule*> needed;
  // Rules may read each other's results, in any order.
  for (bool grown = true; std::exchange(grown, false);) {
    for (const auto& group : groups) {
      for (const auto& rule : group.rules) {
        if (needed.contains(rule.get())) continue;
        if (!(rule->alerting && rule->name == alert) && !reads_result_of(*rule)) continue;
        if (empty.contains(rule.get())) {
          absent_ = absent;
          continue;
        }
        needed.insert(rule.get());
        add(*rule);
        grown = true;
      }
    }
  }

  for (auto group : groups) {
    // The verdict chooses its headline among the alerts that are loaded.
    std::erase_if(group.rules, [&](const rules::RulePtr& rule) {
      return !needed.contains(rule.get()) && (!reads_verdict() || rule->codes.empty());
    });
    for (auto& rule : group.rules) {
      auto bare = std::make_shared<rules::Rule>(*rule);
      bare->annotations.clear();
      rule = std::move(bare);
    }
    if (!group.rules.empty()) groups_.push_back(std::move(group));
  }
}

bool Focus::is_too_narrow_for(const Round& round) const {
  return std::ranges::any_of(round.samples,
                             [this](const Sample& sample) { return sample.series->family->name == absent_; });
}

void Focus::add(const rules::Rule& rule) {
  for (const auto id : rule.codes)
    judges_consumers_ = judges_consumers_ || health::code_of(id).metric.starts_with(metric::kConsumerPrefix);
  for (auto& selector : rules::selectors_of(*rule.expr)) selectors_.push_back(std::move(selector));
  for (const auto& label : rule.labels) {
    if (label.text.queries()) queries_ += label.text.text();
  }
}

bool Focus::reads_metric(std::string_view name) const {
  return queries_.contains(name) || std::ranges::any_of(selectors_, [name](const auto& selector) {
           return selector.can_match_name(name);
         });
}

bool Focus::reads_verdict() const {
  return reads_metric(metric::kProblem) || reads_metric(metric::kHealth);
}

bool Focus::reads_result_of(const rules::Rule& rule) const {
  if (!rule.alerting) return reads_metric(rule.name);
  return queries_.contains("ALERTS") || std::ranges::any_of(selectors_, [&](const auto& selector) {
           return selects_alert(selector, rule.name);
         });
}

bool Focus::reads(const MetricFamily& family) const {
  const std::string name(family.name);
  return reads_metric(name) ||
         (family.type == MetricType::histogram &&
          (reads_metric(name + "_bucket") || reads_metric(name + "_sum") || reads_metric(name + "_count")));
}

bool Focus::needs_consumers() const {
  // The signals' warnings about their size limits count in these two.
  return judges_consumers_ || reads_metric(metric::kTargetIncomplete) ||
         reads_metric(metric::kTargetWarnings) ||
         std::ranges::any_of(signals::ConsumerLag::families(),
                             [this](const MetricFamily* family) { return reads(*family); });
}

std::vector<const MetricFamily*> Focus::omitted() const {
  // The journal needs all of these to detect a change of leader.
  const auto of_leaders = signals::Leadership::families();
  std::vector<const MetricFamily*> out;
  if (!reads_verdict() &&
      std::ranges::none_of(of_leaders, [this](const MetricFamily* family) { return reads(*family); }))
    out.assign(of_leaders.begin(), of_leaders.end());
  for (const auto* family : signals::signal_families()) {
    // A new status makes the daemon evaluate at once, and the lag shows which consumers were measured.
    if (family->name == metric::kConsumerStatus || family->name == metric::kConsumerLagMessages) continue;
    if (judges_consumers_ && is_consumer_family(*family) &&
        !family->name.starts_with(metric::kConsumerPartitionPrefix))
      continue;
    if ((is_consumer_family(*family) || family->type == MetricType::histogram) && !reads(*family))
      out.push_back(family);
  }
  return out;
}

}  // namespace qw::replay
