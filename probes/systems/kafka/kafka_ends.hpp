#pragma once
#include <map>
#include <string>
#include <vector>

#include "probes/systems/kafka/kafka_brokers.hpp"
#include "probes/systems/kafka/kafka_rights.hpp"
#include "probes/systems/kafka/wire/kafka_offsets.hpp"

namespace qw::probes {

/// What the leaders of partitions say of their logs. What a leader does not say stays unknown.
class KafkaEnds {
 public:
  KafkaEnds(KafkaCluster& cluster, KafkaBrokers& brokers, KafkaRights& rights)
      : cluster_(cluster), brokers_(brokers), rights_(rights) {}

  /// Ends, stable ends and (now and then) starts of the wanted topics, into the cluster's partitions.
  /// `configs` is asked for the topics' configuration too; null: nobody. Returns how many partitions are led
  /// by another one than it was thought.
  /// Of the `counted` topics, only the end and start offsets are read.
  Task<std::size_t> ask(std::vector<KafkaTopic*> counted, KafkaBroker* configs, SteadyTime deadline);
  /// The same for the topics that have become wanted since ask().
  Task<std::size_t> ask_added(SteadyTime deadline);
  /// Asks again for the partitions that were led by another one.
  Task<std::size_t> ask_moved(SteadyTime deadline);
  /// Offsets by timestamp. They wait for a disk or a remote store, so they use the second connection.
  Task<void> ask_at(const std::vector<OffsetQuestion>& questions, Facts& into, SteadyTime deadline);

 private:
  struct Placed {
    KafkaTopic* topic;
    std::int32_t partition;
    bool is_only_counted = false;  ///< these follow all others
  };
  using ByLeader = std::map<std::int32_t, std::vector<Placed>>;

  ByLeader by_leader(bool only_moved, std::size_t first_topic = 0) const;
  Task<std::size_t> ask(const ByLeader& shares, KafkaBroker* configs, SteadyTime deadline);
  Task<bool> ask_share(KafkaBroker& broker, const std::vector<Placed>& partitions, bool configs,
                       SteadyTime deadline);
  Task<bool> ask_share_at(KafkaBroker& broker, std::vector<const OffsetQuestion*> questions, Facts& into,
                          SteadyTime deadline);
  bool wants_start(const Placed& placed) const;
  Result<void> take(int what, const KafkaReply& reply);
  Result<void> take_configs(const KafkaReply& reply);

  KafkaCluster& cluster_;
  KafkaBrokers& brokers_;
  KafkaRights& rights_;
  std::size_t asked_topics_ = 0;  ///< the first ones of the wanted topics
};

}  // namespace qw::probes
