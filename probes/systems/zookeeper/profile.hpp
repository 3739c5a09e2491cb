#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::zookeeper {

inline constexpr SystemProfile kProfile{.serves_without_leader = false};

}  // namespace qw::profiles::zookeeper
