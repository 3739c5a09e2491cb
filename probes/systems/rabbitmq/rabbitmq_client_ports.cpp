#include "probes/systems/rabbitmq/rabbitmq_client_ports.hpp"

#include <algorithm>
#include <ranges>

#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {

Task<void> RabbitmqClientPorts::refresh(HttpMember& source, std::map<std::string, std::string> nodes,
                                        SteadyTime now, SteadyTime deadline) {
  const auto needs_ports = [this](const std::string& member) { return check_.needs_ports(member); };
  if (now >= deadline || now < next_request_ || std::ranges::none_of(std::views::keys(nodes), needs_ports))
    co_return;
  // With disable_stats, the overview has no listeners.
  auto reply =
      co_await source.get("/api/overview?columns=listeners", &wire::parse_rabbitmq_listeners, deadline);
  if (!reply) {
    next_request_ = now + std::chrono::minutes(1);
    co_return;
  }
  for (const auto& [member, node] : nodes) {
    const auto& own = reply->value[node];
    check_.set_ports(member,
                     {.client = own.amqp != 0 ? own.amqp : own.amqps, .http = own.http, .https = own.https});
  }
}

Task<void> RabbitmqClientPorts::count_clients(HttpMember& source, std::map<std::string, std::string> nodes,
                                              SteadyTime deadline) {
  std::erase_if(nodes, [this](const auto& entry) { return !check_.needs_accepted(entry.first); });
  if (nodes.empty()) co_return;
  const auto reply = co_await source.get("/api/nodes?columns=name,connection_created",
                                         &wire::parse_rabbitmq_nodes, deadline);
  for (const auto& [member, name] : nodes) {
    std::optional<std::uint64_t> created;
    if (reply) {
      const auto node = std::ranges::find(reply->value, name, &wire::RabbitmqNode::name);
      if (node != reply->value.end()) created = node->connections_created;
    }
    check_.set_accepted(member, created);
  }
}

}  // namespace qw::probes
