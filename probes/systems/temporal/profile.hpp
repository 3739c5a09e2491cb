#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::temporal {

inline constexpr SystemProfile kProfile{
    .unmeasured = {
        .leader = "Temporal has no leader of its own. Add a target for its database.",
        .replication_lag = "Temporal keeps its data in a database. Add a target for that database.",
        .consumer_lag = "No monitored task queue was found."}};

}  // namespace qw::profiles::temporal
