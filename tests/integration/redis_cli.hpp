#pragma once
#include <fmt/format.h>

#include "tests/integration/support.hpp"
#include "tests/support/lab/lab.hpp"

namespace qw::probes {

/// What redis-cli prints.
inline std::string cli(const lab::Node& node, std::string_view command) {
  return shell(fmt::format("redis-cli -h {} -p {} {}", node.address, node.port, command));
}

}  // namespace qw::probes
