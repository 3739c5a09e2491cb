#pragma once
#include <span>
#include <vector>

#include "probes/systems/kafka/kafka_brokers.hpp"
#include "probes/systems/kafka/kafka_options.hpp"
#include "probes/systems/kafka/wire/kafka_quorum.hpp"

namespace qw::probes {

/// Whether the voter has caught up with the leader within `fetch_timeout`.
bool is_current_voter(const wire::kafka::DescribeQuorumReply::Replica& voter,
                      const wire::kafka::DescribeQuorumReply& quorum, Nanoseconds fetch_timeout);

/// The KRaft voters of a target without `controllers`. A broker forwards the request to the active
/// controller.
class KafkaVoters {
 public:
  explicit KafkaVoters(const KafkaOptions& options)
      : pods_(options.controller_pods),
        fetch_timeout_(options.quorum_fetch_timeout),
        finds_brokers_(options.finds_bootstrap) {}

  /// The request hangs while the active controller does, so `connection` must not be the broker's main one.
  Task<std::vector<Requirement>> query(KafkaConnection& connection, std::span<const KafkaAddress> brokers,
                                       SteadyTime deadline) const;
  std::vector<Requirement> requirements(const wire::kafka::DescribeQuorumReply& quorum,
                                        std::span<const KafkaAddress> brokers) const;

 private:
  /// Empty if it is unknown.
  std::string address_of(std::int32_t id, const wire::kafka::DescribeQuorumReply& quorum,
                         std::span<const KafkaAddress> brokers) const;

  std::vector<std::string> pods_;
  Nanoseconds fetch_timeout_;
  bool finds_brokers_;
};

}  // namespace qw::probes
