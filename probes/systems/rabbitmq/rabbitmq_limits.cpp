#include "probes/systems/rabbitmq/rabbitmq_limits.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/net/url.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kVhostCountKept = std::chrono::minutes(2);
constexpr std::size_t kVhostsPerPoll = 8;

}  // namespace

RabbitmqLimits::RabbitmqLimits(Kind kind, std::string ignored) : kind_(kind), ignored_(std::move(ignored)) {}

RabbitmqLimits RabbitmqLimits::of_vhosts() {
  return {{.limits_path = "/api/vhost-limits",
           .before_name = "/api/vhosts/",
           .after_name = "/connections",
           .limits = "the limits of virtual hosts",
           .connections = "the connections of a virtual host",
           .permission = "the tag monitoring",
           .interval = std::chrono::seconds(30)},
          std::string(wire::kRabbitmqCheckVhost)};
}

RabbitmqLimits RabbitmqLimits::of_users(std::string own) {
  return {{.limits_path = "/api/user-limits",
           .before_name = "/api/connections/username/",
           .after_name = "",
           .limits = "the limits of users",
           .connections = "the connections of a user",
           .permission = "the tag administrator since RabbitMQ 4.2.9",
           .interval = std::chrono::seconds(90)},
          std::move(own)};
}

Task<void> RabbitmqLimits::poll(HttpMember& node, SteadyTime now, SteadyTime deadline) {
  if (now >= deadline || now < next_poll_) co_return;
  const auto worst = fullest(now);
  auto reply = co_await node.get(kind_.limits_path, &wire::parse_rabbitmq_connection_limits, deadline);
  limits_.observe(node.name(), reply);
  next_poll_ = now + (limits_.is_denied(node.name()) ? OptionalPart::kDeniedPause : kind_.interval);
  if (!reply) co_return;
  auto& limits = reply->value;
  limits.erase(ignored_);
  if (limits.empty()) connections_.succeeded(node.name());
  std::erase_if(counts_, [&limits](const auto& entry) { return !limits.contains(entry.first); });

  std::vector<ConnectionLimit> due;
  if (const auto limit = limits.extract(worst.name))
    due.push_back({.name = worst.name, .limit = limit.mapped()});
  for (auto left = std::min(limits.size(), kVhostsPerPoll); left > 0; --left) {
    auto next = limits.upper_bound(last_counted_);
    if (next == limits.end()) next = limits.begin();
    last_counted_ = next->first;
    due.push_back({.name = next->first, .limit = next->second});
  }
  for (const auto& limit : due) co_await count(node, limit, now, deadline);
}

Task<void> RabbitmqLimits::count(HttpMember& node, ConnectionLimit limit, SteadyTime now,
                                 SteadyTime deadline) {
  const auto path = kind_.before_name + net::encode_part(limit.name) + kind_.after_name + "?columns=name";
  const auto total = co_await node.stream(path, wire::stream_rabbitmq_count(), deadline);
  connections_.observe(node.name(), total);
  if (!total) co_return;
  limit.used = total->value.entries;
  counts_[limit.name] = {.connections = limit, .read = now};
}

void RabbitmqLimits::add_gaps(const std::string& member, std::vector<Warning>& into) const {
  limits_.add_gap(member, into);
  connections_.add_gap(member, into);
}

ConnectionLimit RabbitmqLimits::fullest(SteadyTime now) const {
  const auto share = [](const ConnectionLimit& vhost) {
    return static_cast<double>(vhost.used) / static_cast<double>(vhost.limit);
  };
  ConnectionLimit out;
  for (const auto& [name, known] : counts_) {
    if (now - known.read <= kVhostCountKept && (out.limit == 0 || share(known.connections) > share(out)))
      out = known.connections;
  }
  return out;
}

}  // namespace qw::probes
