#include "probes/systems/kafka/kafka_voters.hpp"

#include <algorithm>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "probes/common/members/quorums.hpp"

namespace qw::probes {

using wire::kafka::DescribeQuorumReply;

namespace {

std::vector<Requirement> unreadable_kraft_quorum(std::string remedy) {
  return {unverified(risk::kQuorum, "the metadata quorum cannot be read", std::move(remedy))};
}

}  // namespace

bool is_current_voter(const DescribeQuorumReply::Replica& voter, const DescribeQuorumReply& quorum,
                      Nanoseconds fetch_timeout) {
  std::int64_t now = -1;
  for (const auto& other : quorum.voters) now = std::max(now, other.last_fetch_ms);
  if (now < 0) return voter.log_end >= quorum.high_watermark;
  return voter.last_caught_up_ms > now - std::chrono::ceil<std::chrono::milliseconds>(fetch_timeout).count();
}

Task<std::vector<Requirement>> KafkaVoters::query(KafkaConnection& connection,
                                                  std::span<const KafkaAddress> brokers,
                                                  SteadyTime deadline) const {
  const auto opened = co_await connection.open(deadline);
  if (!opened) co_return unreadable_kraft_quorum("");
  if (!connection.version(wire::kafka::Api::describe_quorum))
    co_return unreadable_kraft_quorum("set 'controllers' or 'zookeeper'");

  std::vector<KafkaRequest> requests;
  requests.push_back(connection.prepare(wire::kafka::DescribeQuorumRequest()));
  std::vector<Requirement> out;
  const KafkaTake take = [&](std::size_t, const KafkaReply& reply) -> Result<void> {
    const auto quorum = DescribeQuorumReply::read(reply.body, reply.version);
    if (!quorum) return std::unexpected(quorum.error());
    out = requirements(*quorum, brokers);
    return {};
  };
  const auto done = co_await connection.exchange(std::move(requests), take, deadline);
  co_return done ? out : unreadable_kraft_quorum("");
}

std::vector<Requirement> KafkaVoters::requirements(const DescribeQuorumReply& quorum,
                                                   std::span<const KafkaAddress> brokers) const {
  using wire::kafka::ErrorCode;
  if (quorum.error == ErrorCode::cluster_authorization_failed)
    return unreadable_kraft_quorum("allow Describe on the cluster");
  if (quorum.error != ErrorCode::none || quorum.voters.empty()) return unreadable_kraft_quorum("");

  std::vector<RequiredMember> voters;
  bool is_located = true;
  for (const auto& voter : quorum.voters) {
    const auto address = address_of(voter.id, quorum, brokers);
    is_located = is_located && !address.empty();
    voters.push_back(
        {address.empty() ? "controller " + std::to_string(voter.id) : address,
         is_current_voter(voter, quorum, fetch_timeout_) ? Readiness::ready : Readiness::behind});
  }
  auto majority = majority_of(std::move(voters), "", "KRaft");
  majority.risk = risk::kQuorum;
  // The voters are read only for ok-to-stop, which must not start an alert.
  majority.redundant = false;
  if (is_located) return {majority};

  auto unlocated = unverified(risk::kQuorum, "the hosts of some KRaft controllers are unknown",
                              "set 'controllers' or 'controller_pods'");
  unlocated.members = majority.members;
  unlocated.needed = majority.needed;
  return {unlocated, majority};
}

std::string KafkaVoters::address_of(std::int32_t id, const DescribeQuorumReply& quorum,
                                    std::span<const KafkaAddress> brokers) const {
  const auto broker = std::ranges::find(brokers, id, &KafkaAddress::id);
  if (broker != brokers.end()) return broker->name;
  // The address of a Pod does not show its node.
  if (finds_brokers_ && pods_.empty()) return {};
  const auto node = std::ranges::find(quorum.nodes, id, &DescribeQuorumReply::Node::id);
  if (node != quorum.nodes.end()) return net::HostPort{sanitize(node->host), node->port}.print();

  // Before Kafka 3.9, the reply has no addresses. Strimzi ends the name of each Pod with its node ID.
  const auto has_id = [id](const std::string& pod) {
    return host_of(pod).ends_with("-" + std::to_string(id));
  };
  return std::ranges::count_if(pods_, has_id) == 1 ? *std::ranges::find_if(pods_, has_id) : "";
}

}  // namespace qw::probes
