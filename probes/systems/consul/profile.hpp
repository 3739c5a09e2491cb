#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::consul {

inline constexpr SystemProfile kProfile{
    .roles = {.observer = "non-voter"},
    .unmeasured = {.member_rtt = "The servers have no network coordinates in common. Remove "
                                 "disable_coordinates from their configuration, or run a daemon with a "
                                 "`nodes` target and a reflector on the host of each member."}};

}  // namespace qw::profiles::consul
