#include "probes/systems/kafka/wire/kafka_fetch.hpp"

#include <gtest/gtest.h>

#include "tests/unit/systems/kafka/wire/kafka_batch.hpp"
#include "tests/unit/systems/kafka/wire/kafka_recorded.hpp"

namespace qw::wire::kafka {
namespace {

using Offset = std::optional<std::int64_t>;

/// Logs begin at 10. Producer 7 writes in transactions.
struct Row {
  const char* what;
  std::vector<TestBatch> log;
  std::vector<FetchReply::Aborted> aborted;
  std::int64_t from;
  Offset offset;
  std::int64_t until;
};

TEST(KafkaFetch, FindsTheFirstMessageThatIsToBeRead) {
  const TestBatch written{.first = 10, .last = 14, .producer = 7, .attributes = kInTransaction};
  const TestBatch mark{.first = 15, .last = 15, .producer = 7, .attributes = kMark};
  const std::vector<Row> rows{
      {"nothing came", {}, {}, 10, {}, 10},
      {"a message", {{.first = 10, .last = 14}}, {}, 10, 10, 15},
      {"in the middle of a batch", {{.first = 10, .last = 14}}, {}, 13, 13, 15},
      {"a mark", {mark}, {}, 15, {}, 16},
      {"committed", {written, mark}, {}, 10, 10, 15},
      {"aborted", {written, mark}, {{7, 10}}, 10, {}, 16},
      {"aborted, from its middle", {written, mark}, {{7, 10}}, 12, {}, 16},
      {"aborted by another producer", {written, mark}, {{8, 10}}, 10, 10, 15},
      {"aborted, then committed",
       {written, mark, {.first = 16, .last = 16, .producer = 7, .attributes = kInTransaction}},
       {{7, 10}},
       10,
       16,
       17},
      {"committed, then aborted",
       {mark, {.first = 16, .last = 16, .producer = 7, .attributes = kInTransaction}},
       {{7, 16}},
       15,
       {},
       17},
      {"outside of a transaction amid one that is aborted",
       {written, {.first = 15, .last = 15, .producer = 9}},
       {{7, 10}},
       10,
       15,
       16},
      {"compaction took all", {{.first = 10, .last = 14, .messages = 0}}, {}, 10, {}, 15},
      {"compaction took some", {{.first = 10, .last = 14, .messages = 2}}, {}, 10, 10, 15},
      {"compaction took some, perhaps those that wait",
       {{.first = 10, .last = 14, .messages = 2}},
       {},
       12,
       {},
       12},
  };
  for (const auto& row : rows) {
    FetchReply reply;
    reply.aborted = row.aborted;
    std::string records;
    for (const auto& batch : row.log) records += print(batch);
    reply.records = records;
    const auto found = find_first_message(reply, row.from);
    EXPECT_EQ(found.offset, row.offset) << row.what;
    EXPECT_EQ(found.until, row.until) << row.what;
  }
}

TEST(KafkaFetch, ABatchThatIsCutOffCountsOnceItsHeadIsThere) {
  const std::string whole = print(TestBatch{.first = 10, .last = 14});
  for (std::size_t length = 0; length < whole.size(); ++length) {
    const std::string cut = whole.substr(0, length);
    FetchReply reply;
    reply.records = cut;
    EXPECT_EQ(find_first_message(reply, 10).offset.has_value(), length >= 61) << length;
  }
}

TEST(KafkaFetch, MessagesFromBeforeTransactionsAreMessages) {
  Writer out(false);
  out.int64(12);
  out.int32(14);
  out.int32(0);
  out.int8(1);
  const std::string records = std::move(out).take() + std::string(9, 'x');
  FetchReply reply;
  reply.records = records;
  EXPECT_EQ(find_first_message(reply, 12).offset, 12);
  EXPECT_EQ(find_first_message(reply, 13).offset, std::nullopt);
}

TEST(KafkaFetch, InvalidBytesEndTheSearch) {
  for (const TestBatch& batch : {TestBatch{.first = -5, .last = 20}, TestBatch{.first = 10, .last = 9},
                                 TestBatch{.first = 10, .last = 14, .format = 3},
                                 TestBatch{.first = INT64_MAX - 1, .last = INT64_MAX}}) {
    FetchReply reply;
    const std::string records = print(batch);
    reply.records = records;
    const auto found = find_first_message(reply, 10);
    EXPECT_FALSE(found.offset);
    EXPECT_EQ(found.until, 10);
  }
}

TEST(KafkaFetch, FindsItInWhatARealBrokerSends) {
  // 0 and 1 were committed, 2 is their mark; 3 and 4 were aborted, 5 is their mark.
  struct Read {
    const char* recording;
    std::int64_t from;
    Offset offset;
    std::int64_t until;
  };
  for (const Read& row :
       {Read{"Fetch:messages0", 0, 0, 2}, Read{"Fetch:messages0", 1, 1, 2}, Read{"Fetch:messages2", 2, {}, 6},
        Read{"Fetch:messages3", 3, {}, 6}, Read{"Fetch:messages6", 6, {}, 6}}) {
    for (const std::int16_t version : {std::int16_t{11}, std::int16_t{12}}) {
      const auto reply = FetchReply::read(recorded_body("4.3.1", row.recording, version), version);
      ASSERT_TRUE(reply) << reply.error().message();
      EXPECT_EQ(reply->error, ErrorCode::none);
      const auto found = find_first_message(*reply, row.from);
      EXPECT_EQ(found.offset, row.offset) << row.from;
      EXPECT_EQ(found.until, row.until) << row.from;
    }
  }
}

}  // namespace
}  // namespace qw::wire::kafka
