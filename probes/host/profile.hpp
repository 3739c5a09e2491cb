#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::host {

inline constexpr SystemProfile kProfile{.has_clients = false};

}  // namespace qw::profiles::host
