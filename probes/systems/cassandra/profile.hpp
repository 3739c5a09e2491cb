#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::cassandra {

inline constexpr SystemProfile kProfile{.unmeasured = {.has_leader = false, .has_replicas = false}};

}  // namespace qw::profiles::cassandra
