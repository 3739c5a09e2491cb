#pragma once
#include <string>
#include <string_view>

namespace qw {

/// Up to 253 letters, digits, dots, hyphens and underscores.
bool is_node_name(std::string_view text);

/// The name of this machine, from the environment variable QUORUMWATCH_NODE. A Pod has no other way to know
/// it. Empty if the variable is not set or is invalid.
const std::string& node_name();

/// For texts: node_name(), or else the host name. Empty if neither is a useful name.
std::string machine_name();

}  // namespace qw
