#pragma once
#include <span>

#include "probes/common/service/write_check.hpp"
#include "probes/systems/mongodb/mongodb_report.hpp"

namespace qw::probes {

/// Adds the facts of the service signal. `into` has the claims, in which aliases are already joined.
void add_mongo_service_facts(std::span<const MongoReport> reports, Facts& into);

/// Where clients write: to the primary, to a standalone server, or through the routers.
WriteRoute mongo_write_route(std::span<const MongoReport> reports, const Facts& facts);

}  // namespace qw::probes
