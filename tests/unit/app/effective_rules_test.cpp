#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/alerting/rules/rule_writer.hpp"
#include "daemon/alerting/rules/scraped_series.hpp"
#include "daemon/app/inputs.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

using testing::HasSubstr;

class EffectiveRules : public testing::Test {
 protected:
  EffectiveRules() {
    directory.write("own.yml", "groups: [{name: own, rules: [{alert: Own, expr: up == 0}]}]");
  }

  std::string config(const std::string& text) const {
    return directory.write("q.yml", "targets: []\n" + text);
  }
  Inputs read(const std::string& text) const { return read_inputs(config(text), ""); }
  std::string problems(const std::string& text) const {
    std::string out;
    for (const auto& problem : read(text).problems) out += problem.print() + "\n";
    return out;
  }
  std::string check(const std::string& text) const {
    test::Child program({"check", config(text)});
    EXPECT_EQ(program.wait_exit(), 0) << program.output();
    return program.output();
  }
  static rules::RulePtr rule(const Inputs& inputs, std::string_view name) {
    for (const auto& group : inputs.rules) {
      for (const auto& rule : group.rules) {
        if (rule->name == name) return rule;
      }
    }
    return nullptr;
  }

  test::TempFolder directory;
};

TEST_F(EffectiveRules, TheBuiltInRulesAreTheShippedFiles) {
  const auto shipped = load_rules(std::vector{test::source_dir() + "/dashboards/alerts/*.rules.yml"});
  ASSERT_GT(count_rules(shipped.groups), 100U);
  EXPECT_EQ(rules::write_rule_file(read("").rules), rules::write_rule_file(shipped.groups));
  EXPECT_EQ(count_rules(read_inputs("", "").rules), count_rules(shipped.groups));
}

TEST_F(EffectiveRules, OnlyPrometheusEvaluatesTheRulesAboutScrapes) {
  const auto inputs = read(R"(rules:
  overrides:
    TargetDown: {for: 2m}
    DaemonNotScraped: {for: 10m}
    LinkFault: {labels: {severity: warning}}
    HeavyPacketLoss: {labels: {severity: warning}})");
  ASSERT_TRUE(inputs.problems.empty());
  const auto own = rules::write_rule_file(inputs.rules);
  EXPECT_FALSE(own.contains(rules::kScrapedPrefix) || own.contains("quorumwatch:daemon:"));
  EXPECT_EQ(rule(inputs, "QuorumwatchSlotsUnserved")->text,
            R"(max without (code) (quorumwatch_problem{code="slots_unserved"}) == 2)");

  auto exported = load_rules(inputs.config, RulesFor::prometheus).groups;
  EXPECT_TRUE(rules::write_rule_file(exported).contains(rules::kScrapedPrefix));
  EXPECT_EQ(std::erase_if(exported, [](const auto& group) { return group.name == rules::kScrapesGroup; }),
            1U);
  std::ranges::for_each(exported, rules::inline_scraped_series);
  EXPECT_EQ(rules::write_rule_file(exported), own) << "the overrides apply to both forms alike";
}

TEST_F(EffectiveRules, FilesAddToTheBuiltInRulesUnlessThoseAreDisabled) {
  const auto builtin = count_rules(read("rules: {interval: 1s}").rules);
  EXPECT_GT(builtin, 0U);
  EXPECT_EQ(count_rules(read("rules: {builtin: false}").rules), 0U);
  EXPECT_EQ(count_rules(read("rules: {files: []}").rules), builtin);
  EXPECT_EQ(count_rules(read("rules: {files: [own.yml]}").rules), builtin + 1);
  EXPECT_EQ(count_rules(read("rules: {files: [own.yml], builtin: false}").rules), 1U);
}

TEST_F(EffectiveRules, ALoadedGroupReplacesTheBuiltInGroupOfItsName) {
  directory.write("clock.yml", "groups: [{name: quorumwatch-clock, rules: [{alert: Own, expr: up == 0}]}]");
  const auto inputs = read("rules: {files: [clock.yml]}");
  EXPECT_EQ(inputs.rules.size(), read("").rules.size());
  EXPECT_EQ(rule(inputs, "QuorumwatchClockSkewed"), nullptr);
  EXPECT_NE(rule(inputs, "QuorumwatchTargetDown"), nullptr);

  const auto copies = read("rules: {files: ['" + test::source_dir() + "/dashboards/alerts/*.rules.yml']}");
  EXPECT_EQ(rules::write_rule_file(copies.rules), rules::write_rule_file(read("").rules));
}

