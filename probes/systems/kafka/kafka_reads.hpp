#pragma once
#include <vector>

#include "probes/systems/kafka/kafka_brokers.hpp"
#include "probes/systems/kafka/kafka_rights.hpp"

namespace qw::probes {

/// Finds the first message that a read_committed consumer would receive. A slow response does not make the
/// partition leader unreachable, because old messages may be on a slow disk or in remote storage.
class KafkaReads {
 public:
  KafkaReads(KafkaCluster& cluster, KafkaBrokers& brokers, KafkaRights& rights)
      : cluster_(cluster), brokers_(brokers), rights_(rights) {}

  Task<void> query(const std::vector<ReadQuestion>& questions, Facts& into, SteadyTime deadline);

 private:
  Task<bool> query_leader(KafkaConnection& connection, std::vector<const ReadQuestion*> questions,
                          Facts& into, SteadyTime deadline);

  KafkaCluster& cluster_;
  KafkaBrokers& brokers_;
  KafkaRights& rights_;
};

}  // namespace qw::probes
