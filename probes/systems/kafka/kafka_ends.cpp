#include "probes/systems/kafka/kafka_ends.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>

#include "probes/systems/kafka/wire/kafka_configs.hpp"

namespace qw::probes {

namespace kafka = wire::kafka;

namespace {

// One reply is decoded within a millisecond.
constexpr std::size_t kPartitionsAtOnce = 2000;
/// A start moves only when old messages are deleted. Of partitions where nobody is behind it is asked so
/// rarely.
constexpr std::uint64_t kStartRounds = 10;
constexpr std::string_view kWhat = "fetching log end offsets";

enum What : int { kEnd, kStableEnd, kStart, kCountedEnd, kConfigs };

bool has_moved(kafka::ErrorCode code) {
  return code == kafka::ErrorCode::not_leader_or_follower || code == kafka::ErrorCode::fenced_leader_epoch ||
         code == kafka::ErrorCode::unknown_leader_epoch ||
         code == kafka::ErrorCode::unknown_topic_or_partition;
}

std::optional<std::uint64_t> offset_of(const kafka::ListOffsetsReply::Partition& said) {
  if (said.error != kafka::ErrorCode::none || said.offset < 0) return std::nullopt;
  return static_cast<std::uint64_t>(said.offset);
}

/// Kafka counts whole milliseconds, and below 0 its special questions begin.
std::int64_t milliseconds(WallTime at) {
  const auto whole = std::chrono::ceil<std::chrono::milliseconds>(at.time_since_epoch()).count();
  return std::max<std::int64_t>(whole, 0);
}

using ByPlace = std::map<std::pair<std::string_view, std::int32_t>, const OffsetQuestion*>;

/// A request may name a partition once, so a second question about it goes into a second request.
std::vector<ByPlace> layers_of(const std::vector<const OffsetQuestion*>& questions) {
  std::vector<ByPlace> layers;
  std::map<std::pair<std::string_view, std::int32_t>, std::size_t> count;
  for (const auto* question : questions) {
    const std::pair<std::string_view, std::int32_t> place(question->topic, question->partition);
    std::size_t layer = count[place]++;
    while (layer < layers.size() && layers[layer].size() >= kPartitionsAtOnce) ++layer;
    count[place] = layer + 1;
    if (layer >= layers.size()) layers.resize(layer + 1);
    layers[layer].emplace(place, question);
  }
  return layers;
}

KafkaRequest request_at(KafkaConnection& connection, const ByPlace& questions) {
  kafka::ListOffsetsRequest request;
  std::string_view topic;
  for (const auto& [place, question] : questions) {
    if (request.topics.empty() || place.first != topic) request.begin(place.first);
    topic = place.first;
    request.add(place.second, milliseconds(question->at));
  }
  return connection.prepare(request);
}

OffsetAt answer_to(const OffsetQuestion& question, const kafka::ListOffsetsReply::Partition& said,
                   const KafkaReply& reply) {
  OffsetAt answer{.question = question,
                  .asked = reply.asked,
                  .asked_wall = reply.sent_wall,
                  .offset = offset_of(said),
                  .timestamp = std::nullopt};
  if (answer.offset && said.timestamp >= 0)
    answer.timestamp = WallTime(std::chrono::milliseconds(
        std::min<std::int64_t>(said.timestamp, std::numeric_limits<std::int64_t>::max() / 1'000'000)));
  return answer;
}

}  // namespace

KafkaEnds::ByLeader KafkaEnds::by_leader(bool only_moved, std::size_t first_topic) const {
  ByLeader shares;
  for (auto* topic : std::span(cluster_.wanted()).subspan(first_topic)) {
    for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
      const auto& partition = topic->partitions[i];
      if (partition.leader < 0 || (only_moved && !partition.moved)) continue;
      shares[partition.leader].push_back({topic, static_cast<std::int32_t>(i)});
    }
  }
  return shares;
}

