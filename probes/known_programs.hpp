#pragma once
#include <map>
#include <span>
#include <string_view>

#include "daemon/core/model/known_program.hpp"

namespace qw::probes {

/// ProbeKind::programs of every kind, by system name.
std::map<std::string_view, std::span<const KnownProgram>> known_programs();

}  // namespace qw::probes
