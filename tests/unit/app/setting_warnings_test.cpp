#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <span>

#include "daemon/app/inputs.hpp"
#include "daemon/app/settings/name_pattern.hpp"
#include "daemon/app/settings/warnings.hpp"
#include "daemon/targets/target_plan.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class SettingWarnings : public testing::Test {
 protected:
  /// "PATH: TEXT" for each warning.
  std::vector<std::string> of_file(const std::string& text) const {
    const auto inputs = read_inputs(folder.write("q.yml", text), "");
    for (const auto& problem : inputs.problems) ADD_FAILURE() << problem.print();
    std::vector<std::string> out;
    out.reserve(inputs.warnings.size());
    for (const auto& warning : inputs.warnings) out.push_back(warning.path + ": " + warning.text);
    return out;
  }
  /// The rules are not loaded, because that takes most of the time.
  std::vector<std::string> of_target(const std::string& keys, const std::string& top = "") const {
    return of_file(fmt::format("{}\nrules: {{builtin: false}}\ntargets: [{{name: a, {}}}]", top, keys));
  }
  std::vector<std::string> of_kafka(const std::string& keys, const std::string& top = "") const {
    return of_target("system: kafka, bootstrap: [k], " + keys, top);
  }

  test::TempFolder folder;
};

TEST_F(SettingWarnings, TargetFilesAndTemplatesAreChecked) {
  const auto team = folder.write("team.yml",
                                 "targets:\n- system: postgresql\n  name: db-$(group)\n  username: u\n  "
                                 "thresholds: {rebalances: 3}\n"
                                 "  members: {kubernetes: {namespace: n, group_by: cluster}}\n");
  const auto inputs = read_inputs(folder.write("q.yml", "target_files: [team.yml]"), "");
  ASSERT_EQ(inputs.warnings.size(), 1U);
  EXPECT_THAT(
      inputs.warnings.front().print(),
      HasSubstr(team + ":5:16: targets[0].thresholds.rebalances: the threshold rebalances has no effect"));
}

TEST_F(SettingWarnings, AnEntryThatAnEarlierOneShadows) {
  EXPECT_THAT(of_kafka("consumers: [{match: 'pay-.*'}, {match: other}, {match: pay-fraud, topic: t}]"),
              ElementsAre(HasSubstr("consumers[2]: has no effect, because targets[0].consumers[0] matches")));
  EXPECT_THAT(
      of_kafka("consumers: [{match: pay-fraud}, {match: 'pay-.*', topic: t}, {match: 'pay-.*'}, {topic: t}]"),
      IsEmpty());
  EXPECT_THAT(
      of_target(
          "system: haproxy, members: ['h:80'], backends: [{match: '.*'}, {name: db}, {match: 'pg-.*'}]"),
      ElementsAre(HasSubstr("backends[2]: has no effect")));
  EXPECT_THAT(of_kafka("groups: {include: [pay-fraud, 'shop-.*'], exclude: ['pay-.*', shop-test]}"),
              ElementsAre(HasSubstr("groups.include[0]: includes nothing")));
}

TEST_F(SettingWarnings, GlobsInEveryKindOfPattern) {
  const auto is_glob = [](const std::string& path) {
    return AllOf(HasSubstr(path + ": 'a-*' looks like a glob"), HasSubstr("write 'a-.*'"));
  };
  EXPECT_THAT(
      of_kafka(
          "consumers: [{match: 'a-*', topic: 'a-*'}], groups: {include: 'a-*'}, topics: {exclude: ['a-*']}"),
      ElementsAre(is_glob("match"), is_glob("topic"), is_glob("include"), is_glob("exclude[0]")));
  EXPECT_THAT(of_target("system: nats, members: [n], parked: ['a-*'], streams: {include: ['a-*']}"),
              ElementsAre(is_glob("parked[0]"), is_glob("streams.include[0]")));
  EXPECT_THAT(of_target("system: redis, members: [r], streams: [{key: 'a-*'}, 'b-*']"), IsEmpty());
}

TEST_F(SettingWarnings, LagThresholdsOfAnApplicationNeedTheirSelector) {
  EXPECT_THAT(of_target("system: application, members: ['a:80'], replication: {lag: {pointer: /lag}}, "
                        "thresholds: {replication_lag: 5s, consumer_lag: 5s}"),
              ElementsAre(HasSubstr("consumer_lag: has no effect without backlog")));
}

TEST_F(SettingWarnings, KeysThatTheSystemDoesNotUse) {
  EXPECT_THAT(of_target("system: etcd, members: [e], consumers: [{match: a}]"),
              ElementsAre(HasSubstr("has no consumers")));
  EXPECT_THAT(
      of_target(
          "system: redis, members: [r], consumers: [{match: a, purpose: work, thresholds: {rebalances: 3}}]"),
      ElementsAre(HasSubstr("the threshold rebalances has no effect")));
  EXPECT_THAT(of_kafka("consumers: [{match: a, purpose: work}]"), testing::IsEmpty());
  EXPECT_THAT(of_kafka("consumers: [{match: a, purpose: parked, holds_messages: true}]"),
              ElementsAre(HasSubstr("purpose: has no effect"), HasSubstr("holds_messages: has no effect")));
}

