#include "probes/systems/kafka/kafka_named_controller.hpp"

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {

namespace kafka = wire::kafka;

kafka::MetadataRequest KafkaNamedController::request() {
  kafka::MetadataRequest request;
  request.topics.emplace();  // no topics
  return request;
}

Result<void> KafkaNamedController::take(KafkaBroker& broker, const KafkaReply& reply, bool last,
                                        Facts& into) {
  const auto read = kafka::MetadataReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  if (broker.named_controller && *broker.named_controller != read->controller) random_ = round_;
  broker.named_controller = read->controller;
  if (!last) return {};
  broker.named_controller.reset();
  if (is_random()) return {};
  LeadershipClaim claim;
  claim.member = broker.name();
  claim.asked = reply.asked;
  claim.names_leader = true;
  claim.claim = read->controller == broker.address.id ? Claim::leader : Claim::not_leader;
  for (const auto& other : read->brokers) {
    const bool named = other.id == read->controller && other.port > 0 && other.port <= 65535;
    if (named)
      claim.follows = net::HostPort{std::string(other.host), static_cast<std::uint16_t>(other.port)}.print();
  }
  claim.tenure.lineage = read->cluster_id;
  claim.votes = false;
  into.claims.push_back(std::move(claim));
  return {};
}

void KafkaNamedController::add_warnings(Facts& into) const {
  if (!is_random()) return;
  into.warnings.push_back(
      hint("the brokers report a random controller, as they do during migration from ZooKeeper to KRaft: "
           "list the KRaft controllers in `controllers` to monitor the leader"));
}

}  // namespace qw::probes