TEST_F(EffectiveRules, ALoadedAlertReplacesEachBuiltInRuleOfItsName) {
  directory.write("copy.yml", "groups: [{name: g, rules: [{alert: QuorumwatchWritesFailing, expr: up}]}]");
  const auto config = read("rules: {files: [copy.yml]}").config;
  for (const auto evaluator : {RulesFor::daemon, RulesFor::prometheus}) {
    const auto builtin = load_rules(read("").config, evaluator).groups;
    const auto loaded = load_rules(config, evaluator).groups;
    EXPECT_EQ(count_rules(loaded), count_rules(builtin) - 1) << "one rule replaces the page and the warning";
    EXPECT_EQ(*alert_names(loaded), *alert_names(builtin));
  }
  EXPECT_EQ(rule(read("rules: {files: [copy.yml]}"), "QuorumwatchWritesFailing")->text, "up");
}

TEST_F(EffectiveRules, APageThatWasCopiedFromAShippedFileStillReadsTheVerdict) {
  directory.write("copy.yml", R"(groups:
- name: own
  rules:
  - alert: QuorumwatchSplitBrain
    expr: max without (code) (quorumwatch:scraped:leadership_problem{code="split_brain"}) == 2)");
  const auto inputs = read("rules: {files: [copy.yml]}");
  EXPECT_EQ(count_rules(inputs.rules), count_rules(read("").rules));
  EXPECT_EQ(rule(inputs, "QuorumwatchSplitBrain")->text,
            R"(max without (code) (quorumwatch_problem{code="split_brain"}) == 2)");
}

TEST_F(EffectiveRules, TheShippedFaultLabelIsLeftToTheGroupLabel) {
  directory.write("disk.yml",
                  "groups: [{name: g, rules: [{alert: Own, expr: up, labels: {fault: '{{ 1 }}'}}]}]");
  const auto config = read("rules: {files: [disk.yml]}").config;
  for (const auto evaluator : {RulesFor::daemon, RulesFor::prometheus}) {
    const auto loaded = load_rules(config, evaluator);
    for (const auto& group : loaded.groups) {
      for (const auto& one : group.rules)
        EXPECT_EQ(rules::print_labels_of(*one).contains("fault="), one->name == "Own") << one->name;
    }
  }
}

TEST_F(EffectiveRules, BuiltInAlertsCanLinkToOtherRunbooks) {
  const auto text = rules::write_rule_file(read("rules: {runbook_url: 'https://wiki.example/ops/'}").rules);
  EXPECT_TRUE(text.contains("runbook_url: 'https://wiki.example/ops/QuorumwatchTargetDown'"));
  EXPECT_FALSE(text.contains("quorumwatch:10979/runbooks"));
  EXPECT_THAT(problems("rules: {runbook_url: 'https://wiki.example/a b'}"), HasSubstr("without spaces"));
}

TEST_F(EffectiveRules, AnOverrideOfARemovedAlertNamesItsReplacement) {
  EXPECT_THAT(problems("rules: {overrides: {NoMajority: {for: 1m}}}"),
              HasSubstr("QuorumwatchNoMajority was replaced by QuorumwatchQuorumLost"));
  EXPECT_THAT(problems("rules: {overrides: {QuorumwatchMetadataSplit: {enabled: false}}}"),
              HasSubstr("QuorumwatchMetadataSplit was replaced by QuorumwatchSplitBrain"));
}

TEST_F(EffectiveRules, CheckCountsRulesAndWarns) {
  const std::string alertmanager = "alertmanagers: [{url: 'http://127.0.0.1:9093'}]\n";
  const auto plain = check(alertmanager);
  EXPECT_THAT(plain, testing::ContainsRegex("[0-9]{3} rules \\(built-in\\)"));
  EXPECT_THAT(plain, testing::Not(HasSubstr("warning")));
  EXPECT_THAT(check(alertmanager + "rules: {builtin: false}"),
              HasSubstr("warning: Alertmanagers are configured but no alerting rules are loaded"));
  EXPECT_THAT(check("rules: {builtin: false}"), testing::Not(HasSubstr("warning")));
  directory.write("copy.yml", "groups: [{name: g, rules: [{alert: Own, expr: up}]}]");
  EXPECT_THAT(check("rules: {files: [own.yml, copy.yml]}"),
              testing::AllOf(HasSubstr("warning: duplicate rule Own"), HasSubstr("own.yml:1")));
}

