#pragma once
#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// What keeps us from seeing all of a server, and its cure.
void add_warnings(const PostgresSaid& said, Facts& into);

}  // namespace qw::probes
