#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/round.hpp"

namespace qw {

/// One of the six signals, for which a target has no data. This is information for people, and no problem.
struct UnmeasuredSignal {
  std::string_view id;     ///< for the API: "member_rtt"
  std::string_view title;  ///< in lower case: "round-trip time between members"
  std::string advice;      ///< sentences that give the reason, and how to get the signal
};

/// Empty for a failed round, and for a target that is not a cluster. `all` has the last rounds of all
/// targets, because another target may measure the clock of a member's host.
std::vector<UnmeasuredSignal> unmeasured_signals(const Round& round, std::span<const RoundPtr> all);

}  // namespace qw
