#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::zookeeper {

inline constexpr SystemProfile kProfile{
    .serves_without_leader = false,
    .unmeasured = {
        .replication_lag = "A follower can be compared with its leader only after the first write since the "
                           "last election. A standalone server has no followers.",
        .election_timeout =
            "Allow the `conf` command, or set `election_timeout` to tickTime multiplied by syncLimit."}};

}  // namespace qw::profiles::zookeeper
