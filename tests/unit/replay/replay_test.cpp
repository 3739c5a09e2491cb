// A whole recording through signals and several sets of rules at once.
#include "daemon/replay/replay.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "daemon/recording/files.hpp"
#include "daemon/rules/rule_file.hpp"
#include "daemon/storage/file_series.hpp"
#include "tests/source_dir.hpp"

namespace qw::replay {
namespace {

constexpr std::string_view kRules = R"(groups:
- name: g
  rules:
  - {alert: Led, expr: quorumwatch_leaders > 0}
)";

std::vector<rules::RuleGroup> read_rules(std::string_view text) {
  return rules::read_rule_file(text, "r.yml").groups;
}
rules::GroupSettings every_second() {
  rules::GroupSettings out;
  out.interval = 1000;
  out.external_labels = std::make_shared<const Labels>();
  return out;
}
Result<Outcome> play_trace(const std::string& name, WallTime since, const std::stop_token& stop = {}) {
  const auto path = qw::test::source_dir() + "/tests/traces/" + name;
  const auto read = [&path](recording::Reader& into) { return recording::read_file(path, into); };
  return play(read, since, {read_rules(kRules), read_rules("groups: []")}, every_second(), stop);
}

TEST(Replay, EachSetOfRulesSaysWhatItRaises) {
  const auto played = play_trace("etcd_learner.rec.gz", WallTime());
  ASSERT_TRUE(played) << played.error().message();
  EXPECT_GE(played->span.rounds, 10U);
  EXPECT_EQ(played->span.rounds, played->read.rounds);
  EXPECT_EQ(played->span.targets.size(), 1U);
  ASSERT_EQ(played->fired.size(), 2U);
  ASSERT_GE(played->fired[0].size(), 1U);
  EXPECT_EQ(played->fired[0][0].alert, "Led");
  EXPECT_GE(played->fired[0][0].from, *played->span.from);
  EXPECT_LE(played->fired[0][0].from, played->span.to);
  EXPECT_TRUE(played->fired[1].empty());

  const auto middle = *played->span.from + (played->span.to - *played->span.from) / 2;
  const auto half = play_trace("etcd_learner.rec.gz", middle);
  ASSERT_TRUE(half);
  EXPECT_GE(*half->span.from, middle);
  EXPECT_LT(half->span.rounds, played->span.rounds);
}

/// 20 minutes in which one member fails every second probe, and the locks cannot be read.
std::string record_flaky_member() {
  std::string text = "quorumwatch-recording 1\nrun began=1797870653000000000 line=1797870653000000000\n";
  for (std::int64_t i = 1; i <= 240; ++i) {
    text += fmt::format("round system=etcd target=t number={} started={} took=1000\nlook ended=1000\n", i,
                        i * 5'000'000'000);
    text += "claim member=a:2379 claim=leader\n";
    text +=
        i % 2 == 0 ? "claim member=b:2379 claim=not_leader\n" : "unanswered member=b:2379 error=refused\n";
    text += "warning text=from-an-older-version\nwarning text=denied part=locks reason=permission\n";
  }
  return text + "end\n";
}

TEST(Replay, RaisesOneSteadyAlertForAFlakyMemberAndOneForAGap) {
  std::string shipped;
  ASSERT_TRUE(storage::read_file(qw::test::source_dir() + "/dashboards/alerts/daemon.rules.yml",
                                 [&shipped](std::string_view block) { shipped += block; }));
  const auto read = [](recording::Reader& into) {
    into.add(record_flaky_member());
    into.end();
    return Result<void>();
  };
  const auto played = play(read, WallTime(), {read_rules(shipped)}, every_second(), {});
  ASSERT_TRUE(played) << played.error().message();
  EXPECT_EQ(played->read.problem, "");
  const auto& fired = played->fired.at(0);
  ASSERT_EQ(fired.size(), 2U);
  EXPECT_EQ(fired[0].alert, "QuorumwatchMonitoringIncomplete");
  EXPECT_EQ(fired[1].alert, "QuorumwatchMemberUnanswered");
  EXPECT_TRUE(fired[1].subject.contains("b:2379")) << fired[1].subject;
  EXPECT_FALSE(fired[0].to);
  EXPECT_FALSE(fired[1].to);
}

TEST(Replay, ARestartKeepsNoHistoryAndItsDowntimeDoesNotCount) {
  constexpr std::string_view kTimed = R"(groups:
- name: g
  rules:
  - {alert: Held, expr: quorumwatch_leaders > 0, for: 60s}
  - {alert: Remembered, expr: 'count_over_time(quorumwatch_leaders[10m]) > 6'}
  - {alert: Led, expr: quorumwatch_leaders > 0, for: 30s}
)";
  // Two processes of five rounds each. They watch for 40 s in all, and are 45 s apart.
  std::string text = "quorumwatch-recording 1\n";
  for (const std::int64_t began : {1'797'870'000, 1'797'870'065}) {
    text += fmt::format("run began={0}000000000 line={0}000000000\n", began);
    for (std::int64_t i = 0; i < 5; ++i) {
      text += fmt::format(
          "round system=etcd target=t number={0} started={1}000000000 at={1}000000000 took=1000\n"
          "look ended=1000\nclaim member=a:2379 claim=leader\n",
          i + 1, began + (5 * i));
    }
  }
  const auto read = [&text](recording::Reader& into) {
    into.add(text + "end\n");
    into.end();
    return Result<void>();
  };
  const auto played = play(read, WallTime(), {read_rules(kTimed)}, every_second(), {});
  ASSERT_TRUE(played) << played.error().message();
  EXPECT_EQ(played->read.problem, "");
  ASSERT_EQ(played->fired.at(0).size(), 1U);
  EXPECT_EQ(played->fired[0][0].alert, "Led");
}

TEST(Replay, EndsWhenItIsTold) {
  std::stop_source stop;
  stop.request_stop();
  const auto played = play_trace("etcd_learner.rec.gz", WallTime(), stop.get_token());
  ASSERT_FALSE(played);
  EXPECT_EQ(played.error().kind(), ErrorKind::canceled);
}

}  // namespace
}  // namespace qw::replay
