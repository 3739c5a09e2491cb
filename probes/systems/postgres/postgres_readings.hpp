#pragma once
#include <span>
#include <vector>

#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// Adds the metrics that are specific to PostgreSQL: synchronous commits, slots and replay.
/// `waiting_commits` is kept from the previous poll.
/// `primary_slots` are the slots that the primary of a standby last reported.
void add_postgres_readings(const PostgresSaid& server, std::span<const PostgresSlot> primary_slots,
                           std::vector<PostgresCommit>& waiting_commits, Facts& into);

extern const MetricFamily kPostgresReadOnly, kPostgresReplayPaused, kPostgresSynchronous,
    kPostgresCommitsHanging, kPostgresSlotActive, kPostgresSlotRetained, kPostgresSlotLost;

}  // namespace qw::probes
