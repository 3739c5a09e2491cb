#include "daemon/alerting/evaluation/rule_metrics.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "daemon/web/metrics/own_registry.hpp"

namespace qw::exporting {
namespace {

using enum MetricType;

constexpr MetricFamily kAlerts{
    "quorumwatch_alerts", gauge,
    "Number of alerts by state. Unknown alerts are also counted as pending or firing.", "state"};
constexpr MetricFamily kCorrupt{"quorumwatch_alert_state_corrupt_total", counter,
                                "Unreadable alert state files that were moved aside.", ""};
constexpr MetricFamily kSaveDuration{"quorumwatch_alert_state_save_duration_seconds", gauge,
                                     "Duration of the last save of the alert state.", ""};
constexpr MetricFamily kSaveErrors{"quorumwatch_alert_state_save_errors_total", counter,
                                   "Failed saves of the alert state.", ""};
constexpr MetricFamily kSaved{"quorumwatch_alert_state_last_save_timestamp_seconds", gauge,
                              "Unix time of the last save of the alert state, or 0 before the first one.",
                              ""};
constexpr MetricFamily kFailures{"quorumwatch_rule_evaluation_failures_total", counter,
                                 "Failed rule evaluations.", "rule_group"};
constexpr MetricFamily kEvaluations{"quorumwatch_rule_evaluations_total", counter, "Total rule evaluations.",
                                    "rule_group"};
constexpr MetricFamily kInterval{"quorumwatch_rule_group_interval_seconds", gauge,
                                 "Maximum interval between evaluations of the rule group.", "rule_group"};
constexpr MetricFamily kMissed{"quorumwatch_rule_group_iterations_missed_total", counter,
                               "Rule group evaluations that were at least one interval late.", "rule_group"};
constexpr MetricFamily kIterations{"quorumwatch_rule_group_iterations_total", counter,
                                   "Total evaluations of the rule group.", "rule_group"};
constexpr MetricFamily kDuration{"quorumwatch_rule_group_last_duration_seconds", gauge,
                                 "Duration of the last evaluation of the rule group.", "rule_group"};
constexpr MetricFamily kLast{"quorumwatch_rule_group_last_evaluation_timestamp_seconds", gauge,
                             "Unix time of the last evaluation of the rule group.", "rule_group"};
constexpr MetricFamily kRules{"quorumwatch_rule_group_rules", gauge, "Number of rules in the group.",
                              "rule_group"};
constexpr MetricFamily kTemplates{"quorumwatch_template_text_expansion_failures_total", counter,
                                  "Labels and annotations whose template could not be expanded.", ""};
constexpr std::array kFamilies{kAlerts,   kCorrupt,     kSaveDuration, kSaveErrors, kSaved,
                               kFailures, kEvaluations, kInterval,     kMissed,     kIterations,
                               kDuration, kLast,        kRules,        kTemplates};

}  // namespace

struct RuleMetrics::Impl {
  explicit Impl(prometheus::Registry& owner) : registry(owner) {}

  /// Creates the series of a new group, so that they are exported before its first evaluation.
  prometheus::Labels add(const std::string& group) {
    prometheus::Labels labels{{"rule_group", group}};
    if (!groups.insert(group).second) return labels;
    for (auto* family : {&failures, &evaluations, &missed, &iterations}) family->Add(labels);
    for (auto* family : {&interval, &duration, &last, &rules}) family->Add(labels);
    return labels;
  }

  /// Add() returns the existing series.
  void remove(const std::string& group) {
    const prometheus::Labels labels{{"rule_group", group}};
    for (auto* family : {&failures, &evaluations, &missed, &iterations}) family->Remove(&family->Add(labels));
    for (auto* family : {&interval, &duration, &last, &rules}) family->Remove(&family->Add(labels));
  }

  prometheus::Registry& registry;
  GaugeFamily& alerts = add_gauge(registry, kAlerts);
  prometheus::Counter& corrupt = add_counter(registry, kCorrupt).Add({});
  prometheus::Gauge& save_duration = add_gauge(registry, kSaveDuration).Add({});
  prometheus::Counter& save_errors = add_counter(registry, kSaveErrors).Add({});
  prometheus::Gauge& saved = add_gauge(registry, kSaved).Add({});
  CounterFamily& failures = add_counter(registry, kFailures);
  CounterFamily& evaluations = add_counter(registry, kEvaluations);
  GaugeFamily& interval = add_gauge(registry, kInterval);
  CounterFamily& missed = add_counter(registry, kMissed);
  CounterFamily& iterations = add_counter(registry, kIterations);
  GaugeFamily& duration = add_gauge(registry, kDuration);
  GaugeFamily& last = add_gauge(registry, kLast);
  GaugeFamily& rules = add_gauge(registry, kRules);
  prometheus::Counter& templates = add_counter(registry, kTemplates).Add({});
  std::set<std::string> groups;
};

RuleMetrics::RuleMetrics(prometheus::Registry& registry) : impl_(std::make_unique<Impl>(registry)) {
  set_alerts(0, 0, 0);
}
RuleMetrics::~RuleMetrics() = default;

void RuleMetrics::set_groups(const std::vector<Group>& groups) {
  std::erase_if(impl_->groups, [&](const std::string& known) {
    if (std::ranges::find(groups, known, &Group::name) != groups.end()) return false;
    impl_->remove(known);
    return true;
  });
  for (const auto& group : groups) {
    const auto labels = impl_->add(group.name);
    impl_->rules.Add(labels).Set(static_cast<double>(group.rules));
    impl_->interval.Add(labels).Set(seconds(group.interval));
  }
}

void RuleMetrics::evaluated(const std::string& group, const Cycle& cycle) {
  const auto labels = impl_->add(group);
  impl_->iterations.Add(labels).Increment();
  impl_->missed.Add(labels).Increment(static_cast<double>(cycle.missed));
  impl_->evaluations.Add(labels).Increment(static_cast<double>(cycle.evaluations));
  impl_->failures.Add(labels).Increment(static_cast<double>(cycle.failures));
  impl_->duration.Add(labels).Set(seconds(cycle.took));
  impl_->last.Add(labels).Set(seconds(cycle.at));
  impl_->templates.Increment(static_cast<double>(cycle.template_failures));
}

void RuleMetrics::set_alerts(std::size_t pending, std::size_t firing, std::size_t unknown) {
  impl_->alerts.Add({{"state", "pending"}}).Set(static_cast<double>(pending));
  impl_->alerts.Add({{"state", "firing"}}).Set(static_cast<double>(firing));
  impl_->alerts.Add({{"state", "unknown"}}).Set(static_cast<double>(unknown));
}

void RuleMetrics::state_saved(WallTime at, Nanoseconds took) {
  impl_->saved.Set(seconds(at));
  impl_->save_duration.Set(seconds(took));
}
void RuleMetrics::state_save_failed() {
  impl_->save_errors.Increment();
}
void RuleMetrics::state_was_corrupt() {
  impl_->corrupt.Increment();
}

std::vector<MetricFamily> RuleMetrics::families() {
  return {kFamilies.begin(), kFamilies.end()};
}

}  // namespace qw::exporting
