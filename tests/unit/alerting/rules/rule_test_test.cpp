#include "daemon/alerting/rules/rule_test.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>

#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/upstream.hpp"

namespace qw::rules {
namespace {

namespace fs = std::filesystem;

std::string slurp(const fs::path& file) {
  std::ifstream in(file);
  std::stringstream out;
  out << in.rdbuf();
  return out.str();
}

RuleTestOutcome run(const std::string& text, const fs::path& file, RuleTestOptions options = {}) {
  const RuleTestFiles files{.expand =
                                [&](const std::string& pattern) {
                                  return std::vector<std::string>{(file.parent_path() / pattern).string()};
                                },
                            .read = [](const std::string& name) -> Result<std::string> {
                              if (!fs::exists(name)) return fail(ErrorKind::config, name + ": no such file");
                              return slurp(name);
                            }};
  return run_rule_tests(text, file.string(), files, options);
}

std::string all_of(const RuleTestOutcome& outcome) {
  std::string out;
  for (const auto& problem : outcome.problems) out += problem.print() + "\n";
  for (const auto& failure : outcome.failures) out += failure + "\n";
  return out;
}

TEST(RuleTest, AgreesWithPromtoolOnItsOwnFiles) {
  QW_NEEDS_UPSTREAM();
  const auto root = upstream("cmd/promtool/testdata");
  for (const auto* name : {"long-period.yml", "start-time-test.yml", "no-test-group-interval.yml",
                           "at-modifier-test.yml", "negative-offset-test.yml"}) {
    const auto outcome = run(slurp(root / name), root / name);
    EXPECT_TRUE(outcome.passed()) << name << "\n" << all_of(outcome);
  }
  for (const auto* name :
       {"failing.yml", "bad-input-series.yml", "bad-promql.yml", "bad-rules-error-test.yml",
        "bad-rules-syntax-test.yml", "rules_run.yml", "rules_run_no_fuzzy.yml", "rules_run_fuzzy.yml"}) {
    EXPECT_FALSE(run(slurp(root / name), root / name).passed()) << name;
  }
}

/// A test group over one rule file that holds `rules`.
RuleTestOutcome run_own(const std::string& rules, const std::string& test, RuleTestOptions options = {}) {
  const RuleTestFiles files{
      .expand = [](const std::string& pattern) { return std::vector<std::string>{pattern}; },
      .read = [&](const std::string&) -> Result<std::string> {
        return "groups:\n- name: g\n  rules:\n" + rules;
      }};
  return run_rule_tests("rule_files: [r.yml]\nevaluation_interval: 1m\ntests:\n" + test, "t.yml", files,
                        options);
}

TEST(RuleTest, CountsTheLeftEndOfARangeAsPrometheus2) {
  const auto test = [](int samples) {
    return fmt::format(
        "- input_series: [{{series: m, values: 1x10}}]\n"
        "  promql_expr_test: [{{expr: 'count_over_time(m[5m])', eval_time: 10m, exp_samples: [{{value: "
        "{}}}]}}]\n",
        samples);
  };
  EXPECT_TRUE(run_own("", test(5)).passed()) << all_of(run_own("", test(5)));
  EXPECT_EQ(run_own("", test(6)).failures.size(), 1U);
  EXPECT_TRUE(run_own("", test(6), {.prometheus2 = true}).passed());
  EXPECT_EQ(run_own("", test(5), {.prometheus2 = true}).failures.size(), 1U);
}

TEST(RuleTest, AssertsPendingAlerts) {
  const std::string rules = "  - {alert: A, expr: m > 0, for: 5m}\n";
  const std::string test =
      "- input_series: [{series: 'm{a=\"b\"}', values: 1x10}]\n"
      "  alert_rule_test: [{alertname: A, eval_time: 4m, exp_alerts: [], exp_pending: [{exp_labels: {a: "
      "b}}]}]\n";
  const auto outcome = run_own(rules, test);
  EXPECT_TRUE(outcome.passed()) << all_of(outcome);
  EXPECT_EQ(outcome.expectations, 2U);
  EXPECT_EQ(run_own("  - {alert: A, expr: m > 0}\n", test).failures.size(), 2U);
}

TEST(RuleTest, AssertsUnknownAlerts) {
  const auto test = [](std::string_view no_data) {
    return "- no_data: " + std::string(no_data) +
           "\n  input_series:\n"
           "  - {series: 'm{system=\"etcd\",target=\"x\"}', values: 1x4 stale}\n"
           "  - {series: 'quorumwatch_probe_success{system=\"etcd\",target=\"x\"}', values: 1x4 0x5}\n"
           "  alert_rule_test:\n"
           "  - alertname: A\n"
           "    eval_time: 6m\n"
           "    exp_alerts: [{exp_labels: {system: etcd, target: x}}]\n"
           "    exp_unknown: [{exp_labels: {system: etcd, target: x}}]\n";
  };
  const std::string rules = "  - {alert: A, expr: m > 0}\n";
  EXPECT_TRUE(run_own(rules, test("keep")).passed()) << all_of(run_own(rules, test("keep")));
  EXPECT_EQ(run_own(rules, test("resolve")).failures.size(), 2U);
}

TEST(RuleTest, TellsWhatIsWrongWithTheFile) {
  EXPECT_EQ(
      all_of(run_own("  - {record: a, expr: '1'}\n",
                     "- input_seriez: []\n  promql_expr_test: [{expr: a, eval_time: x}]\n")),
      "t.yml:4:3: tests[0]: unknown key 'input_seriez'; did you mean 'input_series'?\n"
      "t.yml:5:43: tests[0].promql_expr_test[0].eval_time: expected a duration such as 30s, 5m or 1h30m, got "
      "'x'\n");
}

/// The text with one expectation made wrong: the severity of each alert or sample, one at a time.
std::vector<std::string> made_wrong(const std::string& text) {
  std::vector<std::string> out;
  const std::regex severity(R"re(severity(?::\s*["']?|="(?=[a-z]+"\}', value:))([a-z]+))re");
  for (auto at = std::sregex_iterator(text.begin(), text.end(), severity); at != std::sregex_iterator();
       ++at) {
    const auto begin = static_cast<std::size_t>(at->position(1));
    out.push_back(text.substr(0, begin) + "wrong" +
                  text.substr(begin + static_cast<std::size_t>(at->length(1))));
  }
  return out;
}

// promtool passes the shipped files, too: tests/run has both run them.
TEST(RuleTest, PassesTheShippedFilesAndFailsOnCopiesWithOneExpectationMadeWrong) {
  std::size_t files = 0;
  for (const auto& entry :
       fs::directory_iterator(fs::path(qw::test::source_dir()) / "dashboards/alerts/tests")) {
    const auto& file = entry.path();
    const auto text = slurp(file);
    const auto outcome = run(text, file);
    EXPECT_TRUE(outcome.passed()) << file << "\n" << all_of(outcome);
    EXPECT_GT(outcome.expectations, 0U) << file;
    const auto copies = made_wrong(text);
    ASSERT_FALSE(copies.empty()) << file;
    for (const auto& copy : {copies.front(), copies[copies.size() / 2], copies.back()}) {
      const auto wrong = run(copy, file);
      EXPECT_TRUE(wrong.problems.empty()) << file;
      EXPECT_FALSE(wrong.failures.empty()) << file;
    }
    ++files;
  }
  EXPECT_GE(files, 6U);
}

}  // namespace
}  // namespace qw::rules
