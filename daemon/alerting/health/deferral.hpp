#pragma once
#include <map>
#include <string>
#include <string_view>

#include "daemon/alerting/health/episode.hpp"

/// Any repair can erase one side of a split brain, so every other first step about that target defers to it.
namespace qw::health {

/// For each target that has a split brain: the text that replaces its other first steps.
using Deferrals = std::map<TargetId, std::string>;

/// Empty unless one of the episodes of this target is a split brain.
std::string deferral_of(const TargetId& target, const Episodes& episodes);
/// For the split brains that only the observations of several daemons prove.
Deferrals find_rival_leaders(const Round& cause_series);

/// The problem's own first step, or the deferral of its target, or that of a target that its cause affects.
std::string_view first_step_of(const Problem& problem, const Deferrals& deferrals);
bool is_deferral(std::string_view first_step);

}  // namespace qw::health
