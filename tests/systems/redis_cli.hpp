#pragma once
#include <fmt/format.h>

#include "tests/lab/lab.hpp"
#include "tests/systems/support.hpp"

namespace qw::probes {

/// What redis-cli prints.
inline std::string cli(const lab::Node& node, std::string_view command) {
  return shell(fmt::format("redis-cli -h {} -p {} {}", node.address, node.port, command));
}

}  // namespace qw::probes
