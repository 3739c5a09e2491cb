#pragma once
#include <vector>

#include "probes/probe.hpp"
#include "probes/systems/postgres/postgres_cluster.hpp"

namespace qw::probes {

/// If there are several primaries, sets LeadershipClaim::holds_lock from a Patroni target that has a `lock`.
/// The lock must have the cluster's name, and its holder must run on the host of exactly one member.
void add_patroni_lock(const std::vector<PostgresOutcome>& outcomes, const LastRounds& last_rounds,
                      Facts& into);

/// If a Patroni target manages `primary`, makes this target depend on it, and returns true.
bool add_patroni_requirement(const PostgresSaid& primary, const LastRounds& last_rounds, Facts& into);

}  // namespace qw::probes
