// The message counts of KafkaCluster's topics, including those that no group reads.
#include <algorithm>

#include "daemon/core/base/text.hpp"
#include "probes/systems/kafka/kafka_cluster.hpp"

namespace qw::probes {
namespace {

/// Topics without a group are read in turns, so that each listing adds about one request for each broker.
constexpr std::size_t kPartitionsPerTurn = 2000;
/// Beyond this, the turns grow instead, so that a counter is at most 30 s old at the default interval.
constexpr std::size_t kMaxTurns = 6;
constexpr std::size_t kMaxCountedTopics = 50'000;

}  // namespace

std::vector<KafkaTopic*> KafkaCluster::due_counts() {
  std::vector<KafkaTopic*> due;
  std::size_t partitions = 0;
  for (auto& [name, topic] : topics_) {
    if (!topic.selected || topic.wanted == round_) continue;
    due.push_back(&topic);
    partitions += topic.partitions.size();
  }
  const auto turns = std::min(1 + (partitions / kPartitionsPerTurn), kMaxTurns);
  std::erase_if(due,
                [&](const KafkaTopic* topic) { return (stable_hash(topic->name) + listing_) % turns != 0; });
  for (auto* const topic : due) {
    ++topic->counts;
    for (auto& partition : topic->partitions) partition.counted_end.reset();
  }
  return due;
}

void KafkaCluster::add_sizes(Facts& into) const {
  for (const auto& [name, topic] : topics_) {
    if (!topic.selected || topic.partitions.empty()) continue;
    if (into.topic_sizes.size() >= kMaxCountedTopics) break;
    std::uint64_t produced = 0, retained = 0;
    bool has_ends = true, has_starts = true;
    for (const auto& partition : topic.partitions) {
      const auto end = topic.wanted == round_ ? partition.end : partition.counted_end;
      has_ends &= end.has_value();
      has_starts &= partition.start.has_value();
      produced += end.value_or(0);
      retained += end.value_or(0) - std::min(end.value_or(0), partition.start.value_or(0));
    }
    into.topic_sizes.push_back({.topic = sanitize(name, kMaxKafkaTopicName),
                                .produced = has_ends ? std::optional(produced) : std::nullopt,
                                .retained = has_ends && has_starts ? std::optional(retained) : std::nullopt});
  }
}

}  // namespace qw::probes
