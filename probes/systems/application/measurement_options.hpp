#pragma once
#include "probes/systems/application/application_options.hpp"

namespace qw::probes {

/// Declares `replication`, `backlog` and the keys for queues, and reads them. `leader` must have been read.
void read_measurements(config::Fields& fields, ApplicationOptions& options);
/// Checks them against `expect` and `scope`, which are read later.
void check_measurements(config::Fields& fields, const ApplicationOptions& options);
/// Passes `queues` and the values of `only_if` to the selectors. Call it when all selectors have been read.
void prepare_selectors(ApplicationOptions& options);

}  // namespace qw::probes
