#include "probes/systems/kafka/kafka_reads.hpp"

#include <limits>
#include <map>

#include "probes/systems/kafka/wire/kafka_fetch.hpp"

namespace qw::probes {

namespace kafka = wire::kafka;

namespace {

/// The limit of a response. Its first batch may exceed it.
constexpr std::int32_t kMaxBytes = 64 << 10;
/// Per leader and poll. The rest wait for the next poll.
constexpr std::size_t kMaxQuestions = 64;

}  // namespace

Task<void> KafkaReads::query(const std::vector<ReadQuestion>& questions, Facts& into, SteadyTime deadline) {
  std::map<std::int32_t, std::vector<const ReadQuestion*>> shares;
  for (const auto& question : questions) {
    const auto* const partition = cluster_.find(question.topic, question.partition);
    const bool possible = partition && partition->leader >= 0 &&
                          question.from <= std::uint64_t{std::numeric_limits<std::int64_t>::max()} &&
                          !rights_.is_refused(KafkaRights::Right::read_topic, question.topic);
    if (!possible) continue;
    auto& share = shares[partition->leader];
    if (share.size() < kMaxQuestions) share.push_back(&question);
  }
  std::vector<Task<bool>> tasks;
  for (auto& [leader, share] : shares) {
    auto* const broker = brokers_.find(leader);
    if (broker && broker->well)
      tasks.push_back(query_leader(brokers_.aside(*broker), std::move(share), into, deadline));
  }
  co_await async::all(std::move(tasks));
}

Task<bool> KafkaReads::query_leader(KafkaConnection& connection, std::vector<const ReadQuestion*> questions,
                                    Facts& into, SteadyTime deadline) {
  const auto opened = co_await connection.open(deadline);
  if (!opened || !connection.version_of<kafka::FetchRequest>()) co_return false;
  std::vector<KafkaRequest> requests;
  for (const auto* question : questions) {
    requests.push_back(
        connection.prepare(kafka::FetchRequest{.topic = question->topic,
                                               .partition = question->partition,
                                               .from = static_cast<std::int64_t>(question->from),
                                               .most_bytes = kMaxBytes}));
  }
  const KafkaTake take = [this, &questions, &into](std::size_t i, const KafkaReply& reply) -> Result<void> {
    const auto read = kafka::FetchReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    const auto& question = *questions[i];
    if (read->error == kafka::ErrorCode::topic_authorization_failed)
      rights_.refused(KafkaRights::Right::read_topic, question.topic);
    if (read->error != kafka::ErrorCode::none) return {};
    rights_.granted(KafkaRights::Right::read_topic, question.topic);
    const auto found = kafka::find_first_message(*read, static_cast<std::int64_t>(question.from));
    into.first_readable.push_back({.question = question,
                                   .asked = reply.asked,
                                   .offset = found.offset,
                                   .until = static_cast<std::uint64_t>(found.until)});
    return {};
  };
  const auto done = co_await connection.exchange(std::move(requests), take, deadline);
  co_return done.has_value();
}

}  // namespace qw::probes
