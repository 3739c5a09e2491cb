// The saved alerts of earlier releases, with the shipped rules. tests/e2e/compat has their real files.
#include "daemon/alerting/rules/state_migration.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/builtin_rules.hpp"
#include "daemon/alerting/rules/saved_problems.hpp"

namespace qw::rules {
namespace {

using testing::ElementsAre;

class StateMigration : public testing::Test {
 protected:
  StateMigration() {
    std::vector<RuleGroup> groups;
    for (const auto& [name, text] : builtin_rule_files())
      std::ranges::move(read_rule_file(text, std::string(name)).groups, std::back_inserter(groups));
    settings_.external_labels = std::make_shared<const Labels>();
    engine_.replace(std::move(groups), settings_, 0);
  }

  static ActiveAlert firing_alert(const std::string& name, Labels labels = {}) {
    ActiveAlert out;
    out.labels = std::move(labels);
    out.labels.set("alertname", name);
    out.labels.set("system", out.system = "mysql");
    out.labels.set("target", out.target = "shop");
    out.state = AlertState::firing;
    out.fired_at = 0;
    return out;
  }
  static SavedRule saved_problems(const std::vector<std::string>& codes) {
    auto out = pack_problems({}, 0);
    for (const auto& code : codes) {
      out.alerts.push_back(firing_alert(code));
      out.alerts.back().state = AlertState::pending;
      out.alerts.back().annotations = {{"reported", "headline"}};
    }
    return out;
  }
  /// With the group and the labels of the shipped rule, if there is one.
  SavedRule saved_rule(const ActiveAlert& alert) const {
    SavedRule out{
        .group = "g", .rule = std::string(alert.labels.get("alertname")), .labels = "", .alerts = {alert}};
    for (std::size_t i = 0; i < engine_.size(); ++i) {
      for (const auto& rule : engine_.group(i).group().rules) {
        if (rule->name != out.rule) continue;
        out.group = engine_.group(i).group().name;
        out.labels = print_labels_of(*rule);
      }
    }
    return out;
  }
  /// Returns the codes of the reported problems.
  std::vector<std::string_view> restore(std::vector<SavedRule> rules) {
    engine_.restore({.at = 0, .boot_id = "", .boot_time = 0, .rules = std::move(rules)}, 0);
    std::vector<std::string_view> out;
    for (const auto& problem : engine_.verdict().problems()) {
      if (problem.stage == health::Stage::reported) out.push_back(problem.code->name);
    }
    return out;
  }

  GroupSettings settings_;
  RuleEngine engine_;
};

TEST_F(StateMigration, RemovedCodesBecomeTheirSuccessors) {
  EXPECT_THAT(restore({saved_problems({"no_majority", "group_split", "metadata_split"})}),
              ElementsAre("split_brain", "quorum_lost"));
  EXPECT_EQ(engine_.verdict().problems().front().labels,
            (Labels{{"kind", "unfenced"}, {"system", "mysql"}, {"target", "shop"}}));
}

TEST_F(StateMigration, ARemovedAlertEndsAndItsProblemContinues) {
  EXPECT_THAT(restore({saved_rule(firing_alert("QuorumwatchMetadataSplit"))}), ElementsAre("split_brain"));
  const auto alerts = engine_.alerts(0, {});
  ASSERT_EQ(alerts.size(), 1U);
  EXPECT_TRUE(alerts.front()->ends_at);
}

TEST_F(StateMigration, AnAlertAboutAMeasurementStandsForItsProblem) {
  const auto lag = firing_alert("QuorumwatchReplicationLag", {{"member", "a"}, {"severity", "warning"}});
  EXPECT_THAT(
      restore({saved_rule(lag), saved_rule(firing_alert("QuorumwatchTargetDown")), saved_problems({})}),
      ElementsAre("replication_lag"));
  EXPECT_EQ(engine_.verdict().problems().front().labels,
            (Labels{{"member", "a"}, {"system", "mysql"}, {"target", "shop"}}));
}

TEST_F(StateMigration, TheTwoRulesOfALoweredLinkFaultResolveNoAlert) {
  restore({saved_rule(firing_alert("QuorumwatchLinkFault", {{"host", "a"}})),
           saved_rule(firing_alert("QuorumwatchLinkFault", {{"host", "b"}})), saved_problems({})});
  const auto alerts = engine_.alerts(0, {});
  ASSERT_EQ(alerts.size(), 2U);
  for (const auto& alert : alerts) EXPECT_FALSE(alert->ends_at);
}

TEST_F(StateMigration, AWarningWhoseRuleHadNotFiredRepeatsItsHold) {
  restore(
      {saved_rule(firing_alert("QuorumwatchQuorumAtRisk")), saved_problems({"quorum_at_risk", "link_down"})});
  const auto problems = engine_.verdict().problems();
  ASSERT_EQ(problems.size(), 2U);
  for (const auto& problem : problems)
    EXPECT_EQ(problem.is_firing(), problem.code->id == ProblemCode::quorum_at_risk);
}

TEST_F(StateMigration, AMigratedStateStaysAsItIs) {
  restore({saved_rule(firing_alert("QuorumwatchNoMajority")),
           saved_rule(firing_alert("QuorumwatchReplicationLag")),
           saved_rule(firing_alert("QuorumwatchMessagesLost", {{"severity", "critical"}, {"topic", "t"}}))});
  const auto saved = engine_.save(0);
  auto migrated = saved;
  migrate_state(migrated, engine_, settings_);
  EXPECT_EQ(migrated, saved);
}

}  // namespace
}  // namespace qw::rules
