#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::multipath {

inline constexpr SystemProfile kProfile{.has_clients = false, .is_cluster = false};

}  // namespace qw::profiles::multipath
