// The broker and partition counts of KafkaCluster.
#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/systems/kafka/kafka_cluster.hpp"

namespace qw::probes {

constexpr MetricFamily kKafkaBrokers{.name = "quorumwatch_kafka_brokers",
                                     .type = MetricType::gauge,
                                     .help = "Brokers that the cluster reports as live.",
                                     .labels = ""};
constexpr MetricFamily kKafkaBrokerUp{
    .name = metric::kKafkaBrokerUp,
    .type = MetricType::gauge,
    .help = "Whether the broker responded. Also 0 for a broker that is missing from the cluster.",
    .labels = "member"};
constexpr MetricFamily kKafkaBrokerLeaders{.name = "quorumwatch_kafka_broker_partitions_led",
                                           .type = MetricType::gauge,
                                           .help = "Partitions for which the broker is the leader.",
                                           .labels = "member"};
constexpr MetricFamily kKafkaPartitions{.name = "quorumwatch_kafka_partitions",
                                        .type = MetricType::gauge,
                                        .help = "Partitions in all topics that are visible to the user.",
                                        .labels = ""};
constexpr MetricFamily kKafkaLeaderless{
    .name = metric::kKafkaPartitionsLeaderless,
    .type = MetricType::gauge,
    .help = "Partitions without a live leader. They cannot be read or written.",
    .labels = "",
    .fault = {.when = journal::FaultWhen::not_zero,
              .kind = journal::Kind::election,
              .severity = journal::Severity::critical,
              .alert = "QuorumwatchPartitionsLeaderless",
              .what = "partitions_leaderless",
              .text = "partitions are offline because they have no live leader"}};
constexpr MetricFamily kKafkaUnderReplicated{
    .name = metric::kKafkaPartitionsUnderReplicated,
    .type = MetricType::gauge,
    .help =
        "Partitions with fewer in-sync replicas (ISR) than expected. Replicas that are being reassigned to "
        "another broker do not count as missing.",
    .labels = "",
    .fault = {.when = journal::FaultWhen::not_zero,
              .kind = journal::Kind::replication,
              .severity = journal::Severity::warning,
              .alert = "QuorumwatchPartitionsUnderReplicated",
              .what = "under_replicated",
              .text = "partitions are under-replicated"}};
constexpr MetricFamily kKafkaUnderMinIsr{
    .name = metric::kKafkaPartitionsUnderMinIsr,
    .type = MetricType::gauge,
    .help =
        "Partitions with fewer in-sync replicas than min.insync.replicas, so writes with acks=all fail. "
        "Absent if unknown.",
    .labels = "",
    .fault = {.when = journal::FaultWhen::not_zero,
              .kind = journal::Kind::replication,
              .severity = journal::Severity::critical,
              .alert = "QuorumwatchPartitionsUnderMinIsr",
              .what = "under_min_isr",
              .text = "partitions reject acks=all writes because the ISR is below min.insync.replicas"}};
constexpr MetricFamily kKafkaNotPreferred{
    .name = "quorumwatch_kafka_partitions_not_preferred",
    .type = MetricType::gauge,
    .help = "Partitions whose leader is not the preferred (first) replica.",
    .labels = ""};

namespace {

struct FaultyPartitions {
  std::uint64_t count = 0;
  std::vector<std::string_view> topics;

