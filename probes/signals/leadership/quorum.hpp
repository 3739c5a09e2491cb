#pragma once
#include <optional>
#include <string>

#include "probes/signals/leadership/roster.hpp"

/// The quorum is counted from what members report about each other, not from which members respond. A voter
/// that the daemon cannot reach may be alive, and one that responds may be cut off from the others.
namespace qw::signals {

constexpr unsigned majority(unsigned voters) {
  return voters / 2 + 1;
}

/// From the leader's configuration, otherwise from the one that most members have, otherwise from the last
/// one reported, otherwise the members known to vote. Without a leader, members that have never responded
/// count too. 0: no member is known to vote.
unsigned count_voters(const Roster& roster, const Member* leader);

/// How many of the `voters` must agree: a majority, or the configured quorum if that is larger.
unsigned count_needed(const Roster& roster, unsigned voters);

/// Whether the voters that respond are too few for a quorum, and the target omits others.
bool depends_on_unlisted_voters(const Roster& roster, unsigned voters);

/// How many more of the `voters` may fail; negative if the quorum is lost, and unset if unknown. `leader` is
/// the member that the others follow, or null. `notice` is the longest time that they need to detect a
/// failure.
std::optional<int> failures_tolerated(const Roster& roster, unsigned voters, const std::string* leader,
                                      Nanoseconds notice);

}  // namespace qw::signals
