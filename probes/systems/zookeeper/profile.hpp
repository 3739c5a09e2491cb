#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::zookeeper {

inline constexpr SystemProfile kProfile{
    .serves_without_leader = false,
    .unmeasured = {
        .election_timeout =
            "Allow the `conf` command, or set `election_timeout` to tickTime multiplied by syncLimit."}};

}  // namespace qw::profiles::zookeeper
