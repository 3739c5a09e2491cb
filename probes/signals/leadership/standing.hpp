#pragma once
#include <optional>
#include <string>

#include "probes/signals/leadership/roster.hpp"

namespace qw::signals {

/// Who leads and who stands behind it, as far as this round tells. What it does not tell is nothing, never 0.
struct Standing {
  bool anybody = false;  ///< somebody answered with a claim that says yes or no
  /// Who claims to lead, in the newest tenure of those that do; null: nobody.
  const Member* leader = nullptr;
  /// How many are proven to have led at one instant. 0 takes more than silence: see standing.cpp.
  std::optional<unsigned> leaders;
  /// Somebody leads: by its own claim, because a majority of the voters follows one member, or because one
  /// that follows hears from its leader now. Neither counts for a member that denies it.
  bool led = false;
  /// All that could lead say that they do not, and somebody follows a leader that is no member: a standby
  /// cluster.
  bool led_elsewhere = false;
  /// No member leads, and one hears from a leader that nobody asks.
  bool led_by_stranger = false;
  /// How many different leaders the members name in the newest epoch in which they name any.
  std::optional<unsigned> views;

  unsigned voters = 0;  ///< 0: nobody votes here, or nobody says
  std::optional<int> failures_tolerated;
};

Standing find_standing(const Roster& roster, const Traits& traits);

/// The members that name each leader in the newest epoch, as a sentence that begins with the dissenters.
std::string describe_views(const Roster& roster);

/// How many votes `leader` has: members that vote and name it in its own epoch, itself among them.
unsigned support(const Member& leader, const Roster& roster);

}  // namespace qw::signals
