#pragma once
#include "daemon/model/warnings.hpp"

namespace qw::probes {

/// The reason for a gap that a refused statement leaves, by the CQL error code that ends the message.
inline GapReason cql_gap_reason(const Error& refusal) {
  if (refusal.message().ends_with("(0x2100)")) return GapReason::permission;  // Unauthorized
  if (refusal.message().ends_with("(0x2200)")) return GapReason::missing;     // Invalid: no such table
  return GapReason::unavailable;
}

/// Unavailable: the coordinator considers too few replicas alive for the consistency level.
inline bool is_cql_unavailable(const Error& refusal) {
  return refusal.message().ends_with("(0x1000)");
}

}  // namespace qw::probes
