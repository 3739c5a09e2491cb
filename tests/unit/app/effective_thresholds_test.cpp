#include "daemon/core/model/effective_thresholds.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/targets/target_plan.hpp"
#include "tests/unit/web/metrics/exposition.hpp"

namespace qw {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// A round of a Kafka target whose groups `fraud`, `nightly` and `shop` read the topic `orders`.
Round tuned_kafka_round(const std::string& keys) {
  static constexpr MetricFamily kStatus{"quorumwatch_consumer_status", MetricType::gauge, "x",
                                        "consumer_group topic status"};
  const auto loaded = config::load_text(
      "defaults: {thresholds: {replication_lag: 1m}}\ntargets: [{system: kafka, name: a, bootstrap: [k], " +
          keys + "}]",
      "q.yml", config_kinds());
  exporting::RoundBuilder samples("kafka", "a");
  for (const auto* group : {"fraud", "nightly", "shop"})
    samples.add(kStatus, 1, {{"consumer_group", group}, {"topic", "orders"}, {"status", "ok"}});
  auto round = *samples.build();
  round.success = true;
  round.tuning = loaded.config.targets.at(0).common.tuning;
  return round;
}

TEST(EffectiveThresholds, ListEachValueWithItsOriginAndItsGroups) {
  const auto thresholds = thresholds_in(tuned_kafka_round(
      "thresholds: {consumer_lag_critical: 15m}, consumers: [{match: fraud, topic: orders, thresholds: "
      "{consumer_lag: 20s}},"
      "{match: nightly, thresholds: {consumer_lag: 6h}}, {match: fraud, thresholds: {rebalances: 3}}]"));
  std::vector<std::string> rows;
  rows.reserve(thresholds.rows.size());
  for (const auto& row : thresholds.rows)
    rows.push_back(
        fmt::format("{} {} ({}) {}", row.key, row.value, row.origin, fmt::join(row.consumers, ", ")));
  EXPECT_THAT(
      rows, ElementsAre(
                "replication_lag 1m (set in defaults) ", "replication_lag_critical 10m (built-in default) ",
                "consumer_lag 20s (set in consumers[0]) fraud on orders",
                "consumer_lag 10m (built-in default) shop on orders",
                "consumer_lag 6h (set in consumers[1]) nightly on orders",
                "consumer_lag_critical 15m (set for the target) fraud on orders, shop on orders",
                "consumer_lag_critical 12h (twice the consumer_lag set in consumers[1]) "
                "nightly on orders",
                "retention_margin 1h (built-in default) fraud on orders, nightly on orders, shop on orders",
                "rebalances 3 (set in consumers[2]) fraud", "rebalances 10 (built-in default) nightly, shop",
                "no_leader automatic (derived from the system's failover time) "));
  EXPECT_THAT(thresholds.unused_entries, testing::IsEmpty());
}

TEST(EffectiveThresholds, NameEntriesWithoutEffectUnlessTheProbeFailed) {
  auto round =
      tuned_kafka_round("consumers: [{match: '[fs].*'}, {match: 'sho+p'}, {match: nightly, topic: audit}]");
  EXPECT_THAT(
      thresholds_in(round).unused_entries,
      ElementsAre("consumers[1] (match 'sho+p') has no effect: it matches shop on orders, but consumers[0] "
                  "comes first",
                  HasSubstr("consumers[2] (match 'nightly', topic 'audit') has no effect: it matches no")));
  round.success = false;
  EXPECT_THAT(thresholds_in(round).unused_entries, testing::IsEmpty());
}

}  // namespace
}  // namespace qw
