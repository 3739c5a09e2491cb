#include "probes/systems/postgres/postgres_statements.hpp"

#include <fmt/format.h>

#include <string_view>

namespace qw::probes::postgres {
namespace {

constexpr int kVersion13 = 130000;
constexpr int kVersion14 = 140000;
constexpr int kVersion15 = 150000;
constexpr int kVersion16 = 160000;
constexpr int kVersion17 = 170000;

// Every compatible server accepts this statement. The subquery reads the clock before the other columns are
// computed. A setting of the role or the database (source 'user') does not describe the server.
constexpr std::string_view kRole =
    "SELECT pg_is_in_recovery()::int,"
    " (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint,"
    " now_us, pg_backend_pid(), current_setting('port'), quote_ident(current_user),"
    " pg_has_role('pg_read_all_stats', 'usage')::int,"
    " CASE WHEN current_setting('default_transaction_read_only') = 'on' THEN"
    "  (SELECT (source IN ('configuration file', 'command line'))::int FROM pg_settings"
    "   WHERE name = 'default_transaction_read_only') ELSE 0 END,"
    " CASE WHEN pg_is_in_recovery() AND pg_has_role('pg_read_all_settings', 'usage') THEN"
    "  (current_setting('primary_conninfo') = '' AND current_setting('restore_command') <> '')::int END,"
    " (extract(epoch FROM current_setting('recovery_min_apply_delay')::interval) * 1000)::bigint,"
    " (extract(epoch FROM current_setting('wal_receiver_timeout')::interval) * 1000)::bigint,"
    " (extract(epoch FROM current_setting('wal_receiver_status_interval')::interval) * 1000)::bigint,"
    " pg_size_bytes(current_setting('wal_segment_size')),"
    // "FIRST 2 (a, b)", "ANY 2 (a, b)", "2 (a, b)" and "a, b", which is the first one of them.
    " CASE WHEN current_setting('synchronous_standby_names') <> '' THEN"
    "  coalesce(substring(lower(current_setting('synchronous_standby_names')) FROM"
    "   '^[[:space:]]*(?:(?:first|any)[[:space:]]+)?([0-9]{1,9})[[:space:]]*[(]'), '1') END,"
    " (SELECT (rolreplication OR rolsuper)::int FROM pg_roles WHERE rolname = current_user),"
    " has_function_privilege('pg_read_file(text)', 'execute')::int, current_setting('synchronous_commit'),"
    " (extract(epoch FROM current_setting('wal_sender_timeout')::interval) * 1000)::bigint"
    " FROM (SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint AS now_us OFFSET 0) AS clock";

// Servers without a WAL of their own (Amazon Aurora) refuse this statement. The timeline comes from the
// segment name, because the control file keeps the old timeline until the first checkpoint after a promotion.
constexpr std::string_view kLog =
    "SELECT pg_is_in_recovery()::int,"
    " CASE WHEN NOT pg_is_in_recovery() THEN pg_walfile_name(pg_current_wal_lsn()) END,"
    " CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_lsn() END,"
    " pg_last_wal_replay_lsn(),"
    " CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused()::int END";

constexpr std::string_view kIdentity =
    "SELECT s.system_identifier, r.min_recovery_end_timeline, c.timeline_id"
    " FROM pg_control_system() s, pg_control_recovery() r, pg_control_checkpoint() c";

constexpr std::string_view kReceiver =
    "SELECT status, received_tli, sender_host, sender_port,"
    " (extract(epoch FROM clock_timestamp() - last_msg_receipt_time) * 1000)::bigint, slot_name,"
    " coalesce(substring(conninfo FROM '(?:^| )application_name=([^ ]*)'),"
    "  substring(conninfo FROM '(?:^| )fallback_application_name=([^ ]*)')), latest_end_lsn"
    " FROM pg_stat_wal_receiver";

// Logical decoding (change capture, subscribers) always uses a slot.
constexpr std::string_view kSenders =
    "SELECT application_name, host(client_addr), state, (sync_state IN ('sync', 'quorum'))::int, replay_lsn,"
    " reply_time::text, slot_name, (slot_type = 'logical')::int, sync_state, flush_lsn"
    " FROM pg_stat_replication LEFT JOIN pg_replication_slots ON active_pid = pid"
    " ORDER BY application_name, client_addr LIMIT {}";

// A synchronized slot on a standby never has a receiver. Only the primary knows whether the slot is in use.
constexpr std::string_view kSlots =
    "SELECT slot_name, CASE WHEN NOT (pg_is_in_recovery() AND {synced}) THEN active::int END, {lost}::int,"
    " pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() "
    "END,"
    "  restart_lsn), coalesce(confirmed_flush_lsn, restart_lsn), (slot_type = 'logical')::int, {reason},"
    " {failover} FROM pg_replication_slots ORDER BY coalesce({lost}, false) DESC, restart_lsn NULLS LAST, "
    "slot_name"
    " LIMIT {most}";
// The setting is a list of identifiers, and a slot name has only lower-case letters, digits and underscores.
constexpr std::string_view kFailoverSlot =
    "CASE WHEN failover AND NOT pg_is_in_recovery() THEN"
    "  lower(translate(current_setting('synchronized_standby_slots', true), '\" ', '')) END,"
    " CASE WHEN failover AND active_pid IS NOT NULL THEN (SELECT"
    "  (wait_event = 'WaitForStandbyConfirmation')::int FROM pg_stat_get_activity(active_pid)) END";

// A procedure commits many times in one statement, and a transaction may be much older than its commit.
constexpr std::string_view kCommits =
    "SELECT pid, (extract(epoch FROM greatest(query_start, xact_start)) * 1000000)::bigint"
    " FROM pg_stat_get_activity(NULL)"
    " WHERE wait_event = 'SyncRep' AND current_setting('synchronous_standby_names') <> ''"
    " ORDER BY 2 LIMIT {}";

// Amazon Aurora refuses these functions, so they must not share a statement with the limits.
constexpr std::string_view kFlush =
    "SELECT CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_flush_lsn() END, pg_last_wal_receive_lsn(),"
    " CASE WHEN NOT pg_is_in_recovery() THEN"
    "  (txid_status(txid_snapshot_xmax(txid_current_snapshot()) - 1) = 'aborted')::int END";

// Wait events changed their case in versions 13 and 17. The server stops assigning IDs at a fixed distance
// from the wraparound, and ignores databases whose DROP was interrupted (datconnlimit -2).
constexpr std::string_view kActivity =
    "SELECT (extract(epoch FROM max(backend_start) FILTER (WHERE backend_type = 'checkpointer'))"
    "  * 1000000)::bigint,"
    " count(*) FILTER (WHERE lower(wait_event) IN"
    "  ('walwrite', 'walwritelock', 'walsync', 'walinitwrite', 'walinitsync')),"
    " count(*) FILTER (WHERE {data_wait}),"
    " (array_agg(pid || wait_event || query_start ORDER BY query_start, pid) FILTER (WHERE "
    "{data_wait}))[1:2],"
    " (max(xid_age) >= 2147483647 - {xids})::int, (max(multixact_age) >= 2147483647 - {multixacts})::int,"
    " (SELECT txid_snapshot_xmax(s) - (SELECT count(*) FROM txid_snapshot_xip(s))"
    "  FROM txid_current_snapshot() AS s), {changed_rows}, {sessions},"
    " CASE WHEN count(*) FILTER (WHERE {client} AND coalesce(state, '') NOT LIKE 'idle%') = 0 THEN"
    "  coalesce(sum((extract(epoch FROM state_change) * 1000000)::bigint % 1000000000000)"
    "   FILTER (WHERE {client}), 0) END,"
    " count(*) FILTER (WHERE application_name LIKE 'quorumwatch%' AND"
    "  strpos(query, 'quorumwatch.' || 'write_check') > 0), current_setting('cluster_name'),"
    " max(xid_age), max(multixact_age),"
    " count(*) FILTER (WHERE backend_type = 'client backend'), max(connection_limit),"
    " max(databases), sum((extract(epoch FROM query_start) * 1000)::bigint)"
    "  FILTER (WHERE backend_type = 'autovacuum worker'), {fullest_database}, {full_role}"
    " FROM pg_stat_get_activity(NULL),"
    " (SELECT max(age(datfrozenxid)) AS xid_age, max(mxid_age(datminmxid)) AS multixact_age,"
    "  count(*) FILTER (WHERE NOT datistemplate) AS databases,"
    "  current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int"
    "  - coalesce(current_setting('reserved_connections', true)::int, 0) AS connection_limit"
    "  FROM pg_database WHERE datconnlimit <> -2) AS limits";
// "USED LIMIT NAME". A limit of 0 closes a database on purpose.
constexpr std::string_view kFullestDatabase =
    "(SELECT concat_ws(' ', count(*), datconnlimit, datname) FROM pg_database, pg_stat_get_activity(NULL)"
    " WHERE datconnlimit > 0 AND datid = oid AND backend_type = 'client backend'"
    " GROUP BY datname, datconnlimit ORDER BY count(*)::float / datconnlimit DESC, datname LIMIT 1)";
// "USED LIMIT NAME". Superusers have no limit, and a limit of 1 keeps a job from running twice. The limit of
// the daemon's own role concerns no application.
constexpr std::string_view kFullRole =
    "(SELECT concat_ws(' ', count(*), rolconnlimit, rolname) FROM pg_roles, pg_stat_get_activity(NULL)"
    " WHERE rolconnlimit > 1 AND NOT rolsuper AND rolname <> session_user AND usesysid = oid"
    "  AND backend_type = 'client backend'"
    " GROUP BY rolname, rolconnlimit HAVING count(*) >= rolconnlimit ORDER BY rolname LIMIT 1)";
// Before version 15, this would make the server write its statistics to disk and wait for them.
constexpr std::string_view kChangedRows =
    "(SELECT sum(pg_stat_get_db_tuples_inserted(oid) + pg_stat_get_db_tuples_updated(oid)"
    " + pg_stat_get_db_tuples_deleted(oid)) FROM pg_database WHERE current_setting('track_counts')::bool)";
constexpr std::string_view kSessionCount =
    "(SELECT sum(pg_stat_get_db_sessions(oid)) FROM pg_database"
    " WHERE current_setting('track_counts')::bool)";
constexpr std::string_view kSubscriptions = "SELECT EXISTS (SELECT FROM pg_subscription)::int, {}";
// An apply worker that is not blocked requests a message after half of wal_receiver_timeout.
constexpr std::string_view kStoppedSubscriptions =
    "(SELECT string_agg(subname, ', ') FROM pg_subscription WHERE subenabled AND subname NOT IN"
    " (SELECT subname FROM pg_stat_subscription WHERE now() - last_msg_receipt_time <"
    "  coalesce(nullif(current_setting('wal_receiver_timeout'), '0'), '100 years')::interval))";
// One line for each subscription, as wire::parse_subscription_errors() reads it. Only a worker that copies a
// table has a relid. Version 19 renames sync_error_count. If neither name exists, the cast fails on purpose.
constexpr std::string_view kSubscriptionErrors =
    "SELECT string_agg(line, chr(10)) FROM (SELECT concat_ws(' ', s.oid, subenabled::int,"
    "  subdisableonerr::int, (s.oid IN (SELECT subid FROM pg_stat_subscription WHERE relid IS NOT "
    "NULL))::int,"
    "  apply_error_count, copy_errors, translate(s.subname, chr(10), ' ')) AS line"
    " FROM pg_subscription AS s JOIN pg_stat_subscription_stats AS stats ON subid = s.oid,"
    " LATERAL (SELECT coalesce(to_jsonb(stats) ->> 'sync_error_count',"
    "  to_jsonb(stats) ->> 'sync_table_error_count', 'no column sync_table_error_count')::bigint"
    "  AS copy_errors) AS renamed"
    " WHERE apply_error_count + copy_errors > 0 AND (subenabled OR subdisableonerr)"
    " ORDER BY apply_error_count + copy_errors DESC LIMIT 64) AS lines";
constexpr std::string_view kClientSession =
    "datid IS NOT NULL AND coalesce(backend_type, '') NOT IN ('autovacuum worker', 'walsender') AND"
    " application_name NOT LIKE 'quorumwatch%' AND application_name NOT LIKE 'Patroni%'";
// A bulk statement on an unlogged table can be in the same wait at every poll while it makes progress.
constexpr std::string_view kDataWait =
    "backend_type = 'client backend' AND wait_event IN ('DataFileWrite', 'DataFileExtend', 'extend')"
    " AND query !~* '^[[:space:]]*(copy|create|alter|vacuum|cluster|reindex|insert.*select.*from)'";

std::string_view invalidation_reason(int server_version) {
  if (server_version >= kVersion17) return "invalidation_reason";
  // Version 16 does not distinguish the causes of a conflict with recovery.
  if (server_version >= kVersion16) return "CASE WHEN conflicting THEN 'conflicting' ELSE 'wal_removed' END";
  return "'wal_removed'";
}

}  // namespace

std::vector<std::string> statements(int server_version, bool is_confirmation, bool has_subscriptions) {
  std::vector<std::string> out;
  for (const auto text : {kRole, kLog, kIdentity, kReceiver}) out.emplace_back(text);
  if (is_confirmation) return out;
  out.push_back(fmt::format(kSenders, kMaxRows + 1));
  out.push_back(
      fmt::format(kSlots, fmt::arg("synced", server_version < kVersion17 ? "false" : "synced"),
                  fmt::arg("lost", server_version < kVersion13 ? "NULL::boolean" : "(wal_status = 'lost')"),
                  fmt::arg("reason", invalidation_reason(server_version)),
                  fmt::arg("failover", server_version < kVersion17 ? "NULL, NULL" : kFailoverSlot),
                  fmt::arg("most", kMaxRows + 1)));
  out.push_back(fmt::format(kCommits, kMaxRows));
  out.emplace_back(kFlush);
  const bool is_old = server_version < kVersion14;
  out.push_back(fmt::format(kActivity, fmt::arg("data_wait", kDataWait), fmt::arg("client", kClientSession),
                            fmt::arg("fullest_database", kFullestDatabase), fmt::arg("full_role", kFullRole),
                            fmt::arg("sessions", server_version < kVersion15 ? "NULL" : kSessionCount),
                            fmt::arg("changed_rows", server_version < kVersion15 ? "NULL" : kChangedRows),
                            fmt::arg("xids", is_old ? 1'000'000 : 3'000'000),
                            fmt::arg("multixacts", is_old ? 100 : 3'000'000)));
  out.push_back(fmt::format(kSubscriptions, has_subscriptions ? kStoppedSubscriptions : "NULL"));
  if (has_subscriptions && server_version >= kVersion15) out.emplace_back(kSubscriptionErrors);
  return out;
}

// A segment's name is its timeline, the upper half of its position, and its number within that half.
std::string oldest_wal_statement() {
  return "SELECT ('x' || left(oldest, 8))::bit(32)::bigint * 4294967296 + ('x' || right(oldest, "
         "8))::bit(32)::bigint"
         " * pg_size_bytes(current_setting('wal_segment_size'))"
         " FROM (SELECT min(right(name, 16) COLLATE \"C\") AS oldest FROM pg_ls_waldir()"
         "  WHERE name ~ '^[0-9A-F]{24}$') AS segments";
}

}  // namespace qw::probes::postgres
