#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::consul {

inline constexpr SystemProfile kProfile{.roles = {.observer = "non-voter"}};

}  // namespace qw::profiles::consul
