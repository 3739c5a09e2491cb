#pragma once
#include <map>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::wire {

/// The round-trip time of the last PING to each other server of the cluster, by server ID.
using NatsRouteTimes = std::map<std::string, Nanoseconds>;

/// GET /routez. Since 2.10, a server has several routes to each peer. The fastest counts, because the others
/// may have had messages queued before their PING. Errors: protocol, too_large.
Result<NatsRouteTimes> parse_nats_routez(std::string_view body);

}  // namespace qw::wire