  void add(const KafkaTopic& topic) {
    ++count;
    if (topics.empty() || topics.back() != topic.name) topics.emplace_back(topic.name);
  }
};

struct Counts {
  std::uint64_t partitions = 0;
  FaultyPartitions leaderless, under_replicated, under_min_isr;
  std::uint64_t hidden = 0;           ///< the leader is live, but lacks the listener that we use
  std::uint64_t min_isr_unknown = 0;  ///< with a replica that is not in sync
  std::uint64_t not_preferred = 0;
  std::map<std::int32_t, std::uint64_t> led;  ///< by broker
};

void count(const KafkaTopic& topic, const KafkaPartition& partition, bool affects_clients, Counts& counts) {
  ++counts.partitions;
  if (partition.hidden) {
    ++counts.hidden;
  } else if (partition.leader < 0) {
    if (affects_clients) counts.leaderless.add(topic);
  } else {
    ++counts.led[partition.leader];
    if (partition.preferred >= 0 && partition.preferred != partition.leader) ++counts.not_preferred;
  }
  if (partition.is_under_replicated()) counts.under_replicated.add(topic);
  if (!affects_clients) return;
  // Leaderless partitions are counted separately.
  if (!partition.lacks_replicas() || (partition.leader < 0 && !partition.hidden)) return;
  if (!topic.min_in_sync) {
    ++counts.min_isr_unknown;
  } else if (partition.in_sync < std::min<std::int64_t>(*topic.min_in_sync, partition.replicas)) {
    counts.under_min_isr.add(topic);
  }
}

/// "broker 3, broker 5"
std::string name_brokers(const std::set<std::int32_t>& ids) {
  std::vector<std::string> names;
  for (const auto id : ids) names.push_back(fmt::format("broker {}", id));
  return name_some(names);
}

}  // namespace

bool KafkaTopic::has_unwritable_partition() const {
  return std::ranges::any_of(partitions, [this](const KafkaPartition& partition) {
    return partition.leader < 0 || partition.in_sync < min_in_sync.value_or(1);
  });
}

const KafkaTopic* KafkaCluster::fragile_canary() const {
  const auto found = topics_.find(canary_topic_);
  if (found == topics_.end()) return nullptr;
  const auto& topic = found->second;
  const auto has_no_spare = [&topic](const KafkaPartition& partition) {
    return partition.replicas <= topic.min_in_sync.value_or(1);
  };
  return std::ranges::any_of(topic.partitions, has_no_spare) ? &topic : nullptr;
}

std::string KafkaCluster::name_lagging_brokers() const {
  std::vector<std::string> names;
  for (const auto& broker : brokers_) {
    if (lagging_.contains(broker.id)) names.push_back(fmt::format("broker {} ({})", broker.id, broker.name));
  }
  return name_some(names);
}

void KafkaCluster::add_readings(Facts& into, const std::function<std::string(std::int32_t)>& name_of) const {
  Counts counts;
  for (const auto& broker : brokers_) counts.led[broker.id] = 0;
  const auto* const canary = fragile_canary();
  for (const auto& [name, topic] : topics_) {
    for (const auto& partition : topic.partitions) count(topic, partition, &topic != canary, counts);
  }

  const auto add = [&into](const MetricFamily& family, std::uint64_t value) {
    into.readings.push_back({&family, {}, static_cast<double>(value)});
  };
  const auto add_faulty = [&](const MetricFamily& family, FaultyPartitions& faulty) {
    // The users' topics come before internal ones such as __consumer_offsets.
    std::ranges::sort(faulty.topics, {}, [](auto name) { return std::pair(name.starts_with('_'), name); });
    add(family, faulty.count);
    auto& detail = into.readings.back().detail = sanitize(name_some(faulty.topics));
    // An address does not identify a broker, because another one may have taken it.
    if (faulty.count > 0 && !missing_.empty())
      detail += "; missing from the cluster: " + name_brokers(missing_);
    if (faulty.count > 0 && !lagging_.empty()) detail += "; out of sync: " + name_lagging_brokers();
  };
  add(kKafkaBrokers, brokers_.size());
  add(kKafkaPartitions, counts.partitions);
  add_faulty(kKafkaLeaderless, counts.leaderless);
  add_faulty(kKafkaUnderReplicated, counts.under_replicated);
  // A partial count is enough to show that writes fail.
  if (counts.under_min_isr.count > 0 || counts.min_isr_unknown == 0)
    add_faulty(kKafkaUnderMinIsr, counts.under_min_isr);
  add(kKafkaNotPreferred, counts.not_preferred);
  for (const auto& [id, led] : counts.led)
    into.readings.push_back({&kKafkaBrokerLeaders, {{"member", name_of(id)}}, static_cast<double>(led)});
  add_partition_gaps(counts.hidden, into);
}

void KafkaCluster::add_partition_gaps(std::uint64_t hidden, Facts& into) const {
  if (!disputed_.empty())
    into.warnings.push_back(gap(
        GapPart::partitions, GapReason::unsupported,
        fmt::format("the metadata lists brokers that are not live as leaders or in-sync replicas ({}), so "
                    "they are counted as down; more partitions may be offline or under-replicated",
                    name_brokers(disputed_))));
  if (hidden == 0 || brokers_.empty()) return;
  into.warnings.push_back(
      gap(GapPart::partitions, GapReason::unsupported,
          fmt::format("{} {} not monitored because the leader lacks the listener used at {} "
                      "(LISTENER_NOT_FOUND): configure that listener on every broker",
                      hidden, hidden == 1 ? "partition is" : "partitions are", brokers_.front().name)));
}

}  // namespace qw::probes
