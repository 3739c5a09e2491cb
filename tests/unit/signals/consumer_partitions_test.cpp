#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consumer_story.hpp"
#include "daemon/core/model/affected_partitions.hpp"

namespace qw::signals {
namespace {

/// Two instances own three partitions each.
class TwoInstances : public testing::Test {
 protected:
  TwoInstances() {
    auto& group = story_.group("g");
    group.members = 2;
    group.assigned["t"] = {0, 1, 2, 3, 4, 5};
    group.owners["t"] = {{.client_id = "a", .host = "10.0.0.1", .partitions = {0, 1, 2}},
                         {.client_id = "b", .host = "10.0.0.2", .partitions = {3, 4, 5}}};
    poll(6, 6);
  }
  /// Every partition receives messages, and the first `consumed` partitions are read to their end.
  void poll(int count, std::int32_t consumed) {
    for (int i = 0; i < count; ++i) {
      story_.pass(5000);
      for (std::int32_t partition = 0; partition < 6; ++partition) {
        story_.write("t", partition, 10);
        if (partition < consumed) story_.group("g").commit("t", partition, story_.log("t", partition).end);
      }
      story_.look();
    }
  }
  AffectedPartitions affected() const {
    return affected_partitions(story_.round(), consumers_of(story_.samples()).at(0));
  }
  std::ptrdiff_t count_series(std::string_view family) const {
    return std::ranges::count_if(story_.values(),
                                 [family](const auto& entry) { return entry.first.starts_with(family); });
  }

  ConsumerStory story_;
};

TEST_F(TwoInstances, AllStalledPartitionsAreNamedAlthoughFewHaveSeries) {
  story_.detail.worst_partitions = 1;
  poll(40, 0);
  ASSERT_EQ(count_series("consumer_partition_status"), 1);
  EXPECT_EQ(name_partitions(affected()), "all 6 partitions");
  EXPECT_EQ(describe_owners(affected().owners),
            "partitions 0, 1, 2 owned by a on 10.0.0.1; partitions 3, 4, 5 owned by b on 10.0.0.2");
  EXPECT_EQ(count_series("consumer_partition_owner_info"), 1);
}

TEST_F(TwoInstances, TheOwnerOfALaggingPartitionFollowsTheAssignment) {
  constexpr auto kSeries =
      "consumer_partition_owner_info{{client_host=10.0.0.2,client_id={},consumer_group=g,partition=5,topic=t}"
      "}";
  EXPECT_EQ(count_series("consumer_partition_owner_info"), 0);
  EXPECT_THAT(story_.round().partitions, testing::IsEmpty());
  poll(10, 5);
  EXPECT_EQ(name_partitions(affected()), "1 of 6 partitions (5)");
  EXPECT_EQ(story_.value(fmt::format(fmt::runtime(kSeries), "b")), 1);

  story_.group("g").owners["t"][1].client_id = "c";
  poll(1, 5);
  EXPECT_EQ(story_.value(fmt::format(fmt::runtime(kSeries), "c")), 1);
  EXPECT_EQ(count_series("consumer_partition_owner_info"), 1);

  story_.group("g").leave();
  poll(3, 5);
  EXPECT_EQ(count_series("consumer_partition_owner_info"), 0);
  EXPECT_THAT(affected().owners, testing::IsEmpty());
}

TEST_F(TwoInstances, ARoundWithoutAListingKeepsOwnersAndCounters) {
  poll(10, 3);
  story_.defers_listing = true;
  poll(1, 3);
  EXPECT_EQ(describe_owners(affected().owners), "partitions 3, 4, 5 owned by b on 10.0.0.2");
  EXPECT_EQ(count_series("consumer_partition_owner_info"), 3);
  EXPECT_EQ(story_.value("topic_messages_total{topic=t}"), 960);
}

}  // namespace
}  // namespace qw::signals