TEST_F(EffectiveRules, OverridesChangeOnlyTheNamedAlerts) {
  const auto before = read("");
  const auto after = read(
      "rules:\n  overrides:\n    QuorumwatchReplicationLag: {for: 0s, labels: {severity: critical, team: "
      "db}}\n"
      "    QuorumwatchClockUnproved: {enabled: false}\n");
  ASSERT_TRUE(after.problems.empty());
  EXPECT_EQ(count_rules(after.rules), count_rules(before.rules) - 1);
  EXPECT_EQ(rule(after, "QuorumwatchClockUnproved"), nullptr);
  const auto lag = rule(after, "QuorumwatchReplicationLag");
  ASSERT_NE(lag, nullptr);
  EXPECT_EQ(lag->hold, 0);
  EXPECT_EQ(rules::print_labels_of(*lag), "severity=critical,team=db");
  ASSERT_EQ(after.rules.size(), before.rules.size());
  int changed = 0;
  for (std::size_t i = 0; i < after.rules.size(); ++i)
    changed += after.rules[i].fingerprint != before.rules[i].fingerprint ? 1 : 0;
  EXPECT_EQ(changed, 2) << "a reload must replace exactly the two changed groups";
  EXPECT_TRUE(
      read("rules: {builtin: false, files: [own.yml], overrides: {Own: {enabled: false}}}").rules.empty());
}

