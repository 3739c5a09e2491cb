#include "probes/systems/postgres/postgres_failover.hpp"

#include <chrono>

namespace qw::probes {

// Patroni always passes these three settings on the command line, whereas containers often pass only some.
// CloudNativePG sets cnpg.config_sha256. A managed service has an administrative role of its own, and may
// have a standby that its customers cannot see.
const std::string_view PostgresFailover::kStatement =
    "SELECT pg_has_role('pg_read_all_settings', 'usage')::int,"
    " ((SELECT count(*) FILTER (WHERE source = 'command line'"
    "    AND name IN ('cluster_name', 'hot_standby', 'wal_log_hints')) = 3"
    "   OR bool_or(name = 'shared_preload_libraries' AND setting ~ 'repmgr|pgautofailover') FROM pg_settings)"
    "  OR current_setting('cnpg.config_sha256', true) IS NOT NULL"
    "  OR EXISTS (SELECT FROM pg_stat_activity WHERE application_name ~* '^(patroni|repmgr|pgautofailover)')"
    "  OR EXISTS (SELECT FROM pg_replication_slots WHERE slot_name ~ "
    "'^(stolon|pgautofailover|_cnpg)_'))::int,"
    " EXISTS (SELECT FROM pg_roles WHERE rolname IN"
    "  ('rdsadmin', 'cloudsqladmin', 'alloydbadmin', 'azure_pg_admin', 'avnadmin', 'doadmin'))::int,"
    " EXISTS (SELECT FROM pg_stat_activity WHERE application_name ~* '^patroni')::int,"
    " EXISTS (SELECT FROM pg_roles WHERE rolname = 'robot_zmon')::int";

void PostgresFailover::observe(const PostgresSaid& server) {
  has_standby_ = has_standby_ || server.in_recovery || !server.senders.empty() || !server.slots.empty();
}

void PostgresFailover::observe_signs(const Result<PostgresTable>& signs, SteadyTime now) {
  next_ = now + std::chrono::minutes(1);
  if (!signs || signs->size() != 1 || signs->front().size() < 3) return;
  const auto& row = signs->front();
  is_known_ = is_known_ || row[0] == "1";
  has_manager_ = has_manager_ || row[1] == "1";
  is_service_ = is_service_ || row[2] == "1";
  has_patroni_ = has_patroni_ || (row.size() > 3 && row[3] == "1");
  has_spilo_ = has_spilo_ || (row.size() > 4 && row[4] == "1");
  // The statement costs the server about as much as a probe round, and its result rarely changes.
  next_ = now + std::chrono::minutes(10);
}

std::optional<Nanoseconds> PostgresFailover::failover_time(bool has_other_members) const {
  const bool may_fail_over = is_service_ || (has_manager_ && (has_standby_ || has_other_members));
  return is_known_ && !may_fail_over ? std::optional(Nanoseconds{}) : std::nullopt;
}

}  // namespace qw::probes
