#pragma once
#include <span>
#include <string>

#include "daemon/causes/target_state.hpp"

namespace qw::causes {

struct LoneHost {
  std::string host;  ///< empty: there is none
  std::string evidence;
};

/// The host that stands alone in one cluster, against at least two other hosts that agree with each other.
LoneHost find_lone_host(std::span<const MemberState> members);

}  // namespace qw::causes
