// The journal and the built-in alerts must agree on what is a fault, and on its severity.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "daemon/alerting/rules/builtin_rules.hpp"
#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/alerting/rules/selectors.hpp"
#include "daemon/app/commands/reference.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/event.hpp"
#include "tests/unit/history/journal/rounds.hpp"

namespace qw {
namespace {

/// The severity label of each built-in alert, by the metrics that it reads.
std::map<std::string, std::multimap<std::string, std::string>> alerts_by_metric() {
  std::map<std::string, std::multimap<std::string, std::string>> out;
  for (const auto& file : builtin_rule_files()) {
    const auto read = rules::read_rule_file(file.text, std::string(file.name));
    for (const auto& group : read.groups) {
      for (const auto& rule : group.rules) {
        const auto severity = std::ranges::find(rule->labels, "severity", &rules::NamedTemplate::name);
        if (severity == rule->labels.end()) continue;
        for (const auto& selector : rules::selectors_of(*rule->expr))
          out[std::string(selector.name())].emplace(rule->name, severity->text.text());
      }
    }
  }
  return out;
}

TEST(JournalContract, AFaultHasTheSeverityOfItsAlert) {
  const std::map<std::string_view, std::string_view> routine{
      {"quorumwatch_dns_behind_seconds",
       "every failover leaves stale answers; the alert waits for the budget"},
      {"quorumwatch_member_restarts_total", "one restart is planned work; the alert is for three"},
      {"quorumwatch_pacemaker_maintenance_nodes", "maintenance is planned; the alert is for a forgotten one"},
      {"quorumwatch_pacemaker_unclean_nodes",
       "every lost node is unclean until it is fenced; the alert is for failed fencing"}};
  auto alerts = alerts_by_metric();
  int compared = 0;
  for (const auto& family : all_families()) {
    const auto& fault = family.fault;
    if (fault.when == journal::FaultWhen::never) continue;
    const auto& readers = alerts[std::string(family.name)];
    if (fault.alert.empty()) {
      EXPECT_EQ(readers.empty(), !routine.contains(family.name))
          << family.name << ": name the alert that reads it in its `fault`";
      continue;
    }
    ++compared;
    // The rule of such an alert reads the verdict instead of the metric.
    const auto presents_fault = [&fault](const health::Code& code) {
      return code.alert == fault.alert && code.what == fault.what && code.severity == fault.severity;
    };
    if (std::ranges::any_of(health::codes(), presents_fault)) continue;
    EXPECT_THAT(readers, testing::Contains(testing::Pair(std::string(fault.alert),
                                                         std::string(journal::name(fault.severity)))))
        << family.name;
  }
  EXPECT_GT(compared, 30);
}

TEST(JournalContract, AFaultWhoseSeriesIsOtherwiseAbsentEndsWithIt) {
  int checked = 0;
  for (const auto& family : all_families()) {
    if (family.fault.when == journal::FaultWhen::never || !family.help.contains("bsent otherwise")) continue;
    journal::JudgedWatch watch;
    const auto observe = [&](int second, bool is_present) {
      Samples samples("redis", "cache");
      const Samples::Label write[] = {{"operation", "write"}};
      if (is_present)
        samples.add(family, 1, std::span(write).first(family.fault.label == "operation" ? 1 : 0));
      Round round;
      round.target = {.system = "redis", .name = "cache"};
      round.success = true;
      round.started = round.finished = SteadyTime(std::chrono::seconds(second));
      round.samples = samples.take();
      round.layout = samples.layout();
      watch.on_round(round);
      return watch.conditions().size();
    };
    EXPECT_EQ(observe(0, true), 1U) << family.name;
    EXPECT_EQ(observe(5, false), 0U) << family.name;
    ++checked;
  }
  EXPECT_GE(checked, 2);
}

TEST(JournalContract, AFaultNamesEachSeriesOfItsFamily) {
  for (const auto& family : all_families()) {
    const auto& fault = family.fault;
    if (fault.when == journal::FaultWhen::never) continue;
    EXPECT_FALSE(fault.what.empty() || fault.text.empty()) << family.name;
    for (const auto label : split(family.labels, ' ')) {
      // A scope has one reset at a time, so its reason distinguishes nothing.
      if (family.name == "quorumwatch_cluster_reset" && label == "reason") continue;
      EXPECT_TRUE(label.empty() || label == "member" || label == fault.label) << family.name << ": " << label;
    }
  }
}

}  // namespace
}  // namespace qw
