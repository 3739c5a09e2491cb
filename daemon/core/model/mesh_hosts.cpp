#include "daemon/core/model/mesh_hosts.hpp"

#include <algorithm>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/managed_services.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw {

std::string_view mesh_host_of(std::string_view system, std::string_view member) {
  // The members of these systems are local services, or are often public servers.
  constexpr std::string_view kSkippedSystems[] = {kMeshSystem, kHostSystem, "multipath",
                                                  "clocks",    "dns",       "certificates"};
  constexpr std::string_view kLocalNames[] = {"localhost", "127.0.0.1", "::1", "0.0.0.0", "unix"};
  const auto host = host_of(member);
  if (std::ranges::count(kSkippedSystems, system) > 0 || std::ranges::count(kLocalNames, host) > 0) return {};
  // An SRV name and the API server's Service belong to no machine.
  const bool is_service = host.starts_with('_') || host.starts_with("kubernetes.default.");
  return is_service || member.contains('@') || is_managed_endpoint(member) ? std::string_view() : host;
}

}  // namespace qw
