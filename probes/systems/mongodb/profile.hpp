#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::mongodb {

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "primary", .follower = "secondary", .observer = "passive or arbiter"},
    .unmeasured = {.member_rtt = "It needs replSetGetStatus from the members of a replica set. List them, "
                                 "and use an account with the role clusterMonitor."}};

}  // namespace qw::profiles::mongodb
