// The memory that the connections of the Kafka probe keep between requests.
#include "probes/systems/kafka/kafka_brokers.hpp"
#include "tests/support/cpp/heap.hpp"
#include "tests/unit/systems/kafka/kafka_fixture.hpp"
#include "tests/unit/systems/kafka/wire/kafka_batch.hpp"

namespace qw::probes {
namespace {

class KafkaMemory : public KafkaFixture {
 protected:
  /// Requests the metadata several times at once, and returns the size of each reply.
  std::vector<std::size_t> read_metadata(KafkaConnection& connection, int times) {
    const auto deadline = clock_.steady() + std::chrono::seconds(5);
    EXPECT_TRUE(run(connection.open(deadline)));
    std::vector<KafkaRequest> requests;
    while (std::ssize(requests) < times)
      requests.push_back(connection.prepare(wire::kafka::MetadataRequest()));
    std::vector<std::size_t> sizes;
    const KafkaTake take = [&sizes](std::size_t, const KafkaReply& reply) -> Result<void> {
      EXPECT_TRUE(wire::kafka::MetadataReply::read(reply.body, reply.version));
      sizes.push_back(reply.body.size());
      return {};
    };
    EXPECT_TRUE(run(connection.exchange(std::move(requests), take, deadline)));
    return sizes;
  }

  std::unique_ptr<KafkaConnection> connect() {
    const KafkaAccess access{net_, clock_, nullptr, std::make_shared<const KafkaLogin>()};
    return std::make_unique<KafkaConnection>(access.connect({"127.0.0.1", broker(1).port()}));
  }

  template <class T>
  static std::size_t freed_by_destroying(std::unique_ptr<T> owner) {
    const auto before = qw::test::allocated_bytes();
    owner.reset();
    return before - std::min(before, qw::test::allocated_bytes());
  }
};

TEST_F(KafkaMemory, AConnectionWithSmallRepliesStaysSmall) {
  topic("orders", {1, 1, 1});
  auto connection = connect();
  for (int round = 0; round < 200; ++round) ASSERT_EQ(read_metadata(*connection, 3).size(), 3U);
  EXPECT_LT(freed_by_destroying(std::move(connection)), 12U << 10U);
}

TEST_F(KafkaMemory, AClosedConnectionKeepsNoBuffer) {
  topic("orders", std::vector<std::int32_t>(4000, 1));
  auto connection = connect();
  ASSERT_GT(read_metadata(*connection, 1).at(0), 100'000U);
  connection->close();
  EXPECT_LT(freed_by_destroying(std::move(connection)), 4U << 10U);
}

TEST_F(KafkaMemory, AFetchLeavesNoBufferAfterTheNextRound) {
  auto& records = topic("orders", {1}).partitions[0].records;
  for (std::int64_t offset = 10; offset < 3000; ++offset)
    records += wire::kafka::print({.first = offset, .last = offset});
  ASSERT_GT(records.size(), 200'000U);
  watch();
  ask();
  Question fetch;
  fetch.reads.push_back({.topic = "orders", .partition = 0, .from = 10});
  for (int time = 0; time < 2; ++time) {
    ASSERT_EQ(ask(std::chrono::seconds(5), fetch).first_readable.at(0).offset, 10U);
    ask();
  }
  EXPECT_LT(freed_by_destroying(std::move(probe_)), 100'000U);
}

TEST_F(KafkaMemory, ReadsPipelinedRepliesOfAnySize) {
  for (const int partitions : {1, 75, 155, 160, 700, 2500, 2550, 6000, 45'000}) {
    cluster_.topics.clear();
    topic("orders", std::vector<std::int32_t>(static_cast<std::size_t>(partitions), 1));
    const auto sizes = read_metadata(*connect(), 3);
    ASSERT_EQ(sizes.size(), 3U) << partitions;
    EXPECT_EQ(sizes.front(), sizes.back()) << partitions;
  }
}

}  // namespace
}  // namespace qw::probes
