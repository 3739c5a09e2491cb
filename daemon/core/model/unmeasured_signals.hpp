#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/machines.hpp"
#include "daemon/core/model/round.hpp"

namespace qw {

/// One of the six signals, for which a target has no data. This is information for people, and no problem.
struct UnmeasuredSignal {
  std::string_view id;     ///< for the API: "member_rtt"
  std::string_view title;  ///< in lower case: "round-trip time between members"
  std::string advice;      ///< sentences that give the reason, and how to get the signal
};

/// The hosts whose clock any of the rounds measures, under all of their labels.
HostSet hosts_with_clocks(std::span<const RoundPtr> all, const Machines& machines = {});

/// Empty for a failed round, and for a target that is not a cluster. Signals that cannot apply to the system
/// are omitted. `with_clocks` is the result of hosts_with_clocks().
std::vector<UnmeasuredSignal> unmeasured_signals(const Round& round, const HostSet& with_clocks);

}  // namespace qw
