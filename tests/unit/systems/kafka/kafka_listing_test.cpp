#include "tests/unit/systems/kafka/kafka_fixture.hpp"

namespace qw::probes {
namespace {

using LargeKafka = KafkaFixture;

TEST_F(LargeKafka, ASlowListingSpansRoundsAndBlamesNoBroker) {
  constexpr std::size_t kGroups = 2000;
  topic("orders", {1});
  for (std::size_t i = 0; i < kGroups; ++i) group(broker(1), std::to_string(i), "orders", 40);
  broker(1).slow[wire::kafka::Api::list_offsets] = std::chrono::seconds(1);
  watch();

  Facts facts;
  for (int round = 0; round < 100 && facts.groups.empty(); ++round) {
    run(async::sleep_until(clock_.steady() + std::chrono::milliseconds(300)));
    facts = ask(std::chrono::seconds(2));
    ASSERT_TRUE(facts.unanswered.empty()) << facts.unanswered[0].error.message();
    ASSERT_EQ(facts.responded.size(), 1U);
    ASSERT_EQ(facts.traits.listing_deferred, facts.groups.empty());
  }
  ASSERT_EQ(facts.groups.size(), kGroups);
  EXPECT_EQ(committed_in(facts, "7"), 40U);
  EXPECT_EQ(log_in(facts, "orders", 0)->end, 100U);
  EXPECT_EQ(facts.topic_sizes.at(0).produced, 100U);
  EXPECT_EQ(broker(1).count(wire::kafka::Api::list_groups), 2U);
  EXPECT_TRUE(ask().traits.listing_deferred);
}

}  // namespace
}  // namespace qw::probes
