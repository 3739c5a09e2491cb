#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::application {

inline constexpr SystemProfile kProfile{
    .unmeasured = {.leader = "Set `leader` to the values that show which member leads.",
                   .replication_lag =
                       "Set `replication` to the values that give the position or the lag of each replica.",
                   .consumer_lag = "Set `backlog` to the values that give the backlog of each queue."}};

}  // namespace qw::profiles::application
