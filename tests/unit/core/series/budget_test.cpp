#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "daemon/core/series/store.hpp"

namespace qw::store {
namespace {

constexpr MetricFamily kBulkGauge{"kafka_consumergroup_lag", MetricType::gauge, "Bulk.", "member"};
constexpr MetricFamily kRareGauge{"quorumwatch_leaders", MetricType::gauge, "Rare.", "member"};
constexpr MetricFamily kAlertGauge{"quorumwatch_consumer_status", MetricType::gauge, "Read.", "member"};
constexpr MetricFamily kProblemGauge{"quorumwatch_problem", MetricType::gauge, "Verdict.", "member"};
constexpr MetricFamily kBuckets{"quorumwatch_rtt_distribution", MetricType::histogram, "Buckets.", "member"};

using Sizes = std::vector<std::pair<const MetricFamily*, int>>;

/// A store for 100 series. The parameter is its retention in seconds, so 0 keeps no history.
class FullStore : public testing::TestWithParam<int> {
 protected:
  FullStore() { store.reserve({std::string(kAlertGauge.name)}); }

  static Store::Options options() {
    Store::Options out;
    out.retention = std::chrono::seconds(GetParam());
    out.max_series = 100;
    return out;
  }

  RoundPtr make_round(const std::string& target, const Sizes& sizes) {
    Samples samples("kafka", target);
    for (const auto& [family, count] : sizes) {
      for (int i = 0; i < count; ++i) samples.add(*family, 1, {{"member", std::to_string(i)}});
    }
    auto round = std::make_shared<Round>();
    round->target = {.system = "kafka", .name = target};
    round->started = round->finished = now += std::chrono::seconds(1);
    round->samples = samples.take();
    return round;
  }
  void publish(const std::string& target, const Sizes& sizes) { store.publish(make_round(target, sizes)); }

  /// The series that both a rule and a scrape would find.
  std::size_t current(const std::string& target, const MetricFamily& family) const {
    const std::vector<Matcher> matchers{{.label = "__name__", .value = std::string(family.name)},
                                        {.label = "target", .value = target}};
    const auto selected =
        std::ranges::count_if(store.select(matchers, SteadyTime(), now),
                              [](const auto& one) { return !is_stale_marker(one.points.back().value); });
    EXPECT_EQ(selected, std::ranges::count(store.last_round({"kafka", target})->samples, &family,
                                           [](const Sample& sample) { return sample.series->family; }));
    return static_cast<std::size_t>(selected);
  }

  Store store{options()};
  SteadyTime now;
};
INSTANTIATE_TEST_SUITE_P(Retention, FullStore, testing::Values(0, 100));

TEST_P(FullStore, TheLargestTargetLosesTheExcess) {
  publish("large", {{&kBulkGauge, 150}});
  EXPECT_EQ(current("large", kBulkGauge), 100U);
  EXPECT_EQ(store.series_dropped(), 50U);
  publish("small", {{&kBulkGauge, 20}});
  EXPECT_EQ(current("small", kBulkGauge), 20U);
  EXPECT_EQ(store.series_dropped(), 50U);
  publish("large", {{&kBulkGauge, 150}});
  EXPECT_EQ(current("large", kBulkGauge), 80U);
  EXPECT_EQ(store.series_dropped(), 120U);
}

TEST_P(FullStore, TheLargestMetricOfATargetLosesTheExcess) {
  publish("large", {{&kBulkGauge, 150}, {&kRareGauge, 3}});
  EXPECT_EQ(current("large", kRareGauge), 3U);
  EXPECT_EQ(current("large", kBulkGauge), 97U);
}

TEST_P(FullStore, ReservedMetricsComeBeforeAllOthers) {
  publish("small", {{&kBulkGauge, 30}});
  publish("large", {{&kBulkGauge, 40}, {&kAlertGauge, 90}});
  publish("small", {{&kBulkGauge, 30}});
  EXPECT_EQ(current("large", kAlertGauge), 90U);
  EXPECT_EQ(current("large", kBulkGauge), 5U);
  EXPECT_EQ(current("small", kBulkGauge), 5U);
}

TEST_P(FullStore, TheVerdictComesBeforeTheReservedMetrics) {
  for (int i = 0; i < 120; ++i) publish(std::to_string(i), {{&kAlertGauge, 1}});
  publish("verdict", {{&kProblemGauge, 30}});
  EXPECT_EQ(current("verdict", kProblemGauge), 30U);
}

TEST_P(FullStore, ASmallTargetKeepsItsReservedMetrics) {
  publish("large", {{&kAlertGauge, 500}});
  publish("small", {{&kAlertGauge, 10}});
  publish("large", {{&kAlertGauge, 500}});
  EXPECT_EQ(current("small", kAlertGauge), 10U);
  EXPECT_EQ(current("large", kAlertGauge), 90U);
}

TEST_P(FullStore, AHistogramIsKeptWholeOrNotAtAll) {
  publish("large", {{&kBuckets, 120}, {&kRareGauge, 3}});
  EXPECT_EQ(current("large", kBuckets), 0U);
  EXPECT_EQ(current("large", kRareGauge), 3U);
}

TEST_P(FullStore, TheRoomOfARemovedTargetIsUsedAgain) {
  publish("gone", {{&kBulkGauge, 90}});
  publish("stays", {{&kBulkGauge, 90}});
  EXPECT_EQ(current("stays", kBulkGauge), 50U);
  store.forget({"kafka", "gone"});
  publish("stays", {{&kBulkGauge, 90}});
  EXPECT_EQ(current("stays", kBulkGauge), 90U);
}

TEST_P(FullStore, AStagedRoundIsCutAndCountedOnce) {
  const auto round = make_round("large", {{&kBulkGauge, 150}});
  while (!store.stage(round, 7)) continue;
  store.publish(round);
  EXPECT_EQ(current("large", kBulkGauge), 100U);
  EXPECT_EQ(store.series(), 100U);
  EXPECT_EQ(store.series_dropped(), 50U);
}

TEST_P(FullStore, EndedSeriesDoNotKeepOutNewOnes) {
  publish("churning", {{&kBulkGauge, 100}});
  publish("churning", {{&kRareGauge, 100}});
  EXPECT_EQ(current("churning", kRareGauge), 100U);
  EXPECT_EQ(store.series_dropped(), 0U);
}

}  // namespace
}  // namespace qw::store
