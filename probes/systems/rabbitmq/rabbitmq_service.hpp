#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "probes/common/service/http_checks.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {

/// Returns a refusal if a virtual host is stopped on the node.
Task<CheckResult> check_rabbitmq_vhosts(HttpMember* node, SteadyTime deadline);

/// The write check's queue: whether its settings are safe, and whether it confirms a message.
class RabbitmqCheckQueue {
 public:
  explicit RabbitmqCheckQueue(std::string vhost) : vhost_(std::move(vhost)) {}

  /// Keeps the previous findings if the node does not respond. `nodes` is that node's view of the cluster.
  Task<void> inspect(HttpMember* node, std::vector<wire::RabbitmqNode> nodes, SteadyTime now,
                     SteadyTime deadline);
  /// Why nothing may be published.
  const std::optional<CheckResult>& obstacle() const { return obstacle_; }

  /// The management API publishes with a confirmation.
  static Task<CheckResult> publish(std::shared_ptr<RabbitmqCheckQueue> self, std::shared_ptr<HttpMember> node,
                                   SteadyTime deadline);

 private:
  CheckResult result_of(const HttpMember& node, const Result<net::HttpReply>& reply) const;

  std::string vhost_;
  SteadyTime next_inspection_;
  std::optional<CheckResult> obstacle_;
  std::vector<std::string> replicas_;
  bool lacks_replicas_ = false;  ///< it has too few to tolerate the loss of a node that is now down
  bool is_unconfirmed_ = false;  ///< the last message
};

}  // namespace qw::probes
