#pragma once
#include <optional>
#include <string_view>
#include "daemon/base/error.hpp"

namespace qw::wire {

/// What one node of CockroachDB says at /_status/vars, summed over its stores; nothing: its version does not
/// tell.
struct CockroachVars {
  std::optional<double> node_id, live_nodes, clock_offset_nanoseconds;
  /// Of the ranges that it answers for.
  std::optional<double> unavailable, under_replicated, without_lease;
  /// Requests that have long waited for a lease, and replicas that have given up on theirs.
  std::optional<double> slow_leases, tripped;
};
/// Errors: protocol.
Result<CockroachVars> parse_cockroach_vars(std::string_view page);

}  // namespace qw::wire