Task<std::size_t> KafkaEnds::ask(std::vector<KafkaTopic*> counted, KafkaBroker* configs,
                                 SteadyTime deadline) {
  ByLeader shares = by_leader(false);
  for (auto* topic : counted) {
    for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
      const auto leader = topic->partitions[i].leader;
      if (leader >= 0)
        shares[leader].push_back(
            {.topic = topic, .partition = static_cast<std::int32_t>(i), .is_only_counted = true});
    }
  }
  asked_topics_ = cluster_.wanted().size();
  co_return co_await ask(shares, configs, deadline);
}

Task<std::size_t> KafkaEnds::ask_added(SteadyTime deadline) {
  const ByLeader shares = by_leader(false, std::min(asked_topics_, cluster_.wanted().size()));
  co_return co_await ask(shares, nullptr, deadline);
}

Task<std::size_t> KafkaEnds::ask_moved(SteadyTime deadline) {
  const ByLeader shares = by_leader(true);
  for (const auto& [leader, partitions] : shares) {
    for (const auto& placed : partitions)
      placed.topic->partitions[static_cast<std::size_t>(placed.partition)].moved = false;
  }
  co_return co_await ask(shares, nullptr, deadline);
}

Task<std::size_t> KafkaEnds::ask(const ByLeader& shares, KafkaBroker* configs, SteadyTime deadline) {
  static const std::vector<Placed> kNothing;
  std::vector<Task<bool>> tasks;
  bool configs_asked = configs == nullptr;
  for (const auto& [leader, partitions] : shares) {
    auto* const broker = brokers_.find(leader);
    if (!broker || !broker->is_usable()) continue;
    const bool configs_too = broker == configs;
    configs_asked = configs_asked || configs_too;
    tasks.push_back(ask_share(*broker, partitions, configs_too, deadline));
  }
  const bool alone = !configs_asked && configs->is_usable();
  if (alone) tasks.push_back(ask_share(*configs, kNothing, true, deadline));
  co_await async::all(std::move(tasks));
  std::size_t moved = 0;
  for (const auto* topic : cluster_.wanted()) {
    moved += static_cast<std::size_t>(std::ranges::count(topic->partitions, true, &KafkaPartition::moved));
  }
  co_return moved;
}

/// The stable end before the end, so that it is never beyond it.
Task<bool> KafkaEnds::ask_share(KafkaBroker& broker, const std::vector<Placed>& partitions, bool configs,
                                SteadyTime deadline) {
  std::vector<KafkaRequest> requests;
  std::vector<int> whats;
  const auto add = [&](std::span<const Placed> some, What what) {
    kafka::ListOffsetsRequest request;
    if (what == kStableEnd) request.isolation = kafka::Isolation::read_committed;
    const KafkaTopic* topic = nullptr;
    for (const auto& placed : some) {
      if (what == kStart ? !wants_start(placed) : placed.is_only_counted != (what == kCountedEnd)) continue;
      if (placed.topic != topic) request.begin(placed.topic->name);
      topic = placed.topic;
      request.add(placed.partition,
                  what == kStart ? kafka::ListOffsetsRequest::kEarliest : kafka::ListOffsetsRequest::kLatest);
    }
    if (topic == nullptr) return;
    requests.push_back(broker.connection.prepare(request));
    whats.push_back(what);
  };
  const auto executor = co_await asio::this_coro::executor;
  for (std::size_t i = 0; i < partitions.size(); i += kPartitionsAtOnce) {
    if (i > 0) co_await asio::post(executor, asio::use_awaitable);
    const auto some = std::span(partitions).subspan(i, std::min(kPartitionsAtOnce, partitions.size() - i));
    for (const What what : {kStableEnd, kEnd, kStart, kCountedEnd}) add(some, what);
  }
  if (configs && broker.connection.version(kafka::Api::describe_configs)) {
    const kafka::DescribeConfigsRequest request{cluster_.due_configs()};
    if (!request.topics.empty()) {
      requests.push_back(broker.connection.prepare(request));
      whats.push_back(kConfigs);
    }
  }
  const KafkaTake take = [this, &whats](std::size_t i, const KafkaReply& reply) -> Result<void> {
    return this->take(whats[i], reply);
  };
  co_return co_await brokers_.converse(broker, kWhat, std::move(requests), take, deadline);
}

