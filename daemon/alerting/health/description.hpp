#pragma once
#include <string>

#include "daemon/alerting/health/episode.hpp"

namespace qw::health {

inline constexpr std::size_t kMaxProblemText = 2000;

/// The description of a problem in its alert and in every view: its text, followed by what its episode adds.
std::string describe_problem(const Episode& episode, const Problem& problem);

/// Call it after advance(). Adapts the texts of the problems that are reported beyond their own symptom.
void update_texts(Episodes& episodes);

/// Each new text is a new series of quorumwatch_problem_info. If only the figures of a text have changed, the
/// earlier text therefore stays for a tenth of the problem's age, between 15 seconds and 5 minutes. It stays
/// for only 15 seconds if the problem's value has doubled or halved.
void hold_figures(Episodes& episodes, const Episodes& earlier, WallTime now);

}  // namespace qw::health
