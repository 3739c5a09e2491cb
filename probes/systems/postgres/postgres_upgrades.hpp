#pragma once
#include <string>

#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// Returns whether the primary's cluster may have come from pg_upgrade, which changes the system identifier
/// and the major version together. `bookmark` keeps the previous primary, and is empty at first.
bool follows_postgres_upgrade(const PostgresSaid& primary, int server_version, std::string& bookmark);

}  // namespace qw::probes