TEST_F(EffectiveRules, TheVerdictTakesOverAnOverriddenWait) {
  const auto down = rule(read("rules: {overrides: {TargetDown: {for: 2m}}}"), "QuorumwatchTargetDown");
  EXPECT_EQ(down->hold, 0);
  EXPECT_EQ(down->verdict_wait, 120'000);
}

TEST_F(EffectiveRules, ALoweredAlertIsOneRuleAndFoldsLikeAWarning) {
  const auto lowered = read(
      "rules: {overrides: {DiskFault: {labels: {severity: warning}}, CertificateRefused: {labels: {severity: "
      "warning}}, RetentionOvertakes: {labels: {severity: warning}}}}");
  EXPECT_TRUE(rules::find_duplicate_rules(lowered.rules).empty());
  EXPECT_THAT(rule(lowered, "QuorumwatchDiskFault")->text,
              testing::AllOf(HasSubstr("\"leader_disk_fault"), HasSubstr("\"disk_fault")));
  EXPECT_THAT(rule(lowered, "QuorumwatchRetentionOvertakes")->text,
              testing::AllOf(HasSubstr("retention_near"), HasSubstr("retention_overtakes")));
  for (const auto& annotation : rule(lowered, "QuorumwatchDiskFault")->annotations) {
    if (annotation.name != "description" && annotation.name != "first_step") continue;
    EXPECT_THAT(annotation.text.text(), HasSubstr("code=~'disk_fault|leader_disk_fault'"));
  }
  EXPECT_THAT(rule(lowered, "QuorumwatchCertificateRefused")->text,
              testing::AllOf(HasSubstr("folded:warning"), testing::Not(HasSubstr("folded:critical"))));
}

TEST_F(EffectiveRules, EachCodeHasARuleWithItsSeverity) {
  rules::RuleEngine engine;
  engine.replace(read("").rules, {}, 0);
  const auto& policy = engine.verdict().policy();
  for (const auto& code : health::codes()) {
    EXPECT_EQ(policy.alerts.contains(&code), !code.alert.empty()) << code.name;
    EXPECT_EQ(policy.severity_of(code), code.severity) << code.name;
  }
}

TEST_F(EffectiveRules, TheTableOfAlertsMatchesTheRules) {
  rules::RuleEngine engine;
  engine.replace(read("").rules, {}, 0);
  auto unlisted = engine.verdict().policy().severities;
  // The daemon has no rule for these two.
  unlisted["QuorumwatchDaemonNotScraped"] = health::Severity::critical;
  unlisted["QuorumwatchWatchdog"] = health::Severity::info;
  for (const auto& alert : health::built_in_alerts()) {
    if (&alert != &health::find_alert(alert.name)) continue;
    const auto loaded = unlisted.extract(std::string(alert.name));
    ASSERT_TRUE(loaded) << alert.name << " has no rule";
    EXPECT_EQ(loaded.mapped(), alert.severity) << alert.name;
  }
  EXPECT_THAT(unlisted, testing::IsEmpty()) << "these need a row in alert_table.cpp";
}

TEST_F(EffectiveRules, OnlyAnUnchangedCopyOfAGeneratedRuleIsLeftToTheVerdict) {
  const auto is_of_verdict = [this](const std::string& matchers, const std::string& more) {
    directory.write("copy.yml",
                    "groups: [{name: g, rules: [{alert: QuorumwatchSplitBrain, expr: 'max without (code) "
                    "(quorumwatch_problem{" +
                        matchers + "}) == 2', " + more + "}]}]");
    return !rule(read("rules: {files: [copy.yml]}"), "QuorumwatchSplitBrain")->codes.empty();
  };
  const std::string code = R"(code="split_brain")", page = "labels: {severity: critical}";
  EXPECT_TRUE(is_of_verdict(code, page));
  EXPECT_FALSE(is_of_verdict(code + R"(, target!="a")", page));
  EXPECT_FALSE(is_of_verdict(code, page + ", for: 1h"));
  EXPECT_FALSE(is_of_verdict(code, "labels: {severity: warning}"));
}

TEST_F(EffectiveRules, InvalidOverridesAreErrorsWithTheirLine) {
  const std::pair<std::string, std::string> cases[] = {
      {"ClockUnprovd: {enabled: false}", "did you mean 'QuorumwatchClockUnproved'?"},
      {"QuorumwatchSplitBrian: {for: 1m}", "did you mean 'QuorumwatchSplitBrain'?"},
      {"QuorumwatchXyzzy: {for: 1m}", "`quorumwatch rules` prints"},
      {"QuorumwatchWatchdog: {enabled: false}", "alerting.watchdog"},
      {"QuorumwatchSplitBrain: {enable: false}", "did you mean 'enabled'?"},
      {"QuorumwatchSplitBrain: false", "expected a mapping"},
      {"QuorumwatchSplitBrain: {for: soon}", "QuorumwatchSplitBrain.for"},
      {"QuorumwatchSplitBrain: {labels: {target: x}}", "'target' is reserved"},
      {"QuorumwatchSplitBrain: {labels: {member: x}}", "'member' is reserved"},
      {"QuorumwatchSplitBrain: {labels: {a-b: x}}", "not a valid label name"},
      {"QuorumwatchSplitBrain: {labels: {team: '{{ if'}}", "invalid template"}};
  for (const auto& [entry, expected] : cases) {
    EXPECT_THAT(problems("rules:\n  overrides:\n    " + entry),
                testing::AllOf(HasSubstr("q.yml:4:"), HasSubstr(expected)));
  }
  EXPECT_THAT(problems("rules: {builtin: false, overrides: {A: {for: 1m}}}"), HasSubstr("no alerting rules"));
}

TEST_F(EffectiveRules, AWrittenRuleFileReadsBackUnchanged) {
  const auto odd = rules::read_rule_file(R"(groups:
  - {name: empty, rules: []}
  - name: "it's: #1"
    interval: 90s
    query_offset: 5s
    limit: 3
    rules:
      - {record: "a:b", expr: "sum(up) # why\n\n  + 1", labels: {kept: "no"}}
      - alert: A
        expr: up{a="'"}
        for: 1d
        keep_firing_for: 1500ms
        annotations: {text: "it's \"x\" \\ é\n\ttab"}
)",
                                         "odd.yml");
  ASSERT_TRUE(odd.problems.empty());
  auto twice = odd.groups;
  twice.push_back(twice.back());
  const auto again = rules::read_rule_file(rules::write_rule_file(twice), "again.yml");
  ASSERT_TRUE(again.problems.empty()) << again.problems.front().print();
  ASSERT_EQ(again.groups.size(), 3U);
  for (std::size_t i = 0; i < twice.size(); ++i) EXPECT_EQ(again.groups[i].fingerprint, twice[i].fingerprint);
  EXPECT_EQ(again.groups.back().name, "it's: #1-2");
}

TEST_F(EffectiveRules, ExplainReportsThatAnAlertIsDisabled) {
  test::Child daemon(
      {"run", "--config.file=" + config("rules: {overrides: {QuorumwatchNoLeader: {enabled: false}}}"),
       "--web.listen-address=127.0.0.1:0"});
  EXPECT_THAT(test::http(daemon.address(), "GET", "/api/v1/explain?alert=QuorumwatchNoLeader").body,
              HasSubstr("disabled in rules.overrides"));
}

}  // namespace
}  // namespace qw
