#include <gmock/gmock.h>

#include <limits>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// One group on a topic with two partitions, of which the first has the backlog.
class ConsumerLagAfterRestart : public testing::Test {
 protected:
  /// The group stands still for 300 s.
  void wait_and_restart(std::uint64_t arrivals = 0) {
    while (second < 300) {
      end += arrivals;
      exported(second + 5);
    }
    const auto saved = rules::encode_state(engine.save(0));
    engine = rules::RuleEngine();
    engine.restore(rules::decode_state(saved).value(), 0);
  }

  void add_facts(Facts& facts) const {
    facts.traits.listing_deferred = is_deferred;
    if (is_deferred) return;
    if (is_queue) {
      facts.backlogs.push_back({.topic = "t", .group = "g", .waiting = end - committed, .done = committed});
      return;
    }
    auto& log = facts.topics.emplace_back();
    log.topic = "t";
    log.identity = identity;
    log.partitions.resize(2);
    log.partitions[0].end = end;
    log.partitions[1].partition = 1;
    log.partitions[1].end = other_end;
  }

  std::shared_ptr<Round> round_with(double measured) {
    const auto family = [](std::string_view name) { return MetricFamily{name, MetricType::gauge, "", ""}; };
    static const auto kLag = family(metric::kConsumerLagSeconds);
    static const auto kMessages = family(metric::kConsumerLagMessages);
    static const auto kError = family(metric::kConsumerLagErrorSeconds);
    static const auto kPartitionLag = family(metric::kConsumerPartitionLagSeconds);
    static const auto kPartitionMessages = family(metric::kConsumerPartitionLagMessages);
    static const auto kTimestamp = family(metric::kConsumerOldestMessageTimestampSeconds);
    second += 5;
    auto round = std::make_shared<Round>();
    round->target = {.system = "kafka", .name = "t"};
    round->success = true;
    round->number = number++;
    round->at = WallTime(std::chrono::seconds(1'800'000'000));
    round->finished = SteadyTime(std::chrono::seconds(second));
    add_facts(*round->facts);
    Samples samples("kafka", "t");
    const Samples::Label all[] = {{"consumer_group", "g"}, {"topic", "t"}, {"partition", "0"}};
    const auto topic = std::span(all).first(2);
    const auto backlog = static_cast<double>(end - committed);
    samples.add(kLag, measured, topic);
    samples.add(kMessages, backlog, topic);
    samples.add(kError, is_exact ? 1 : std::numeric_limits<double>::infinity(), topic);
    samples.add(kTimestamp, 1'700'000'000, topic);
    if (has_partition_series) {
      samples.add(kPartitionLag, measured, all);
      samples.add(kPartitionMessages, backlog, all);
    }
    round->samples = samples.take();
    return round;
  }

  double exported(double measured) {
    const auto continued = engine.verdict().continue_lag(round_with(measured));
    engine.verdict().on_round(*continued);
    return continued->samples.front().value;
  }

  rules::RuleEngine engine;
  unsigned second = 0;
  std::uint64_t number = 2, committed = 1, end = 3, other_end = 0;
  std::string identity = "first";
  bool is_exact = false, is_deferred = false, is_queue = false, has_partition_series = false;
};

TEST_F(ConsumerLagAfterRestart, KeepsGrowingUntilTheBacklogIsGone) {
  wait_and_restart();
  EXPECT_EQ(exported(5), 300);
  EXPECT_EQ(exported(10), 305);
  is_deferred = true;
  EXPECT_EQ(exported(10), 305);
  is_deferred = false;
  EXPECT_EQ(exported(20), 315);
  committed = end;
  EXPECT_EQ(exported(0), 0);
  EXPECT_TRUE(engine.verdict().lag_bounds().empty());
}

TEST_F(ConsumerLagAfterRestart, SurvivesAReload) {
  while (second < 100) exported(second + 5);
  number = 1;
  EXPECT_EQ(exported(0), 105);
}

TEST_F(ConsumerLagAfterRestart, StaysALowerBoundWhileTheGroupAdvances) {
  wait_and_restart(/*arrivals=*/5);  // The message at offset N arrives in about second N.
  for (committed = 20; committed < 250; committed += 13) {
    const double lag = exported(1);
    EXPECT_LE(lag, second - committed + 3);
    EXPECT_GE(lag, second - committed - 45);
  }
}

TEST_F(ConsumerLagAfterRestart, FollowsAStuckPartitionWhileAnotherOneIsConsumed) {
  has_partition_series = true;
  wait_and_restart();
  other_end = 5000;
  EXPECT_EQ(exported(5), 300);
}

TEST_F(ConsumerLagAfterRestart, YieldsToAnExactMeasurement) {
  wait_and_restart();
  is_exact = true;
  EXPECT_EQ(exported(20), 20);
}

TEST_F(ConsumerLagAfterRestart, DoesNotApplyToARecreatedTopic) {
  wait_and_restart();
  identity = "second";
  EXPECT_EQ(exported(5), 5);
}

TEST_F(ConsumerLagAfterRestart, AppliesToAQueueUntilAMessageLeavesIt) {
  is_queue = true;
  wait_and_restart();
  EXPECT_EQ(exported(5), 300);
  ++committed;
  EXPECT_EQ(exported(10), 10);
}

TEST_F(ConsumerLagAfterRestart, OnlyTheTextOfALowerBoundQuotesTheProducer) {
  const auto text = [this] {
    Verdict verdict;
    verdict.on_round(*round_with(3600));
    return verdict.problems().at(0).text;
  };
  EXPECT_THAT(text(),
              testing::HasSubstr(
                  "According to its producer, the oldest message is from about 2023-11-14 22:13 UTC."));
  is_exact = true;
  EXPECT_THAT(text(), testing::Not(testing::HasSubstr("producer")));
}

}  // namespace
}  // namespace qw::health
