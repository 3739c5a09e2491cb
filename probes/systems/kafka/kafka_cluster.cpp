#include "probes/systems/kafka/kafka_cluster.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <set>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/net/address.hpp"

namespace qw::probes {

namespace kafka = wire::kafka;

namespace {

/// For so many rounds a broker that names an older leader epoch is not believed. Then the topic was made
/// again where topics have no ids (before 2.8).
constexpr std::uint64_t kOldEpochRounds = 10;

constexpr std::size_t kConfigsAtOnce = 500;
constexpr std::size_t kConfigsOnRequest = 2500;
constexpr std::uint64_t kConfigRounds = 60;
constexpr std::uint64_t kConfigRetryRounds = 5;
constexpr std::size_t kMaxMissingBrokers = 1000;
constexpr std::int32_t kMostPartitions = 1'000'000;  // of one topic; real ones have thousands

std::uint16_t port_of(std::int32_t port) {
  const bool sound = port > 0 && port <= std::numeric_limits<std::uint16_t>::max();
  return sound ? static_cast<std::uint16_t>(port) : 0;
}

}  // namespace

void KafkaCluster::update(const kafka::MetadataReply& reply) {
  updated_ = round_;
  if (!reply.cluster_id.empty()) id_ = sanitize(reply.cluster_id);
  controller_ = reply.controller;
  placements_.clear();
  is_outdated_ = false;
  brokers_.clear();
  for (const auto& broker : reply.brokers) {
    const std::uint16_t port = port_of(broker.port);
    if (port == 0 || broker.host.empty()) continue;
    const std::string host = sanitize(broker.host);
    brokers_.push_back(
        {broker.id, net::HostPort{host, port}.print(), host, port, sanitize(broker.rack.value_or(""))});
  }
  std::ranges::sort(brokers_, {}, &KafkaAddress::id);
  missing_.clear();
  lagging_.clear();
  disputed_.clear();
  hides_brokers_ = std::ranges::count(reply.all_partitions, kafka::ErrorCode::listener_not_found,
                                      &kafka::MetadataReply::Partition::error) > 0;
  for (const auto& said : reply.topics) {
    is_outdated_ |= said.error != kafka::ErrorCode::none;
    auto found = topics_.find(said.name);
    if (found == topics_.end()) {
      if (said.error != kafka::ErrorCode::none) continue;
      found = topics_.emplace(std::string(said.name), KafkaTopic(said.name)).first;
      found->second.selected = filter_.wants(said.name);
      found->second.id = said.id;
    }
    auto& topic = found->second;
    topic.seen = round_;
    if (said.error != kafka::ErrorCode::none) continue;
    if (topic.id != said.id) {
      topic.id = said.id;
      topic.partitions.clear();
      topic.configs_round = 0;
    }
    update(topic, reply, reply.partitions(said));
    if (wants_risks_) place(topic, reply, said);
  }
  forget_deleted();
}

void KafkaCluster::update(KafkaTopic& topic, const kafka::MetadataReply& reply,
                          std::span<const kafka::MetadataReply::Partition> said) {
  for (const auto& one : said) {
    if (one.index < 0 || one.index >= kMostPartitions) continue;
    const auto index = static_cast<std::size_t>(one.index);
    // Partitions are numbered from 0 without a gap: a number beyond their count is no partition.
    if (index >= said.size()) continue;
    if (index >= topic.partitions.size()) topic.partitions.resize(index + 1);
    auto& partition = topic.partitions[index];
    const bool older = one.leader_epoch < partition.leader_epoch;
    is_outdated_ |= older;
    if (older && round_ - partition.confirmed < kOldEpochRounds) continue;
    partition.leader = one.leader;
    partition.hidden = one.error == kafka::ErrorCode::listener_not_found;
    partition.leader_epoch = one.leader_epoch;
    partition.preferred = one.preferred;
    partition.replicas = one.replicas;
    partition.in_sync = one.in_sync;
    partition.confirmed = round_;
    const std::size_t ids = std::size_t{one.replicas} + one.in_sync;
    if (!hides_brokers_ && one.first_id + ids <= reply.all_ids.size())
      discount_missing_brokers(partition, std::span(reply.all_ids).subspan(one.first_id, ids));
  }
}

bool KafkaCluster::is_live(std::int32_t broker) const {
  return std::ranges::binary_search(brokers_, broker, {}, &KafkaAddress::id);
}

/// Redpanda lists every replica as in sync, and names the previous leader of a partition that has none. `ids`
/// are the replicas, followed by the ISR.
void KafkaCluster::discount_missing_brokers(KafkaPartition& partition, std::span<const std::int32_t> ids) {
  const auto note = [](std::set<std::int32_t>& into, std::int32_t id) {
    if (into.size() < kMaxMissingBrokers) into.insert(id);
  };
  for (const auto id : ids.first(partition.replicas)) {
    if (!is_live(id)) {
      note(missing_, id);
    } else if (partition.adding == 0 && std::ranges::count(ids.subspan(partition.replicas), id) == 0) {
      note(lagging_, id);
    }
  }
  // Kafka keeps the last leader in the ISR of an offline partition, which already counts as offline.
  if (partition.leader < 0) return;
  for (const auto id : ids.subspan(partition.replicas)) {
    if (is_live(id)) continue;
    --partition.in_sync;
    note(disputed_, id);
  }
  if (!is_live(partition.leader)) note(disputed_, std::exchange(partition.leader, -1));
}

const KafkaTopic* KafkaCluster::offsets_topic() const {
  const auto found = topics_.find(std::string_view("__consumer_offsets"));
  return found == topics_.end() ? nullptr : &found->second;
}

void KafkaCluster::forget_deleted() {
  std::erase_if(wanted_, [this](const KafkaTopic* topic) { return topic->seen != round_; });
  std::erase_if(topics_, [this](const auto& entry) { return entry.second.seen != round_; });
}

std::vector<std::int32_t> KafkaCluster::expected() const {
  std::set<std::int32_t> ids;
  for (const auto& [name, topic] : topics_) {
    for (const auto& partition : topic.partitions) {
      if (partition.preferred >= 0) ids.insert(partition.preferred);
    }
  }
  return {ids.begin(), ids.end()};
}

KafkaTopic* KafkaCluster::find(std::string_view topic) {
  const auto found = topics_.find(topic);
  return found == topics_.end() || !found->second.selected ? nullptr : &found->second;
}

KafkaPartition* KafkaCluster::find(std::string_view topic, std::int32_t partition) {
  auto* const found = find(topic);
  const bool there =
      found && partition >= 0 && static_cast<std::size_t>(partition) < found->partitions.size();
  return there ? &found->partitions[static_cast<std::size_t>(partition)] : nullptr;
}

void KafkaCluster::want(KafkaTopic& topic) {
  if (topic.wanted == round_) return;
  topic.wanted = round_;
  wanted_.push_back(&topic);
  for (auto& partition : topic.partitions) {
    if (partition.end) partition.last_end = partition.end;
    partition.end.reset();
    partition.stable_end.reset();
    partition.counted_end.reset();
    partition.moved = false;
  }
}

/// Those that groups read before the others, and among these the ones where it decides whether writes are
/// safe.
std::vector<std::string_view> KafkaCluster::due_configs() {
  std::array<std::vector<KafkaTopic*>, 3> due;
  for (auto& [name, topic] : topics_) {
    const auto pause = topic.awaits_configs ? kConfigRetryRounds : kConfigRounds;
    if (topic.configs_round >= configs_from_ && round_ - topic.configs_round < pause) continue;
    const bool lacks = std::ranges::any_of(topic.partitions, &KafkaPartition::lacks_replicas);
    due[topic.wanted == round_ ? 0 : lacks ? 1 : 2].push_back(&topic);
  }
  std::vector<std::string_view> names;
  for (const auto& some : due) {
    for (auto* const topic : some) {
      if (names.size() >= (fresh_since_ ? kConfigsOnRequest : kConfigsAtOnce)) return names;
      topic->configs_round = round_;
      topic->awaits_configs = true;
      names.push_back(topic->name);
    }
  }
  return names;
}

void KafkaCluster::update(const kafka::DescribeConfigsReply::Topic& said) {
  const auto found = topics_.find(said.name);
  if (found == topics_.end()) return;
  auto& topic = found->second;
  topic.awaits_configs = false;
  if (said.error != kafka::ErrorCode::none) return;
  topic.compacted = said.compacts.value_or(false);
  topic.deletes = said.deletes.value_or(true);
  topic.producers_stamp = said.producers_stamp;
  topic.min_in_sync = said.min_in_sync;
  topic.unclean_elections = said.unclean_elections;
  topic.retention.reset();
  topic.retention_bytes.reset();
  if (!topic.deletes) return;
  const std::int64_t most = std::chrono::floor<std::chrono::milliseconds>(Nanoseconds::max()).count();
  if (said.retention_ms && *said.retention_ms >= 0 && *said.retention_ms <= most)
    topic.retention = std::chrono::milliseconds(*said.retention_ms);
  if (said.retention_bytes && *said.retention_bytes >= 0)
    topic.retention_bytes = static_cast<std::uint64_t>(*said.retention_bytes);
}

bool KafkaCluster::lacks_replicas() const {
  return std::ranges::any_of(topics_, [](const auto& entry) {
    return std::ranges::any_of(entry.second.partitions, &KafkaPartition::lacks_replicas);
  });
}

std::map<std::int32_t, bool> KafkaCluster::leaders() const {
  std::map<std::int32_t, bool> out;
  for (const auto& [name, topic] : topics_) {
    for (const auto& partition : topic.partitions) {
      if (partition.leader >= 0) out[partition.leader] |= partition.is_under_replicated();
    }
  }
  return out;
}

void KafkaCluster::update(const kafka::ListPartitionReassignmentsReply& reply) {
  for (auto& [name, topic] : topics_) {
    for (auto& partition : topic.partitions) partition.adding = 0;
  }
  for (const auto& said : reply.topics) {
    const auto found = topics_.find(said.name);
    if (found == topics_.end()) continue;
    auto& partitions = found->second.partitions;
    for (const auto& one : reply.partitions(said)) {
      if (one.index < 0 || static_cast<std::size_t>(one.index) >= partitions.size()) continue;
      auto& partition = partitions[static_cast<std::size_t>(one.index)];
      partition.adding = static_cast<std::uint16_t>(std::min<std::uint32_t>(one.adding, partition.replicas));
    }
  }
}

void KafkaCluster::add_logs(Facts& into) const {
  // The first transaction creates this topic. Redpanda keeps it out of the metadata, and an account that
  // cannot see one internal topic probably cannot see the other.
  const bool may_have_transactions = topics_.contains(std::string_view("__transaction_state")) ||
                                     offsets_topic() == nullptr || id_.starts_with("redpanda.");
  into.topics.reserve(wanted_.size());
  for (const auto* topic : wanted_) {
    TopicLog log;
    log.topic = sanitize(topic->name, kMaxKafkaTopicName);
    log.identity = kafka::print(topic->id);
    log.retention = topic->retention;
    log.retention_bytes = topic->retention_bytes;
    log.compacted = topic->compacted;
    log.deletes = topic->deletes;
    log.producers_stamp = topic->producers_stamp;
    log.may_have_transactions = may_have_transactions;
    log.partitions.reserve(topic->partitions.size());
    for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
      const auto& partition = topic->partitions[i];
      log.partitions.push_back({.partition = static_cast<std::int32_t>(i),
                                .leaderless = partition.leader < 0 && !partition.hidden,
                                .end = partition.end,
                                .stable_end = partition.stable_end,
                                .start = partition.start,
                                .asked_end = partition.asked_end});
    }
    into.topics.push_back(std::move(log));
  }
}

}  // namespace qw::probes
