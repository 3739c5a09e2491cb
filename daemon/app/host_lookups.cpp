#include "daemon/app/host_lookups.hpp"

#include <utility>

#include "daemon/core/async/task.hpp"

namespace qw {
namespace {

constexpr std::size_t kHostLookupBatch = 32;

/// Returns the name if its lookup timed out.
Task<std::string> look_up_host(net::Resolver* resolver, std::string name, SteadyTime deadline,
                               HostEvidence* into) {
  const auto addresses = co_await resolver->resolve(name, deadline);
  auto& found = into->lookups[name];
  if (!addresses) co_return addresses.error().kind() == ErrorKind::timeout ? name : std::string();
  for (const auto& address : *addresses) found.insert(address.to_string());
  co_return std::string();
}

}  // namespace

void add_configured_hosts(const HostNames* hosts, const PodLists& pods, HostEvidence& into) {
  into.configured = hosts != nullptr ? *hosts : HostNames();
  for (const auto& list : pods) {
    for (const auto& pod : *list) {
      if (pod.node.empty()) continue;
      auto& addresses = into.nodes[pod.node];
      if (!pod.node_address.empty()) addresses.insert(normalise_host(pod.node_address));
    }
  }
}

HostSet names_to_look_up(const HostEvidence& evidence, HostSet hosts) {
  // The keys of `hosts` are only labels.
  for (const auto& [address, machine] : evidence.configured) hosts.erase(machine);
  for (const auto& [address, machine] : evidence.configured) hosts.insert(address);
  HostSet out;
  for (const auto& name : hosts) {
    const auto host = normalise_host(name);
    if (!host.empty() && !is_ip_address(host) && !evidence.lookups.contains(host)) out.insert(host);
  }
  return out;
}

Task<std::string> look_up_hosts(net::Resolver* resolver, HostSet names, SteadyTime deadline,
                                HostEvidence* into) {
  std::string timed_out;
  for (auto name = names.begin(); name != names.end();) {
    std::vector<Task<std::string>> lookups;
    while (name != names.end() && lookups.size() < kHostLookupBatch)
      lookups.push_back(look_up_host(resolver, *name++, deadline, into));
    const auto results = co_await async::all(std::move(lookups));
    for (const auto& result : results) {
      if (!result.empty()) timed_out = result;
    }
  }
  co_return timed_out;
}

}  // namespace qw
