#pragma once
#include <span>
#include <vector>

#include "daemon/alerting/causes/incidents.hpp"
#include "daemon/alerting/rules/state_file.hpp"

/// The episodes of causes are saved among the problems, under a name that is no problem code.
namespace qw::rules {

void pack_episodes(std::span<const causes::PastEpisode> episodes, Millis now, SavedRule& into);
std::vector<causes::PastEpisode> unpack_episodes(const SavedState& saved);

}  // namespace qw::rules
