#pragma once
#include "daemon/core/model/warnings.hpp"
#include "probes/systems/cassandra/wire/cql.hpp"

namespace qw::probes {

/// The reason for the gap that a refused statement leaves.
inline GapReason cql_gap_reason(const Error& refusal) {
  if (refusal.code() == wire::cql::kUnauthorized) return GapReason::permission;
  return refusal.code() == wire::cql::kInvalid ? GapReason::missing : GapReason::unavailable;
}

}  // namespace qw::probes
