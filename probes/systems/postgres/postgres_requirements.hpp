#pragma once
#include "probes/systems/postgres/postgres_cluster.hpp"
#include "probes/systems/postgres/postgres_failover.hpp"

namespace qw::probes {

/// For a cluster without a Patroni target. `streams` are the primary's, and `into` has the poll's other
/// facts.
void add_postgres_requirements(const PostgresSaid& primary, std::span<const PostgresStream> streams,
                               std::span<const PostgresOutcome> outcomes, PostgresManager manager,
                               Facts& into);

/// Logical replication from a failover slot stops without any standby in synchronized_standby_slots.
void add_failover_slot_requirements(const PostgresSaid& primary, std::span<const PostgresStream> streams,
                                    PostgresManager manager, Facts& into);

}  // namespace qw::probes
