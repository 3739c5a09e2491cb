#pragma once
#include <optional>
#include <string>

#include "probes/signals/leadership/roster.hpp"

/// Who can act together. That is counted from what members say of each other and not from who answers us: a
/// voter that we do not ask or do not reach is no dead one, and one that answers us may be cut off from the
/// others.
namespace qw::signals {

constexpr unsigned majority(unsigned voters) {
  return voters / 2 + 1;
}

/// From the leader's configuration, otherwise from the one that most members have, otherwise the members
/// known to vote. Without a leader, members that have never responded count too. 0: no member is known to
/// vote.
unsigned count_voters(const Roster& roster, const Member* leader);

/// How many of the `voters` must act together: a majority, or more where they are set so.
unsigned count_needed(const Roster& roster, unsigned voters);

/// How many of the `voters` may fail before no majority is left; negative: none is left. `leader` is whom the
/// members follow (null: nobody), `notice` how long they take at most to notice that one of them is gone.
/// Nothing: it cannot be known.
std::optional<int> failures_tolerated(const Roster& roster, unsigned voters, const std::string* leader,
                                      Nanoseconds notice);

}  // namespace qw::signals