TEST_F(SettingWarnings, KeysThatNeedAnotherKeyOrTarget) {
  EXPECT_THAT(of_kafka("placement: one_node"), ElementsAre(HasSubstr("without placement.peers")));
  EXPECT_THAT(of_kafka("placement: one_node", "placement: {peers: [p]}"), IsEmpty());
  EXPECT_THAT(of_kafka("zookeeper: zk"), ElementsAre(HasSubstr("has no target 'zookeeper/zk'")));
  EXPECT_THAT(of_kafka("zookeeper: zk}, {system: zookeeper, name: zk, members: [z]"), IsEmpty());
  EXPECT_THAT(of_target("system: dns, names: [db.example], members: [10.0.0.1], follows: postgres/db"),
              ElementsAre(HasSubstr("has no target 'postgres/db'")));
  EXPECT_THAT(of_kafka("", "alerting: {prometheus: {url: 'http://p'}}"),
              ElementsAre(HasSubstr("only in mode shadow")));
  folder.write("password", "secret");
  EXPECT_THAT(of_kafka("", "alertmanagers: ['http://a', {url: 'http://b', password_file: password}]"),
              ElementsAre(HasSubstr("alertmanagers[1].password_file: is not sent")));
}

TEST_F(SettingWarnings, OverridesThatDefeatAnotherSetting) {
  EXPECT_THAT(
      of_file("defaults: {thresholds: {no_leader: 1m, consumer_lag: 1m, replication_lag: 1h}}\ntargets: []\n"
              "rules:\n  overrides:\n    NoLeader: {for: 2m}\n    QuorumwatchConsumerLagging: {enabled: "
              "false, for: 1m}\n"
              "    ReplicationLagLong: {enabled: false}\n    SplitBrain: {labels: {severity: Critical}}\n"
              "    TargetDown: {labels: {severity: page}}\n"),
      ElementsAre(HasSubstr("no_leader: does not decide when"), HasSubstr("consumer_lag: raises no alert"),
                  HasSubstr("for: has no effect"), HasSubstr("do not treat 'Critical' as 'critical'")));
}

TEST_F(SettingWarnings, RelabelStepsThatDropEverythingOrNothing) {
  EXPECT_THAT(
      of_file(
          "targets: []\nalerting:\n  relabel:\n"
          "  - {action: drop, source_labels: [team]}\n"
          "  - {action: keep, regex: critical}\n"
          "  - {action: drop, source_labels: [alertname, target], regex: 'ReplicationLag;db'}\n"
          "  - {action: keep, source_labels: [alertname], regex: 'SplitBrain|NoLeader'}\n"
          "  - {action: drop, source_labels: [alertname, target], regex: 'QuorumwatchReplicationLag;db'}\n"
          "  - {action: drop, source_labels: [alertname], regex: '.*Watchdog'}\n"),
      ElementsAre(HasSubstr("[0]: drops every alert"), HasSubstr("[1]: drops every alert"),
                  HasSubstr("[2]: has no effect"), HasSubstr("[3]: drops every alert")));
}

TEST_F(SettingWarnings, AnIntervalInWhichTheSeriesGoStale) {
  EXPECT_THAT(
      of_kafka("interval: 10m", "defaults: {interval: 6m}"),
      ElementsAre(HasSubstr("defaults.interval: rules see"), HasSubstr("targets[0].interval: rules see")));
  EXPECT_THAT(of_kafka("interval: 5m"), IsEmpty());
}

TEST_F(SettingWarnings, TheirNumberIsLimited) {
  std::string entries;
  for (int i = 0; i < 150; ++i) entries += "{match: a},";
  const auto warnings = of_kafka("consumers: [" + entries + "]");
  ASSERT_EQ(warnings.size(), 101U);
  EXPECT_THAT(warnings.back(), HasSubstr("149 settings have warnings"));
}

TEST_F(SettingWarnings, TheExampleHasNone) {
  const auto inputs = read_inputs(test::source_dir() + "/config/quorumwatch.example.yml", "");
  ASSERT_THAT(inputs.problems, IsEmpty());
  for (const auto& warning : inputs.warnings) ADD_FAILURE() << warning.print();
}

TEST(NamePatterns, CoverOnlyWhatTheyCertainlyMatch) {
  const auto covers = [](const char* wide, const char* narrow) {
    return settings::NamePattern(*Pattern::compile(wide))
        .covers(settings::NamePattern(*Pattern::compile(narrow)));
  };
  using Pair = std::pair<const char*, const char*>;
  for (const auto& [wide, narrow] :
       {Pair(".+", "[a-z]*"), Pair("a-.*", "a-b-.+"), Pair(".*-dlq", "a.*-dlq"), Pair("a.b.*", R"(a\.b-.*)"),
        Pair("a.*|b", "^(b|ab)$"), Pair(R"(a-\d+)", "a-1|a-22"), Pair("[ab]", "[ab]")})
    EXPECT_TRUE(covers(wide, narrow)) << wide << " and " << narrow;
  for (const auto& [wide, narrow] : {Pair("a-.+", "a-.*"), Pair("a-b.*", "a-.*"), Pair(R"(a\.b)", "a.b"),
                                     Pair("a.*", "a|b"), Pair("a.*", "a?b"), Pair("a.*", "(a)|(b)"),
                                     Pair("a..", "a\u00e9"), Pair("a.*", "(?i)ab"), Pair(R"(a\W)", "a.")})
    EXPECT_FALSE(covers(wide, narrow)) << wide << " and " << narrow;
}

TEST(NamePatterns, RecogniseGlobs) {
  EXPECT_EQ(settings::regex_for_glob("nightly*|a-*-b"), "nightly.*|a-.*-b");
  EXPECT_EQ(settings::regex_for_glob(R"(orders\.*)"), R"(orders\..*)");
  for (const auto* regex :
       {"nightly-.*", "nightly(-)*", R"(shard\d*)", R"(a\*)", "[a-z]*", "0*[1-9]", "errors?", ""})
    EXPECT_EQ(settings::regex_for_glob(regex), std::nullopt) << regex;
}

}  // namespace
}  // namespace qw
