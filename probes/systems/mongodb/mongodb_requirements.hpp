#pragma once
#include "probes/systems/mongodb/mongodb_facts.hpp"

namespace qw::probes {

/// What each replica set and the routers need. `into` already lists the servers that did not respond.
void add_mongo_requirements(std::span<const MongoReport> reports, const MongoFacts& names, bool sharded,
                            Facts& into);

}  // namespace qw::probes
