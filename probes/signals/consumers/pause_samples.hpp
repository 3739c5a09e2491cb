#pragma once
#include <algorithm>

#include "daemon/core/model/consumer_activity.hpp"
#include "daemon/core/model/consumers.hpp"
#include "probes/signals/consumers/consumer_metrics.hpp"

namespace qw::signals {

/// Calls `add(family, value)` for the series of a pause. The short pauses of a working consumer have none.
void write_pause(const ConsumerActivity& activity, ConsumerStatus status, const auto& add) {
  if (status != ConsumerStatus::stalled && activity.pause < activity.window) return;
  add(consumer_metrics::kPause, seconds(activity.pause));
  add(consumer_metrics::kPauseLimit, seconds(std::max(kLongestConsumerPause, activity.window)));
}

}  // namespace qw::signals
