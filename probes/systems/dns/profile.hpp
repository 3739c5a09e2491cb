#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::dns {

inline constexpr SystemProfile kProfile{.is_cluster = false};

}  // namespace qw::profiles::dns
