#pragma once
#include <string_view>

#include "daemon/core/model/round.hpp"

namespace qw {

/// The host from which a round of a `nodes` target was measured. Empty if it is not one of the nodes.
std::string_view own_mesh_host(const Round& mesh);

}  // namespace qw
