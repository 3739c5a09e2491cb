#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::mongodb {

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "primary", .follower = "secondary", .observer = "passive or arbiter"}};

}  // namespace qw::profiles::mongodb
