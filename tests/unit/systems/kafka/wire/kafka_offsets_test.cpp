#include "probes/systems/kafka/wire/kafka_offsets.hpp"

#include <gtest/gtest.h>

#include "tests/unit/systems/kafka/wire/kafka_recorded.hpp"

namespace qw::wire::kafka {
namespace {

TEST(KafkaOffsets, FetchesAllCommitsInEveryVersion) {
  for (std::int16_t version = 2; version <= 9; ++version) {
    const auto reply = OffsetFetchReply::read(recorded_body("3.9.2", "OffsetFetch", version), version);
    ASSERT_TRUE(reply) << version;
    const bool many = version >= OffsetFetchRequest::kFirstBatched;
    ASSERT_EQ(reply->groups.size(), many ? 2U : 1U);
    const auto& billing = reply->groups[0];
    EXPECT_EQ(billing.name, many ? "billing" : "");
    EXPECT_EQ(billing.error, ErrorCode::none);
    const auto topics = reply->topics(billing);
    ASSERT_EQ(topics.size(), 2U);
    EXPECT_EQ(topics[0].name, "payments");
    EXPECT_EQ(reply->commits(topics[0])[0].offset, 5);
    EXPECT_EQ(topics[1].name, "orders");
    ASSERT_EQ(reply->commits(topics[1]).size(), 1U);
    EXPECT_EQ(reply->commits(topics[1])[0].partition, 0);
    EXPECT_EQ(reply->commits(topics[1])[0].offset, 30);
    EXPECT_EQ(reply->commits(topics[1])[0].error, ErrorCode::none);
  }
}

TEST(KafkaOffsets, TellsPartitionsWithoutACommit) {
  for (std::int16_t version = 2; version <= 9; ++version) {
    const auto reply = OffsetFetchReply::read(recorded_body("3.9.2", "OffsetFetch:named", version), version);
    ASSERT_TRUE(reply) << version;
    const auto commits = reply->commits(reply->topics(reply->groups[0])[0]);
    ASSERT_EQ(commits.size(), 4U);
    EXPECT_EQ(commits[0].offset, 30);
    EXPECT_EQ(commits[1].offset, -1);
    EXPECT_EQ(commits[3].partition, 7);
    EXPECT_EQ(commits[3].offset, -1);
  }
}

TEST(KafkaOffsets, AsksForOneGroupOfAnOldBroker) {
  OffsetFetchRequest request;
  request.groups = {"g"};
  EXPECT_EQ(to_hex(encode(request, 2, 1, "")),
            "00000011"
            "0009"
            "0002"
            "00000001"
            "0000"
            "0001"
            "67"
            "ffffffff");
  EXPECT_EQ(to_hex(encode(request, 9, 1, "")),
            "00000017"
            "0009"
            "0009"
            "00000001"
            "0000"
            "00"
            "02"
            "0267"
            "00"
            "ffffffff"
            "00"
            "00"
            "00"
            "00");
}

// Made with no encoder of ours: a coordinator that moved away, after a group with a note at its commit.
TEST(KafkaOffsets, KeepsTheErrorOfEachGroup) {
  const std::string body = from_hex(
      "00000000 03"
      "0261 02 0274 02 00000003 0000000000000009 ffffffff 036869 0000 00 00 0000 00"
      "0262 01 0010 00 00");
  const auto reply = OffsetFetchReply::read(body, 8);
  ASSERT_TRUE(reply) << reply.error().message();
  EXPECT_EQ(reply->commits(reply->topics(reply->groups[0])[0])[0].offset, 9);
  EXPECT_EQ(reply->groups[1].name, "b");
  EXPECT_EQ(reply->groups[1].error, ErrorCode::not_coordinator);
  EXPECT_TRUE(reply->topics(reply->groups[1]).empty());
}

TEST(KafkaOffsets, ListsEndsInEveryVersion) {
  for (std::int16_t version = 2; version <= 8; ++version) {
    const auto reply = ListOffsetsReply::read(recorded_body("3.9.2", "ListOffsets", version), version);
    ASSERT_TRUE(reply) << version;
    ASSERT_EQ(reply->topics.size(), 2U);
    EXPECT_EQ(reply->topics[0].name, "orders");
    const auto partitions = reply->partitions(reply->topics[0]);
    ASSERT_EQ(partitions.size(), 3U);
    EXPECT_EQ(partitions[0].index, 0);
    EXPECT_EQ(partitions[0].offset, 30);
    EXPECT_EQ(partitions[0].timestamp, -1);
    EXPECT_EQ(partitions[0].leader_epoch, version < 4 ? -1 : 0);
    EXPECT_EQ(partitions[1].error, ErrorCode::not_leader_or_follower);  // another broker's
    EXPECT_EQ(partitions[1].offset, -1);
  }
}

TEST(KafkaOffsets, ReadsTheTimeOfTheMessageFound) {
  for (std::int16_t version = 2; version <= 8; ++version) {
    const auto reply = ListOffsetsReply::read(recorded_body("3.9.2", "ListOffsets:time", version), version);
    ASSERT_TRUE(reply) << version;
    const auto& found = reply->partitions(reply->topics[0])[0];
    EXPECT_EQ(found.offset, 0);
    EXPECT_EQ(found.timestamp, 0x1a1fea1c7a9);
  }
}

TEST(KafkaOffsets, AsksWithTheLevelAndWithoutAnEpoch) {
  ListOffsetsRequest request;
  request.isolation = Isolation::read_committed;
  request.begin("t");
  request.add(3, ListOffsetsRequest::kEarliest);
  request.add(4, 1000);
  EXPECT_EQ(to_hex(encode(request, 2, 1, "")),
            "00000032"
            "0002"
            "0002"
            "00000001"
            "0000"
            "ffffffff"
            "01"
            "00000001"
            "000174"
            "00000002"
            "00000003"
            "fffffffffffffffe"
            "00000004"
            "00000000000003e8");
  EXPECT_EQ(to_hex(encode(request, 8, 1, "")),
            "00000038"
            "0002"
            "0008"
            "00000001"
            "0000"
            "00"
            "ffffffff"
            "01"
            "02"
            "0274"
            "03"
            "00000003"
            "ffffffff"
            "fffffffffffffffe"
            "00"
            "00000004"
            "ffffffff"
            "00000000000003e8"
            "00"
            "00"
            "00");
}

}  // namespace
}  // namespace qw::wire::kafka
