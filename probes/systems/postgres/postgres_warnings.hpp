#pragma once
#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// Adds a warning, with its fix, for each part of the server that cannot be monitored.
void add_warnings(const PostgresSaid& server, Facts& into);

}  // namespace qw::probes
