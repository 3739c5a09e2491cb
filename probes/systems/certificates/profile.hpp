#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::certificates {

inline constexpr SystemProfile kProfile{.has_clients = false, .is_cluster = false};

}  // namespace qw::profiles::certificates
