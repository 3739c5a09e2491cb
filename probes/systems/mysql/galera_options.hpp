#pragma once
#include <span>
#include <string_view>

#include "probes/systems/mysql/mysql_state.hpp"

/// Galera's wsrep_provider_options, which are read only in the rounds that list risks.
namespace qw::probes {

/// Empty if it is unknown.
std::string_view galera_option(const MysqlState& server, std::string_view name);
/// How long the nodes may take to expel a silent peer. Unset if no node reports its options.
std::optional<Nanoseconds> galera_failover_time(std::span<const MysqlAnswer> answers);
void add_risky_galera_options(std::span<const MysqlAnswer> answers, Facts& into);

}  // namespace qw::probes
