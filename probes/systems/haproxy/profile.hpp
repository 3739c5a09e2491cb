#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::haproxy {

inline constexpr SystemProfile kProfile{
    .unmeasured = {
        .leader = "No monitored backend is expected to have exactly one server up. Set `expect: one_up` in "
                  "`backends`.",
        .has_replicas = false}};

}  // namespace qw::profiles::haproxy
