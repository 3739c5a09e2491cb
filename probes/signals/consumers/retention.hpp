#pragma once
#include <optional>

#include "probes/signals/consumers/consumer_progress.hpp"

namespace qw::signals {

/// Seconds until retention may delete the oldest message that was not read; nothing: never, nothing waits, or
/// it cannot be foreseen. Logs delete in segments, so it may live on for a while, but not be sure of it.
std::optional<double> time_until_lost(const TopicState& topic, const PartitionState& log, const Place& place,
                                      SteadyTime now);

}  // namespace qw::signals
