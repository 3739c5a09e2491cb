#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::cassandra {

inline constexpr SystemProfile kProfile{
    .unmeasured = {
        .leader = "Cassandra has no leader, and both sides of a partition accept writes by design.",
        .replication_lag = "Cassandra's replicas have no position in a common log."}};

}  // namespace qw::profiles::cassandra
