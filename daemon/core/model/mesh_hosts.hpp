#pragma once
#include <string_view>

/// Which hosts `members: from_targets` stands for.
namespace qw {

inline constexpr std::string_view kFromTargets = "from_targets";

/// The host that a member of a target contributes to the mesh. Empty if the member is not known to run on a
/// machine of the user that other machines can address.
std::string_view mesh_host_of(std::string_view system, std::string_view member);

}  // namespace qw
