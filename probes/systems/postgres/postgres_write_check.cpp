#include "probes/systems/postgres/postgres_write_check.hpp"

#include <fmt/format.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "daemon/core/base/error_codes.hpp"

namespace qw::probes {
namespace {

// Needs no object and changes no row, so no publication, trigger or lock applies to it.
constexpr std::string_view kCheckedWrite =
    "DO /* quorumwatch.write_check */ $$BEGIN"
    " IF pg_is_in_recovery() OR (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint <> {}"
    " THEN RAISE 'the server has changed since the probe' USING errcode = '40000'; END IF;"
    " IF current_setting('transaction_read_only')::bool THEN RAISE read_only_sql_transaction; END IF;"
    " IF 2 * count(*) > current_setting('max_connections')::int FROM pg_stat_get_activity(NULL)"
    " WHERE application_name = 'quorumwatch' THEN RAISE too_many_connections; END IF;"
    // WAL is preallocated, so a commit succeeds on a full disk. These rows spill to a temporary file.
    " PERFORM set_config('work_mem', '64kB', true), set_config('temp_tablespaces', '', true);"
    " PERFORM count(*) FROM generate_series(1, 3000);"
    // A commit waits for the disk and for standbys only if its transaction has written WAL. The message is
    // rolled back, so logical decoding does not deliver it.
    " BEGIN PERFORM pg_logical_emit_message(true, 'quorumwatch', ''); RAISE SQLSTATE 'QW000';"
    " EXCEPTION WHEN SQLSTATE 'QW000' THEN END;"
    " END$$";
constexpr std::string_view kReadOnlyTransaction = "25006";
constexpr std::string_view kReadOnlySource =
    "SELECT source FROM pg_settings WHERE name = 'default_transaction_read_only'";

struct PostgresWriter {
  PostgresWriter(const PostgresConnection& probe, std::uint64_t started)
      : connection(probe.sibling(turns, "write check")), statement(fmt::format(kCheckedWrite, started)) {}

  HandshakeTurns turns;
  PostgresConnection connection;
  std::string statement;
};

CheckResult postgres_connection_failure(const Error& error) {
  // A server that is recovering from a crash rejects the clients too.
  if (error.code() == "57P03") return CheckResult::unavailable(error.message());
  if (error.code() == "53300" || error.code() == kPostgresOwnLimit)
    return CheckResult::impossible(GapReason::limit, error.message());
  if (error.code() == codes::kDiskFull) return CheckResult::disk_full(error.message());
  return CheckResult::from(error);
}

CheckResult explain_postgres_read_only(const Result<PostgresTable>& table) {
  if (!table || table->size() != 1 || table->front().size() != 1)
    return CheckResult::skipped("the transaction is read-only");
  const auto& source = table->front().front();
  if (source == "user" || source == "database user") {
    return CheckResult::impossible(GapReason::permission,
                                   "the role is read-only: reset its default_transaction_read_only");
  }
  return CheckResult::refused("default_transaction_read_only is on for the database or the server");
}

Task<CheckResult> check_postgres_write(std::shared_ptr<PostgresWriter> writer, SteadyTime deadline) {
  const PostgresStatements statements = [&writer](int /*version*/) { return std::vector{writer->statement}; };
  const auto exchange = co_await writer->connection.exchange(statements, deadline);
  if (!exchange) co_return postgres_connection_failure(exchange.error());
  const auto& table = exchange->answers.front().table;
  if (table) co_return CheckResult::succeeded();

  auto result = postgres_write_failure(table.error());
  if (table.error().code() == kReadOnlyTransaction) {
    const auto source = co_await writer->connection.query(std::string(kReadOnlySource), deadline);
    result = explain_postgres_read_only(source);
  }
  // A session keeps the role's and the database's settings from its start.
  writer->connection.close();
  co_return result;
}

}  // namespace

WriteCheck::Write make_postgres_write(const PostgresConnection& probe, std::uint64_t started) {
  return std::bind_front(&check_postgres_write, std::make_shared<PostgresWriter>(probe, started));
}

CheckResult postgres_write_failure(const Error& error) {
  const auto& state = error.code();
  if (state.starts_with("42")) {
    return CheckResult::impossible(
        state == "42501" ? GapReason::permission : GapReason::missing,
        error.message() + ": the role needs USAGE on plpgsql and EXECUTE on pg_logical_emit_message");
  }
  if (state == "53300") {
    return CheckResult::harmful("quorumwatch daemons hold more than half of max_connections",
                                "probe this target from fewer daemons, and give the role a CONNECTION LIMIT");
  }
  if (state == "53400") {
    return CheckResult::impossible(GapReason::permission,
                                   error.message() + ": raise the role's temp_file_limit to 1MB");
  }

  // Insufficient resources, exhausted IDs, I/O errors and corrupted data.
  if (state == codes::kDiskFull) return CheckResult::disk_full(error.message());
  if (state.starts_with("53") || state.starts_with("54") || state.starts_with("58") ||
      state.starts_with("XX"))
    return CheckResult::refused(error.message());
  if (state.starts_with("40")) return CheckResult::skipped(error.message());
  // A timeout or a cancelled statement.
  if (state.starts_with("57") || state == "55P03") return CheckResult::unavailable(error.message());
  return CheckResult::impossible(GapReason::unavailable, error.message());
}

}  // namespace qw::probes