/// Where somebody is behind since the last round, deletion may overtake him.
bool KafkaEnds::wants_start(const Placed& placed) const {
  const auto number = static_cast<std::size_t>(placed.partition);
  const auto& partition = placed.topic->partitions[number];
  if (placed.is_only_counted) return !partition.start || placed.topic->counts % kStartRounds == 0;
  if (!partition.start || (cluster_.listing() + number) % kStartRounds == 0) return true;
  if (partition.committed_round != cluster_.round()) return false;
  return partition.last_end && partition.least_committed < *partition.last_end;
}

Result<void> KafkaEnds::take(int what, const KafkaReply& reply) {
  if (what == kConfigs) return take_configs(reply);
  const auto read = kafka::ListOffsetsReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  for (const auto& said : read->topics) {
    auto* const topic = cluster_.find(said.name);
    if (!topic) continue;
    for (const auto& one : read->partitions(said)) {
      if (one.index < 0 || static_cast<std::size_t>(one.index) >= topic->partitions.size()) continue;
      auto& partition = topic->partitions[static_cast<std::size_t>(one.index)];
      if (has_moved(one.error)) partition.moved = true;
      const auto offset = offset_of(one);
      if (!offset) continue;
      if (what == kStart) {
        partition.start = offset;
      } else if (what == kCountedEnd) {
        partition.counted_end = offset;
      } else if (what == kStableEnd) {
        partition.stable_end = offset;
      } else {
        partition.end = offset;
        partition.asked_end = reply.asked;
      }
    }
  }
  return {};
}

/// A user who may not read configurations sees no retention; nothing else depends on it.
Result<void> KafkaEnds::take_configs(const KafkaReply& reply) {
  const auto read = kafka::DescribeConfigsReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  for (const auto& said : read->topics) {
    if (said.error == kafka::ErrorCode::topic_authorization_failed)
      rights_.refused(KafkaRights::Right::describe_configs, said.name);
    if (said.error == kafka::ErrorCode::none)
      rights_.granted(KafkaRights::Right::describe_configs, said.name);
    cluster_.update(said);
  }
  return {};
}

Task<void> KafkaEnds::ask_at(const std::vector<OffsetQuestion>& questions, Facts& into, SteadyTime deadline) {
  std::map<std::int32_t, std::vector<const OffsetQuestion*>> shares;
  for (const auto& question : questions) {
    const auto* const partition = cluster_.find(question.topic, question.partition);
    if (partition && partition->leader >= 0) shares[partition->leader].push_back(&question);
  }
  std::vector<Task<bool>> tasks;
  for (auto& [leader, share] : shares) {
    auto* const broker = brokers_.find(leader);
    if (broker && broker->well) tasks.push_back(ask_share_at(*broker, std::move(share), into, deadline));
  }
  co_await async::all(std::move(tasks));
}

Task<bool> KafkaEnds::ask_share_at(KafkaBroker& broker, std::vector<const OffsetQuestion*> questions,
                                   Facts& into, SteadyTime deadline) {
  auto& connection = brokers_.aside(broker);
  const auto opened = co_await connection.open(deadline);
  if (!opened) co_return false;
  const auto layers = layers_of(questions);
  std::vector<KafkaRequest> requests;
  requests.reserve(layers.size());
  for (const auto& layer : layers) requests.push_back(request_at(connection, layer));
  const KafkaTake take = [&layers, &into](std::size_t i, const KafkaReply& reply) -> Result<void> {
    const auto read = kafka::ListOffsetsReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    for (const auto& said : read->topics) {
      for (const auto& one : read->partitions(said)) {
        const auto question = layers[i].find({said.name, one.index});
        if (question == layers[i].end() || one.error != kafka::ErrorCode::none) continue;
        into.offsets.push_back(answer_to(*question->second, one, reply));
      }
    }
    return {};
  };
  // After a failure, the lag stays marked as a lower bound, or keeps its larger error.
  const auto done = co_await connection.exchange(std::move(requests), take, deadline);
  co_return done.has_value();
}

}  // namespace qw::probes
