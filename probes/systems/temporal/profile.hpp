#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::temporal {

inline constexpr SystemProfile kProfile{.unmeasured = {.consumer_lag = "No monitored task queue was found.",
                                                       .has_leader = false,
                                                       .has_replicas = false}};

}  // namespace qw::profiles::temporal
