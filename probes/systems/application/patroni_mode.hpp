#pragma once
#include <string_view>

#include "probes/systems/application/application_options.hpp"

namespace qw::probes {

/// The keys that `system: patroni` stands for.
inline constexpr std::string_view kPatroniPreset = R"(
mode: patroni
port: 8008
path: /patroni
leader: {pointer: /role, values: [primary, master, standby_leader]}
only_if: {pointer: /state, values: [running]}
not_leader: {pointer: /state, values: [stopped, starting, start failed, restart failed, crashed]}
follower: {pointer: /replication_state, values: [streaming]}
old_version: {pointer: /patroni/version, values: [3.0.0, 3.0.1, 3.0.2, 3.0.3]}
epoch: /timeline
instance: /patroni/name
failover_time: 60s
)";

/// Declares `mode`, and turns on what the probe does only for Patroni. The selectors must have been read.
void read_patroni_mode(config::Fields& fields, ApplicationOptions& options);

}  // namespace qw::probes
