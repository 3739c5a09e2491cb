#include "daemon/alerting/rules/explain_summary.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/scripted_source.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::rules {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

constexpr const char* kShippedLagRule =
    "max without (instance) (quorumwatch_replication_lag_seconds > "
    "quorumwatch_threshold_replication_lag_seconds or "
    "(quorumwatch_replication_lag_seconds > 30 unless quorumwatch_threshold_replication_lag_seconds))";

class ExplainSummary : public testing::Test {
 protected:
  static constexpr Millis kBegin = 1'000'000;

  void load(const std::string& name, const std::string& expr, const std::string& hold = "1m") {
    auto read =
        read_rule_file(fmt::format("groups:\n- name: g\n  rules:\n  - {{alert: {}, expr: '{}', for: {}}}\n",
                                   name, expr, hold),
                       "r.yml");
    ASSERT_TRUE(read.problems.empty()) << read.problems.front().print();
    GroupSettings of_groups;
    of_groups.external_labels = std::make_shared<const Labels>();
    engine.replace(std::move(read.groups), of_groups, kBegin);
    alert = name;
  }
  void add(const std::string& metric, const std::string& target, const std::string& value) {
    source.add(
        *promql::parse_series(fmt::format(R"({}{{system="redis",target="{}"}} {})", metric, target, value)),
        kBegin, 1000);
  }
  void configure(const std::string& target, Threshold which, double value) {
    Thresholds written;
    written[which] = value;
    auto round = std::make_shared<Round>();
    round->target = {.system = "redis", .name = target};
    round->tuning = std::make_shared<const Tuning>(
        Tuning{.labels = {}, .thresholds = written.over({}, ThresholdLevel::target), .consumers = {}});
    context.rounds.push_back(std::move(round));
  }
  void set_problem(ProblemCode code, double wait, health::WaitReason reason, health::Stage stage) {
    health::Problem problem;
    problem.code = &health::code_of(code);
    problem.target = {.system = "redis", .name = "a"};
    problem.lasted = 10;
    problem.wait = wait;
    problem.wait_reason = reason;
    problem.stage = stage;
    health::Episodes episodes;
    episodes[health::episode_key(problem)].problems.push_back(problem);
    context.problems = {std::make_shared<const health::Episodes>(std::move(episodes))};
  }
  std::string sentence(const std::string& target = "", Millis second = 0) {
    context.now = kBegin + second * 1000;
    context.target = target;
    source.advance(context.now);
    engine.group(0).evaluate(source, context.now, DataHealth());
    return summarize_alert(snapshot_of_alert(engine, alert), source, context);
  }

  RuleEngine engine;
  ScriptedSource source;
  ExplainContext context;
  std::string alert;
};

TEST_F(ExplainSummary, GivesTheThresholdThatAppliesToEachTarget) {
  load("Lag", kShippedLagRule);
  add("quorumwatch_replication_lag_seconds", "a", "26");
  add("quorumwatch_replication_lag_seconds", "b", "100");
  add("quorumwatch_threshold_replication_lag_seconds", "b", "300");
  configure("b", Threshold::replication_lag, 300);
  EXPECT_EQ(
      sentence(),
      "Lag is not firing: `quorumwatch_replication_lag_seconds` is 26s for redis a, the threshold is 30s "
      "(replication_lag, built-in default), and the alert is waiting for the value to be above the threshold "
      "for 1m.");
  EXPECT_THAT(sentence("redis/b", 1),
              HasSubstr("is 1m 40s for redis b, the threshold is 5m (replication_lag, set for the target)"));
  EXPECT_EQ(sentence("c", 2),
            "Lag is not firing: there is no value of `quorumwatch_replication_lag_seconds` for c.");
}

TEST_F(ExplainSummary, FollowsAnAlertFromPendingToFiring) {
  load("Full", "10 < used");
  add("used", "a", "12");
  add("used", "b", "9");
  sentence();
  EXPECT_EQ(
      sentence("", 20),
      "Full is pending: `used` is 12 for redis a, the threshold is 10 (set in the rule at r.yml:4), and "
      "the alert fires in 40s if this continues.");
  sentence("", 60);
  EXPECT_THAT(sentence("", 65),
              AllOf(StartsWith("Full is firing: `used` is 12"), HasSubstr("firing for 5s.")));
  EXPECT_THAT(sentence("b", 66),
              AllOf(StartsWith("Full is not firing: `used` is 9"), HasSubstr("to be above")));
}

TEST_F(ExplainSummary, SaysThatAPageWasRaisedOrNeverSet) {
  load("Long", "quorumwatch_consumer_lag_seconds > quorumwatch_threshold_consumer_lag_critical_seconds");
  add("quorumwatch_consumer_lag_seconds", "a", "900");
  EXPECT_THAT(
      sentence(),
      HasSubstr(
          "the threshold is never (consumer_lag_critical, built-in default), and this comparison cannot"));

  load("Long",
       "quorumwatch_replication_lag_seconds > quorumwatch_threshold_replication_lag_critical_seconds");
  add("quorumwatch_replication_lag_seconds", "a", "900");
  add("quorumwatch_threshold_replication_lag_critical_seconds", "a", "2400");
  configure("a", Threshold::replication_lag, 1200);
  EXPECT_THAT(sentence("", 1),
              HasSubstr("40m (replication_lag_critical, twice the replication_lag set for the target)"));
}

TEST_F(ExplainSummary, NamesTheConditionThatRemovesASeries) {
  load("Low", "free < ignoring (kind) reserve unless on (target) maintenance");
  add("free", "a", "1");
  add("reserve", "a", "5");
  add("maintenance", "a", "1");
  EXPECT_THAT(sentence(), HasSubstr("the threshold is 5 (the value of `reserve`), and the rule excludes this "
                                    "series while `maintenance` matches it."));
}

TEST_F(ExplainSummary, InventsNoThreshold) {
  load("Gone", "absent(used)", "0s");
  EXPECT_EQ(sentence(), "Gone is firing: its last value was 1, and the alert has been firing for 0s.");
  load("Edited",
       "quorumwatch_replication_lag_seconds > 45 unless quorumwatch_threshold_replication_lag_seconds");
  add("quorumwatch_replication_lag_seconds", "a", "1");
  EXPECT_THAT(sentence("", 1), HasSubstr("the threshold is 45s (set in the rule at r.yml:4)"));
}

TEST_F(ExplainSummary, GivesTheWaitOfAProblemAndItsOrigin) {
  using enum health::Stage;
  load("QuorumwatchNoLeader",
       R"(max without (code) (quorumwatch_problem{code=~"no_leader|lock_not_held"}) == 2)",
       "0s, labels: {severity: critical}");
  EXPECT_THAT(sentence(),
              HasSubstr("observes no problem of this kind, and the alert is waiting for one that lasts 45s"));
  configure("a", Threshold::no_leader, 120);
  set_problem(ProblemCode::no_leader, 120, health::WaitReason::failover, waiting);
  EXPECT_EQ(sentence("a", 1),
            "QuorumwatchNoLeader is not firing: the problem for redis a has lasted 10s, the threshold is 2m "
            "(no_leader, set for the target), and the alert is waiting for the problem to last that long.");
  EXPECT_THAT(sentence("b", 2), HasSubstr("observes no problem of this kind for b"));
  set_problem(ProblemCode::no_leader, 5, health::WaitReason::overridden, hidden);
  EXPECT_THAT(
      sentence("a", 3),
      HasSubstr("5s (`for`, set in rules.overrides), and another alert for the same fault implies it."));
}

}  // namespace
}  // namespace qw::rules
