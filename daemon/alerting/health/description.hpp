#pragma once
#include <string>

#include "daemon/alerting/health/episode.hpp"

namespace qw::health {

inline constexpr std::size_t kMaxProblemText = 2000;

/// The description of a problem in its alert and in every view: its text, followed by what its episode adds.
/// The measurements that it adds are appended to `figures`.
std::string describe_problem(const Episode& episode, const Problem& problem,
                             std::vector<std::string>* figures = nullptr);

/// Call it after advance(). Adapts the texts of the problems that are reported beyond their own symptom.
void update_texts(Episodes& episodes, WallTime now);

}  // namespace qw::health
