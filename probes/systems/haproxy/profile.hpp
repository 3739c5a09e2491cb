#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::haproxy {

inline constexpr SystemProfile kProfile{
    .unmeasured = {
        .leader = "No monitored backend is expected to have exactly one server up. Set `expect: one_up` in "
                  "`backends`.",
        .replication_lag = "HAProxy does not replicate data. Add a target for the servers behind it."}};

}  // namespace qw::profiles::haproxy
