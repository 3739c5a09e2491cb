#include "probes/systems/rabbitmq/rabbitmq_service.hpp"

#include <fmt/format.h>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/net/url.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {

Task<CheckResult> check_rabbitmq_vhosts(HttpMember* node, SteadyTime deadline) {
  const auto reply =
      co_await node->exchange(net::HttpRequest("GET", "/api/health/checks/virtual-hosts"), deadline);
  if (!reply || reply->status != 503) co_return CheckResult::succeeded();
  const auto stopped = wire::parse_rabbitmq_stopped_vhosts(reply->body);
  if (!stopped || stopped->empty()) co_return CheckResult::succeeded();
  co_return CheckResult::refused("stopped virtual hosts refuse all clients: " + name_some(*stopped));
}

Task<CheckResult> check_rabbitmq_write(std::shared_ptr<HttpWriters> writers, std::string vhost,
                                       std::string node, SteadyTime deadline) {
  constexpr std::string_view kSetup = "run the write check's setup from the RabbitMQ page of the manual";
  auto& member = writers->to(node);
  net::HttpRequest publish("POST", fmt::format("/api/exchanges/{}/{}/publish", net::encode_part(vhost),
                                               wire::kRabbitmqWriteCheck));
  publish.body =
      R"({"properties":{"delivery_mode":2},"routing_key":"","payload":"","payload_encoding":"string"})";
  publish.headers.emplace_back("Content-Type", "application/json");
  const auto reply = co_await member.exchange(std::move(publish), deadline);
  if (!reply) co_return http_check_failure(reply.error(), kSetup);
  // A negative confirmation has the same status as an invalid request.
  if (reply->status == 400 && reply->body.contains("Unable to publish message"))
    co_return CheckResult::unavailable("the broker does not confirm the message");
  if (reply->status != 200) co_return http_check_failure(member.refusal_in(*reply), kSetup);
  const auto routed = wire::parse_rabbitmq_routed(reply->body);
  if (!routed) co_return CheckResult::from(routed.error());
  co_return *routed ? CheckResult::succeeded()
                    : CheckResult::impossible(GapReason::missing,
                                              fmt::format("no queue is bound to the exchange: {}", kSetup));
}

}  // namespace qw::probes
