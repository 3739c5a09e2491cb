#pragma once
#include <memory>

#include "config/reflector.hpp"
#include "probes/network/nodes/reflector.hpp"

namespace qw {

/// The reflector that the configuration asks for; null where it asks for none. Errors name the address.
Result<std::unique_ptr<probes::Reflector>> open_reflector(asio::any_io_executor executor,
                                                          const config::ReflectorOptions& options);

/// The counters continue when a reload replaces the reflector.
probes::Reflector::Stats add_earlier_totals(probes::Reflector::Stats stats,
                                            const probes::Reflector::Stats& earlier);

}  // namespace qw
