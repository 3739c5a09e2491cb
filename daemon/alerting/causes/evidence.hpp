#pragma once
#include <span>
#include <string>
#include <vector>

#include "daemon/alerting/causes/locate.hpp"

namespace qw::causes {

/// Observation::detail of a refusal by a server that accepts the connection and then closes it.
inline constexpr std::string_view kClosed = "closed";

/// The failures of a diagnosis in words, and the successes that rule out a larger fault. At most 10 lines.
std::vector<std::string> list_evidence(const Diagnosis& diagnosis,
                                       std::span<const Observation* const> observations);

}  // namespace qw::causes
