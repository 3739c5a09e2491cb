#pragma once
#include "probes/systems/kafka/kafka_brokers.hpp"

namespace qw::probes {

/// Finds the replicas that are being reassigned, so that they do not count as missing. Sends requests only
/// while a replica is out of sync.
class KafkaReassignments {
 public:
  /// Updates the cluster's partitions. If the request fails, they keep their last known values.
  Task<bool> query(KafkaCluster& cluster, KafkaBrokers& brokers, SteadyTime deadline);
  void add_warnings(Facts& into) const;

 private:
  bool refused_ = false;          ///< reset when all replicas are in sync
  std::uint64_t not_before_ = 0;  ///< the earliest round for the next request
};

}  // namespace qw::probes
