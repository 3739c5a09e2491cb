#pragma once
#include <cstddef>
#include <string_view>

#include "daemon/core/model/facts.hpp"

/// Clusters that a cloud provider runs.
namespace qw {

/// Whether the member's address is in the domain of a managed service.
bool is_managed_endpoint(std::string_view member);

/// Behind a single address, the standby is not visible, and a failover looks like an outage. A failover time
/// that is already set takes precedence.
void mark_managed_service(std::size_t addresses, Traits& traits);

}  // namespace qw
