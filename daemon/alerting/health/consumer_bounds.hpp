#pragma once
#include "daemon/alerting/health/lag_bounds.hpp"

namespace qw::health {

/// The part of continue_lag() for consumer groups and queues.
RoundPtr continue_consumer_lag(LagBounds& bounds, const RoundPtr& round, double elapsed);

}  // namespace qw::health
