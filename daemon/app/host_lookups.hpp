#pragma once
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "daemon/app/host_aliases.hpp"
#include "daemon/core/model/pod.hpp"
#include "daemon/core/net/resolver.hpp"

/// Collects the HostEvidence that `ok-to-stop`, `once` and the pages share.
namespace qw {

inline constexpr Nanoseconds kHostLookupTimeout = std::chrono::seconds(3);

using PodLists = std::vector<std::shared_ptr<const std::vector<Pod>>>;

/// Adds `hosts`, which may be null, and the Kubernetes nodes of `pods`.
void add_configured_hosts(const HostNames* hosts, const PodLists& pods, HostEvidence& into);

/// The names among `hosts` and in the configuration that have not been looked up yet.
HostSet names_to_look_up(const HostEvidence& evidence, HostSet hosts);

/// Returns a name whose lookup timed out, or an empty string.
Task<std::string> look_up_hosts(net::Resolver* resolver, HostSet names, SteadyTime deadline,
                                HostEvidence* into);

}  // namespace qw
