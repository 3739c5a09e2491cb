#include "probes/systems/kafka/kafka_reassignments.hpp"

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {

namespace kafka = wire::kafka;

namespace {

/// After a failure, which means that there is no active controller or that the user lacks permission.
constexpr std::uint64_t kRetryAfterRounds = 12;

}  // namespace

Task<bool> KafkaReassignments::query(KafkaCluster& cluster, KafkaBrokers& brokers, SteadyTime deadline) {
  refused_ = refused_ && cluster.lacks_replicas();
  if (cluster.round() < not_before_ || !cluster.is_fresh() || !cluster.lacks_replicas()) co_return false;
  auto* const broker = brokers.find(cluster.controller());
  if (!broker || !broker->well) co_return false;
  not_before_ = cluster.round() + kRetryAfterRounds;
  auto& connection = brokers.aside(*broker);
  const auto opened = co_await connection.open(deadline);
  if (!opened || !connection.version(kafka::Api::list_partition_reassignments)) co_return false;
  std::vector<KafkaRequest> requests;
  requests.push_back(connection.prepare(kafka::ListPartitionReassignmentsRequest()));
  const KafkaTake take = [this, &cluster](std::size_t, const KafkaReply& reply) -> Result<void> {
    const auto read = kafka::ListPartitionReassignmentsReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    refused_ = read->error == kafka::ErrorCode::cluster_authorization_failed;
    if (read->error != kafka::ErrorCode::none) return {};
    cluster.update(*read);
    not_before_ = 0;
    return {};
  };
  const auto done = co_await connection.exchange(std::move(requests), take, deadline);
  co_return done.has_value();
}

void KafkaReassignments::add_warnings(Facts& into) const {
  if (refused_)
    into.warnings.push_back(
        hint("replicas that are being reassigned to another broker are counted as missing: allow Describe on "
             "the cluster"));
}

}  // namespace qw::probes
