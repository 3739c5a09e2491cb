#include "tests/unit/systems/kafka/kafka_fixture.hpp"

namespace qw::probes {
namespace {

class KafkaSizes : public KafkaFixture {
 protected:
  static TopicSize size_in(const Facts& facts, std::string_view topic) {
    const auto* const size = find_in(facts.topic_sizes, &TopicSize::topic, topic);
    return size != nullptr ? *size : TopicSize();
  }
};

TEST_F(KafkaSizes, EverySelectedTopicIsCountedWithOrWithoutAGroup) {
  topic("orders", {1});
  auto& unread = topic("unread", {1, 2});
  topic("noise", {2});
  group(broker(1), "shop", "orders", 40);
  broker(2);
  watch("topics: {exclude: [noise]}");
  const auto first = ask();
  EXPECT_EQ(first.topic_sizes.size(), 2U);
  EXPECT_EQ(size_in(first, "orders").produced, 100U);
  EXPECT_EQ(size_in(first, "unread").produced, 200U);
  EXPECT_EQ(size_in(first, "unread").retained, 180U);

  unread.partitions[1].end = 107;
  const auto requests = broker(2).count(wire::kafka::Api::list_offsets);
  EXPECT_EQ(size_in(ask(), "unread").produced, 207U);
  EXPECT_EQ(broker(2).count(wire::kafka::Api::list_offsets), requests + 1);

  unread.partitions[1].leader = -1;
  EXPECT_EQ(size_in(ask(), "unread").produced, std::nullopt);
}

TEST_F(KafkaSizes, TheTopicsOfALargeClusterAreReadInTurns) {
  constexpr std::size_t kTopics = 50;
  for (std::size_t i = 0; i < kTopics; ++i) topic(std::to_string(i), std::vector<std::int32_t>(100, 1));
  watch();
  const auto count_known = [this] {
    return static_cast<std::size_t>(std::ranges::count(ask().topic_sizes, 10'000U, &TopicSize::produced));
  };
  EXPECT_LT(count_known(), kTopics / 2);
  EXPECT_LT(count_known(), kTopics);
  EXPECT_EQ(count_known(), kTopics);
  EXPECT_EQ(count_known(), kTopics);
}

}  // namespace
}  // namespace qw::probes
