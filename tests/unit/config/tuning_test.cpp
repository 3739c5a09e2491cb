#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "config/config.hpp"
#include "config/tuning_fields.hpp"
#include "toy_kinds.hpp"

namespace qw::config {
namespace {

using enum Threshold;

Loaded load_lake(const std::string& keys, const std::string& top = "") {
  return load_text(top + "\ntargets: [{system: lake, name: a, members: [x], " + keys + "}]", "qw.yml",
                   toy::kinds());
}

TargetConfig tuned_lake(const std::string& keys, const std::string& top = "") {
  const auto loaded = load_lake(keys, top);
  for (const auto& problem : loaded.problems) ADD_FAILURE() << problem.print();
  return loaded.config.targets.at(0);
}

TEST(Tuning, IsAbsentUnlessSomethingIsSet) {
  EXPECT_EQ(tuned_lake("").common.tuning, nullptr);
  EXPECT_EQ(tuned_lake("labels: {}, thresholds: {}, consumers: []").common.tuning, nullptr);
}

TEST(Tuning, OnlyAWorkConsumerHasADefaultCriticalLag) {
  const auto critical = [](const std::string& entry, const std::string& top = "") {
    const auto target = tuned_lake("consumers: [{match: a, " + entry + "}]", top);
    return target.common.tuning->thresholds_of("a", "t").effective(consumer_lag_critical);
  };
  EXPECT_TRUE(std::isinf(critical("consumer_window: 1h")));
  EXPECT_EQ(critical("purpose: work"), 900);
  EXPECT_EQ(critical("purpose: work, consumer_window: 1h"), 3600);
  EXPECT_EQ(critical("purpose: work, thresholds: {consumer_lag: 1m}"), 900);
  EXPECT_EQ(critical("purpose: work", "defaults: {thresholds: {consumer_lag: 1h}}"), 7200);
  EXPECT_EQ(critical("purpose: work, consumer_window: 1h, thresholds: {consumer_lag_critical: 2m}"), 120);
  EXPECT_TRUE(
      std::isinf(critical("purpose: work", "defaults: {thresholds: {consumer_lag_critical: never}}")));
}

TEST(Tuning, TheMostSpecificValueAndTheFirstMatchWin) {
  const auto target = tuned_lake(
      "labels: {team: shop}, thresholds: {consumer_lag: 30s, slot_retained_bytes: 1GiB}, consumers: ["
      "{match: 'night.*', topic: audit, thresholds: {consumer_lag: 1h}},"
      "{match: 'night.*', thresholds: {consumer_lag: 6h}}, {match: '.*ly', thresholds: {rebalances: 3}}]",
      "defaults: {thresholds: {consumer_lag: 5m, replication_lag: 1m}}");
  EXPECT_THAT(target.common.labels, testing::ElementsAre(testing::Pair("team", "shop")));
  const auto& tuning = *target.common.tuning;
  EXPECT_EQ(tuning.thresholds[replication_lag], 60);
  EXPECT_EQ(tuning.thresholds[slot_retained_bytes], 1U << 30U);
  EXPECT_EQ(tuning.thresholds_of("payments", "orders")[consumer_lag], 30);
  EXPECT_EQ(tuning.thresholds_of("nightly", "audit")[consumer_lag], 3600);
  EXPECT_EQ(tuning.thresholds_of("nightly", "orders")[consumer_lag], 21600);
  EXPECT_EQ(tuning.thresholds_of("nightly", "orders").effective(rebalances), 10);
  EXPECT_EQ(tuning.thresholds_of("", "nightly")[consumer_lag], 21600) << "a queue without groups";
  EXPECT_EQ(tuning.thresholds_of("payments", "nightly")[consumer_lag], 30) << "`match` is not for topics";
  EXPECT_EQ(tuning.thresholds_of("fortnight", "orders")[consumer_lag], 30) << "patterns are anchored";
}

TEST(Tuning, AHigherWarningRaisesAnInheritedPageToTwiceItsThreshold) {
  const auto target = tuned_lake(
      "thresholds: {consumer_lag_critical: 2m, replication_lag: 1h}, consumers: ["
      "{match: nightly, thresholds: {consumer_lag: 6h}}, {match: mail, thresholds: {consumer_lag: 1m}}]");
  const auto& tuning = *target.common.tuning;
  EXPECT_EQ(tuning.thresholds_of("nightly", "t")[consumer_lag_critical], 12 * 3600);
  EXPECT_EQ(tuning.thresholds_of("mail", "t")[consumer_lag_critical], 120);
  EXPECT_EQ(tuning.thresholds[replication_lag_critical], 2 * 3600);

  const auto strict =
      tuned_lake("thresholds: {replication_lag: 5s}", "defaults: {thresholds: {replication_lag: 1h}}");
  EXPECT_EQ(strict.common.tuning->thresholds.effective(replication_lag_critical), 600);
}

TEST(Tuning, NeverSwitchesOffAPageForEveryLowerLevel) {
  const auto target = tuned_lake(
      "thresholds: {replication_lag: 5s, consumer_lag: 1m, consumer_lag_critical: Never}, consumers: ["
      "{match: a, thresholds: {consumer_lag: 1s}}, {match: b, thresholds: {consumer_lag_critical: 2m}}]",
      "defaults: {thresholds: {replication_lag_critical: never, consumer_lag_critical: 5m}}");
  const auto& tuning = *target.common.tuning;
  EXPECT_TRUE(std::isinf(tuning.thresholds.effective(replication_lag_critical)));
  EXPECT_TRUE(std::isinf(tuning.thresholds_of("a", "t").effective(consumer_lag_critical)));
  EXPECT_EQ(tuning.thresholds_of("b", "t")[consumer_lag_critical], 120);
}

TEST(Tuning, WrongThresholdsGetAFittingHint) {
  for (const auto& [written, hint] :
       {std::pair("consumer_lag: 10000", "got '10000'; lag is a time, not a number of messages"),
        std::pair("consumer_lag: never", "disable QuorumwatchConsumerLagging in rules.overrides"),
        std::pair("no_leader: never", "disable QuorumwatchNoLeader in rules.overrides"),
        std::pair("no_leader: 30", "such as 30s")}) {
    const auto problems = load_lake(std::string("thresholds: {") + written + "}").problems;
    ASSERT_EQ(problems.size(), 1U) << written;
    EXPECT_THAT(problems.front().text, testing::HasSubstr(hint));
  }
}

TEST(Tuning, AChangeKeepsTheTargetRunning) {
  EXPECT_EQ(tuned_lake("labels: {a: b}, thresholds: {no_leader: 1m}, consumers: [{match: x}]",
                       "defaults: {thresholds: {consumer_lag: 5m}}")
                .fingerprint,
            tuned_lake("").fingerprint);
}

}  // namespace
}  // namespace qw::config
