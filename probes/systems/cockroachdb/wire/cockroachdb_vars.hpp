#pragma once
#include <optional>
#include <string_view>
#include "daemon/core/base/error.hpp"

namespace qw::wire {

/// One node's metrics from /_status/vars, summed over its stores. A metric that the version lacks is absent.
struct CockroachVars {
  std::optional<double> node_id, live_nodes, clock_offset_nanoseconds;
  /// Counts of the ranges that the node is responsible for.
  std::optional<double> unavailable, under_replicated, without_lease;
  /// Requests that have waited long for a lease, and replicas whose circuit breaker is tripped.
  std::optional<double> slow_leases, tripped;
};
/// Errors: protocol.
Result<CockroachVars> parse_cockroach_vars(std::string_view page);

}  // namespace qw::wire
