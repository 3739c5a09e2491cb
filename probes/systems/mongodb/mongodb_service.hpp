#pragma once
#include <span>
#include <string>
#include <vector>

#include "probes/systems/mongodb/mongodb_report.hpp"

namespace qw::probes {

/// Adds the facts of the service signal. `into` has the claims, in which aliases are already joined.
void add_mongo_service_facts(std::span<const MongoReport> reports, Facts& into);

/// The servers that the write check may use: the agreed primary, a standalone server, or the routers while
/// every replica set has an agreed primary.
std::vector<std::string> mongo_write_members(std::span<const MongoReport> reports, const Facts& facts);

}  // namespace qw::probes
