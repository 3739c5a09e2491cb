#pragma once
#include "probes/systems/kafka/kafka_brokers.hpp"

namespace qw::probes {

/// Which replicas are on their way to another broker, so that nobody misses them. Asked only while some
/// replica is not in sync.
class KafkaReassignments {
 public:
  /// Into the cluster's partitions; what was last known stays where nobody answers.
  Task<bool> ask(KafkaCluster& cluster, KafkaBrokers& brokers, SteadyTime deadline);
  void add_warnings(Facts& into) const;

 private:
  bool refused_ = false;          ///< and some replica is still not in sync
  std::uint64_t not_before_ = 0;  ///< the next round in which it is worth while
};

}  // namespace qw::probes
