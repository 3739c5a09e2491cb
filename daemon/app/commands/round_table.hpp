#pragma once
#include <string>
#include <vector>

#include "daemon/core/model/round.hpp"
#include "daemon/history/changes/problem_list.hpp"

namespace qw {

/// One round for a person on call: who leads, in which epoch, who is behind, who did not answer and why. What
/// is not known is '?', and a note says why: those that are not yet among `notes` are added. `color`: with
/// terminal colours.
std::string print_round(const Round& round, const journal::ProblemList& problems, bool color,
                        std::vector<std::string>& notes);
/// To stand once below all rounds.
std::string print_notes(const std::vector<std::string>& notes, bool color);

}  // namespace qw
