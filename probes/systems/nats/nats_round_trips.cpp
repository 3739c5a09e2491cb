#include "probes/systems/nats/nats_round_trips.hpp"

#include <utility>

namespace qw::probes {
namespace {

/// Since 2.10, a server sends a PING on each route at this interval.
constexpr Nanoseconds kRoutezInterval = std::chrono::seconds(30);

}  // namespace

Task<void> NatsRoundTrips::fetch(HttpMember* member, std::string path, SteadyTime now, SteadyTime deadline) {
  auto& routes = routes_[member->name()];
  if (now < routes.next_read) co_return;
  routes.next_read = now + kRoutezInterval;
  auto response = co_await member->get(path + "/routez", &wire::parse_nats_routez, deadline);
  requests_.observe(member->name(), response);
  if (requests_.is_denied(member->name())) routes.next_read = now + OptionalPart::kDeniedPause;
  if (response) routes.latest = std::move(response->value);
}

void NatsRoundTrips::add_facts(const std::map<std::string, std::string>& members, Facts& into) {
  for (const auto& [id, member] : members) requests_.add_gap(member, into.warnings);
  for (auto& [member, routes] : routes_) {
    // A time has nanoseconds, so an unchanged one is an old measurement. 2.9 keeps it for up to an hour.
    const auto before = std::exchange(routes.reported, routes.latest);
    for (const auto& [id, time] : routes.latest) {
      const auto peer = members.find(id);
      if (peer != members.end() && (!before.contains(id) || before.at(id) != time))
        into.member_round_trips.push_back(
            {.member = member, .peer = peer->second, .source = "route_ping", .value = time});
    }
  }
}

}  // namespace qw::probes
