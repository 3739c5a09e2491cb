#pragma once
#include <vector>

#include "probes/systems/kafka/kafka_brokers.hpp"
#include "probes/systems/kafka/kafka_rights.hpp"

namespace qw::probes {

/// Looks into logs for the first message that a reader of committed messages gets. A question that the
/// partition's leader does not answer in time is left unanswered, and the leader is none the worse for it:
/// old messages may lie on a slow disk or far away.
class KafkaReads {
 public:
  KafkaReads(KafkaCluster& cluster, KafkaBrokers& brokers, KafkaRights& rights)
      : cluster_(cluster), brokers_(brokers), rights_(rights) {}

  Task<void> ask(const std::vector<ReadQuestion>& questions, Facts& into, SteadyTime deadline);

 private:
  Task<bool> ask_share(KafkaConnection& connection, std::vector<const ReadQuestion*> questions, Facts& into,
                       SteadyTime deadline);

  KafkaCluster& cluster_;
  KafkaBrokers& brokers_;
  KafkaRights& rights_;
};

}  // namespace qw::probes
