#include "daemon/alerting/loading/fault_templates.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <set>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/alerting/rules/builtin_rules.hpp"
#include "daemon/alerting/rules/scraped_series.hpp"
#include "daemon/alerting/rules/shipped_rules.hpp"
#include "daemon/app/inputs.hpp"
#include "daemon/core/model/fault_label.hpp"

namespace qw {
namespace {

std::vector<rules::RulePtr> exported_alerts() {
  auto groups = load_rules(read_inputs("", "").config, RulesFor::prometheus).groups;
  const auto own =
      rules::read_rule_file("groups: [{name: own, rules: [{alert: Own, expr: up == 0}]}]", "own");
  groups.push_back(own.groups.at(0));
  add_fault_templates(groups, "fault");
  std::vector<rules::RulePtr> out;
  for (const auto& group : groups) {
    std::ranges::copy_if(group.rules, std::back_inserter(out),
                         [](const auto& rule) { return rule->alerting; });
  }
  return out;
}

/// Each label that a fault depends on is present in some of these, and absent in others.
std::array<Labels, 8> example_series() {
  return {Labels{},
          Labels{{"host", "db-1"}, {"severity", "critical"}},
          Labels{{"host", "db-1"}, {"kind", "lost_together"}, {"severity", "warning"}},
          Labels{{"system", "redis"}, {"target", "a"}, {"severity", "P1"}},
          Labels{{"system", "redis"}, {"target", "a"}, {"scope", "s"}, {"worsened", "2"}},
          Labels{{"system", "etcd"}, {"target", "a"}, {"host", "db-1"}, {"worsened", "outage"}},
          Labels{{"system", "etcd"}, {"target", "a"}, {"scope", "s"}, {"kind", "k"}},
          Labels{{"target", "a"}, {"severity", "info"}}};
}

std::string expand_named(const std::vector<rules::NamedTemplate>& templates, std::string_view name,
                         const Labels& series) {
  const auto found = std::ranges::find(templates, name, &rules::NamedTemplate::name);
  if (found == templates.end()) return "";
  auto data = std::make_shared<rules::TemplateData>();
  data->labels = series;
  return found->text.expand(data, {}).value_or("invalid");
}

TEST(FaultTemplates, YieldWhatTheDaemonSends) {
  const auto alerts = exported_alerts();
  ASSERT_GT(alerts.size(), 100U);
  for (const auto& rule : alerts) {
    for (const auto& series : example_series()) {
      if (rules::always_has_target(*rule) && series.get("system").empty()) continue;
      auto labels = series;
      labels.set("alertname", rule->name);
      for (const auto& label : rule->labels) labels.set(label.name, label.text.text());
      const auto fault = faults::fault_of(labels);
      EXPECT_EQ(expand_named(rule->labels, "fault", series), fault.name());
      if (fault.summary.empty()) continue;
      EXPECT_EQ(expand_named(rule->annotations, "summary", series), fault.summary);
    }
  }
}

TEST(FaultTemplates, AreInTheShippedFiles) {
  for (const auto& [name, text] : builtin_rule_files()) {
    const auto shipped = rules::read_rule_file_for_prometheus(text, std::string(name)).groups;
    auto exported = shipped;
    std::ranges::for_each(exported, rules::recognize_shipped_rules);
    add_fault_templates(exported, "fault");
    ASSERT_FALSE(shipped.empty()) << name;
    for (std::size_t group = 0; group < shipped.size(); ++group) {
      for (std::size_t i = 0; i < shipped[group].rules.size(); ++i) {
        const auto& rule = *shipped[group].rules[i];
        EXPECT_EQ(rules::print_labels_of(rule), rules::print_labels_of(*exported[group].rules[i]))
            << rule.name << ": run dashboards/alerts/generate --program PATH/TO/quorumwatch";
      }
    }
  }
}

TEST(FaultTemplates, KeepTheSummaryOfTheRuleAsItsSymptom) {
  const auto alerts = exported_alerts();
  const auto rule = std::ranges::find(alerts, "QuorumwatchNoLeader", &rules::Rule::name);
  ASSERT_NE(rule, alerts.end());
  EXPECT_EQ(expand_named((*rule)->annotations, "symptom", {}), "Cluster has no leader.");
}

TEST(FaultTemplates, NoPageSharesItsFaultWithAWarningOrWithWorseHarm) {
  std::set<std::string> pages;
  std::set<std::string> others;
  for (const auto& rule : exported_alerts()) {
    for (auto labels : example_series()) {
      labels.set("alertname", rule->name);
      labels.set("worsened", "");
      labels.set("severity", "warning");
      others.insert(faults::fault_of(labels).name());
      labels.set("severity", "critical");
      pages.insert(faults::fault_of(labels).name());
      labels.set("worsened", "2");
      others.insert(faults::fault_of(labels).name());
    }
  }
  for (const auto& page : pages) EXPECT_FALSE(others.contains(page)) << page;
}

TEST(FaultTemplates, EveryAlertAboutClocksHasTheFaultOfTheSite) {
  for (const auto& rule : exported_alerts()) {
    const Labels labels{{"alertname", rule->name}, {"severity", "critical"}, {"target", "a"}};
    EXPECT_EQ(faults::fault_of(labels).name() == "clock fault",
              health::topic_of_alert(rule->name) == health::Topic::clock)
        << rule->name;
  }
}

}  // namespace
}  // namespace qw
