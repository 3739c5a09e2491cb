#include "probes/systems/rabbitmq/rabbitmq_service.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/net/url.hpp"

namespace qw::probes {
namespace {

constexpr std::string_view kRabbitmqSetup =
    "run the write check's setup from the RabbitMQ page of the manual";
constexpr Nanoseconds kCheckQueueInterval = std::chrono::seconds(15);

std::optional<CheckResult> find_publish_obstacle(const wire::RabbitmqQueue& queue) {
  const auto correction = fmt::format("{}, and leave write_check.vhost unset", kRabbitmqSetup);
  if (queue.dead_letter_exchange && queue.vhost != wire::kRabbitmqCheckVhost)
    return CheckResult::harmful(
        fmt::format("its queue in the virtual host {} dead-letters every message to the exchange '{}'",
                    queue.vhost, *queue.dead_letter_exchange),
        correction);
  if (queue.rejects_overflow)
    return CheckResult::impossible(GapReason::unsupported,
                                   "the check's queue rejects messages when it is full: exclude it from the "
                                   "policy that sets 'overflow', or " +
                                       correction);
  return std::nullopt;
}

}  // namespace

Task<CheckResult> check_rabbitmq_vhosts(HttpMember* node, SteadyTime deadline) {
  const auto reply =
      co_await node->exchange(net::HttpRequest("GET", "/api/health/checks/virtual-hosts"), deadline);
  if (!reply || reply->status != 503) co_return CheckResult::succeeded();
  auto stopped = wire::parse_rabbitmq_stopped_vhosts(reply->body);
  if (stopped) std::erase(*stopped, wire::kRabbitmqCheckVhost);
  if (!stopped || stopped->empty()) co_return CheckResult::succeeded();
  co_return CheckResult::refused("stopped virtual hosts refuse all clients: " + name_some(*stopped));
}

Task<void> RabbitmqCheckQueue::inspect(HttpMember* node, std::vector<wire::RabbitmqNode> nodes,
                                       SteadyTime now, SteadyTime deadline) {
  lacks_replicas_ =
      replicas_.size() < std::min<std::size_t>(nodes.size(), 3) &&
      std::ranges::any_of(
          nodes,
          [this](const auto& peer) { return !peer.running && std::ranges::count(replicas_, peer.name) > 0; });
  if (now < next_inspection_) co_return;

  const auto path = fmt::format("/api/queues/{}/{}?columns={}", net::encode_part(vhost_),
                                wire::kRabbitmqWriteCheck, wire::kRabbitmqColumns);
  const auto queue = co_await node->get(path, &wire::parse_rabbitmq_queue, deadline);
  const auto status = queue ? 200U : codes::http_status(queue.error()).value_or(0U);
  // The login is valid, but the user has no permissions on this virtual host.
  if (status == 401) node->cancel_backoff();
  if (status == 401 || status == 404) obstacle_.reset();
  // Only in an application's virtual host can a new policy do harm at any time.
  if (status != 404 && (!queue || vhost_ == wire::kRabbitmqCheckVhost))
    next_inspection_ = now + kCheckQueueInterval;
  if (!queue) co_return;

  const auto& placement = *queue->value.placement;
  replicas_ = placement.members.empty() ? std::vector{placement.node} : placement.members;
  // The policy is reported with the statistics, which a restarted queue does not have yet.
  auto obstacle = find_publish_obstacle(queue->value);
  if (obstacle || queue->value.messages) obstacle_ = std::move(obstacle);
}

Task<CheckResult> RabbitmqCheckQueue::publish(std::shared_ptr<RabbitmqCheckQueue> self,
                                              std::shared_ptr<HttpMember> node, SteadyTime deadline) {
  net::HttpRequest request("POST", fmt::format("/api/exchanges/{}/{}/publish", net::encode_part(self->vhost_),
                                               wire::kRabbitmqWriteCheck));
  request.body =
      R"({"properties":{"delivery_mode":2},"routing_key":"","payload":"","payload_encoding":"string"})";
  request.headers.emplace_back("Content-Type", "application/json");
  const auto reply = co_await node->exchange(std::move(request), deadline);
  // The probe has just logged in, so status 401 concerns only this request.
  if (reply && reply->status == 401) node->cancel_backoff();

  auto result = self->result_of(*node, reply);
  if (reply || reply.error().kind() != ErrorKind::canceled)
    self->is_unconfirmed_ = result.outcome == ServiceOutcome::unavailable;
  if (self->is_unconfirmed_ && self->lacks_replicas_)
    co_return CheckResult::impossible(GapReason::unavailable,
                                      "the check's queue has too few replicas to tolerate a stopped node: "
                                      "add replicas with rabbitmq-queues add_member");
  co_return result;
}

CheckResult RabbitmqCheckQueue::result_of(const HttpMember& node, const Result<net::HttpReply>& reply) const {
  if (!reply) return http_check_failure(reply.error(), kRabbitmqSetup);
  // A negative confirmation has the same status as an invalid request.
  const bool is_negative = reply->status == 400 && reply->body.contains("Unable to publish message");
  // Each unconfirmed message holds one of the user's connections, so an outage can exhaust them.
  const bool is_at_limit = reply->status == 401 && reply->body.contains("Access refused.");
  if (is_negative || (is_at_limit && is_unconfirmed_))
    return CheckResult::unavailable("the broker does not confirm the message");
  if (is_at_limit)
    return CheckResult::impossible(
        GapReason::limit,
        "the broker refuses the connection: check max-connections of the user and of the virtual host");
  if (reply->status != 200) return http_check_failure(node.refusal_in(*reply), kRabbitmqSetup);

  const auto routed = wire::parse_rabbitmq_routed(reply->body);
  if (!routed) return CheckResult::from(routed.error());
  if (*routed) return CheckResult::succeeded();
  return CheckResult::impossible(GapReason::missing,
                                 fmt::format("no queue is bound to the exchange: {}", kRabbitmqSetup));
}

}  // namespace qw::probes
