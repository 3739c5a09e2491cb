#include "probes/systems/mysql/mysql_write_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <limits>
#include <utility>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/systems/mysql/mysql_errors.hpp"

namespace qw::probes {
namespace {

constexpr std::string_view kMysqlSessionVariables =
    "SHOW VARIABLES WHERE Variable_name IN ('server_uuid','server_id','aurora_server_id','wsrep_node_name',"
    "'hostname','port','datadir','read_only','autocommit','wsrep_on','group_replication_group_name',"
    "'group_replication_single_primary_mode')";
// A user can see its own threads without a privilege. A global lock has another state.
constexpr std::string_view kMysqlRunningChecks =
    "SELECT id FROM information_schema.processlist WHERE info LIKE 'REPLACE INTO quorumwatch.%' AND "
    "coalesce(state, '') NOT LIKE 'Waiting for table%lock' LIMIT 1";
constexpr std::string_view kMysqlTableInUse =
    "SHOW OPEN TABLES FROM quorumwatch WHERE `Table` = 'write_check' AND In_use > 0";
// Replication filters go by a statement's default database, so the write needs the same one as the CREATE
// TABLE had. The setup of release 0.3.0 selected no database and set no comment.
constexpr std::string_view kMysqlNeedsDatabase =
    "SELECT 1 FROM information_schema.tables WHERE table_schema = 'quorumwatch' AND table_name = "
    "'write_check' "
    "AND table_comment = 'quorumwatch' AND database() IS NULL";

struct MysqlWriter {
  MysqlConnection connection;
  std::shared_ptr<const MysqlPolledServer> polled;
  bool is_new = true;
};

/// Each server has its own row, so that neither two sources of a replica nor two nodes of a group conflict.
/// Release 0.3.0 writes row 1.
std::string mysql_check_statement(std::string_view identity) {
  constexpr std::uint64_t kRowIds = std::numeric_limits<std::int32_t>::max() - 1;
  return fmt::format("REPLACE INTO quorumwatch.write_check VALUES ({}, UTC_TIMESTAMP(6))",
                     2 + stable_hash(identity) % kRowIds);
}

CheckResult mysql_statement_result(const Result<SqlAnswer>& reply) {
  if (!reply) return CheckResult::from(reply.error());
  return reply->rows ? CheckResult::succeeded() : mysql_write_failure(reply->rows.error());
}

bool has_mysql_rows(const Result<SqlAnswer>& reply) {
  return reply && reply->rows && !reply->rows->empty();
}

/// The table is locked if it stays in use while no daemon writes to it.
Task<Result<bool>> is_check_table_locked(std::shared_ptr<MysqlWriter> writer, SteadyTime deadline) {
  static constexpr std::string_view kSteps[] = {kMysqlTableInUse, kMysqlRunningChecks, kMysqlTableInUse};
  for (const auto statement : kSteps) {
    const auto reply = co_await writer->connection.execute(std::string(statement), deadline);
    if (!reply) co_return std::unexpected(reply.error());
    if (!reply->rows || has_mysql_rows(reply) != (statement == kMysqlTableInUse)) co_return false;
  }
  co_return true;
}

/// Succeeds if the write may be sent over the open connection.
Task<CheckResult> prepare_mysql_session(std::shared_ptr<MysqlWriter> writer, SteadyTime deadline) {
  auto& connection = writer->connection;
  auto reply = co_await connection.execute(std::string(kMysqlSessionVariables), deadline);
  if (!reply || !reply->rows) co_return mysql_statement_result(reply);
  MysqlState server;
  for (const auto& row : *reply->rows) server.values.values[lower_case(row["variable_name"])] = row["value"];

  // A name or a virtual IP address may have moved between the probe's login and this connection's.
  if (server.identity() != writer->polled->identity) {
    connection.close();
    co_return CheckResult::skipped("the server has changed since the probe");
  }
  // The user may have a privilege that overrides read_only.
  if (!server.is_writable()) co_return CheckResult::skipped("the server is read-only");

  // In a multi-primary cluster, appliers use the table too, and the check can move to another node.
  if (writer->is_new && !server.has_no_leader()) {
    const auto locked = co_await is_check_table_locked(writer, deadline);
    if (!locked) co_return CheckResult::from(locked.error());
    if (*locked) {
      co_return CheckResult::impossible(
          GapReason::unavailable,
          "another session has locked quorumwatch.write_check: exclude the table from that job");
    }
    writer->is_new = false;
  }

  reply = co_await connection.execute(std::string(kMysqlNeedsDatabase), deadline);
  if (has_mysql_rows(reply)) reply = co_await connection.execute("USE quorumwatch", deadline);
  if (!reply || !reply->rows) co_return mysql_statement_result(reply);

  // With a separate COMMIT, a daemon that is cut off would leave a transaction open.
  if (server.is_on("autocommit")) co_return CheckResult::succeeded();
  reply = co_await connection.execute("SET autocommit = 1", deadline);
  co_return mysql_statement_result(reply);
}

Task<CheckResult> check_mysql_write(std::shared_ptr<MysqlWriter> writer, SteadyTime deadline) {
  const auto statement = mysql_check_statement(writer->polled->identity);
  const auto connected = co_await writer->connection.connect_for(statement, deadline);
  if (!connected) co_return CheckResult::from(connected.error());
  auto prepared = co_await prepare_mysql_session(writer, deadline);
  if (prepared.outcome != ServiceOutcome::succeeded) co_return prepared;

  const auto reply = co_await writer->connection.execute(statement, deadline);
  if (!reply || reply->rows) co_return mysql_statement_result(reply);
  // A trigger on the table can put any data into the server's message.
  const auto& error = reply->rows.error();
  co_return mysql_write_failure(
      error.reworded(describe_mysql_error(parse_uint64(error.code()).value_or(0), error.message())));
}

bool has_stopped_at_the_check(const MysqlAnswer& answer) {
  const auto& channels = answer.state.channels;
  return channels && std::ranges::any_of(*channels, [](const ReplicationChannel& channel) {
           return !channel.applies && channel.error.contains(kMysqlCheckTable);
         });
}

}  // namespace

WriteCheck::Write make_mysql_write(const MysqlConnection& probe,
                                   std::shared_ptr<const MysqlPolledServer> polled) {
  return std::bind_front(&check_mysql_write,
                         std::make_shared<MysqlWriter>(MysqlWriter{probe.for_writes(), std::move(polled)}));
}

WriteRoute mysql_write_route(std::span<const MysqlAnswer> answers, const Facts& facts) {
  if (const auto replica = std::ranges::find_if(answers, has_stopped_at_the_check);
      replica != answers.end()) {
    return WriteRoute::none(CheckResult::harmful(
        fmt::format("{} cannot apply the check's writes", replica->member),
        "add quorumwatch.% to that replica's replicate_wild_ignore_table, and restart replication"));
  }
  if (std::ranges::none_of(answers, &MysqlState::has_no_leader, &MysqlAnswer::state))
    return WriteRoute::leader();

  std::vector<std::string> preferred, serving, galera_nodes;
  for (const auto& [member, times, state] : answers) {
    // Unlike a member that has left a replication group, a Galera node cannot commit alone.
    if (state.is_galera()) galera_nodes.push_back(member);
    const auto view = std::ranges::find(facts.views, member, &ClusterView::member);
    if (!state.has_no_leader() || view == facts.views.end() || view->serving != true || !state.is_writable())
      continue;
    serving.push_back(member);
    // Load balancers avoid a node that is a donor or is desynchronised for a backup.
    if (state.values["wsrep_local_state"] != "2") preferred.push_back(member);
  }
  if (serving.empty()) return WriteRoute::any_of(std::move(galera_nodes));
  return WriteRoute::any_of(std::move(preferred.empty() ? serving : preferred));
}

CheckResult mysql_write_failure(const Error& error) {
  const auto not_set_up = [&error](GapReason reason) {
    return CheckResult::impossible(
        reason, error.message() + ": run the write check's setup from the MySQL page of the manual");
  };
  switch (parse_uint64(error.code()).value_or(0)) {
    case 1044:  // ER_DBACCESS_DENIED_ERROR
    case 1142:  // ER_TABLEACCESS_DENIED_ERROR
      return not_set_up(GapReason::permission);
    case 1049:  // ER_BAD_DB_ERROR
    case 1136:  // ER_WRONG_VALUE_COUNT_ON_ROW
    case 1146:  // ER_NO_SUCH_TABLE
      return not_set_up(GapReason::missing);
    case 1213:  // ER_LOCK_DEADLOCK: a conflict with another daemon's write
    case 3101:  // ER_TRANSACTION_ROLLBACK_DURING_COMMIT: the same in Group Replication
    case 1290:  // ER_OPTION_PREVENTS_STATEMENT: the server has just become read-only
      return CheckResult::skipped(error.message());
    case 1021:  // ER_DISK_FULL
      return CheckResult::disk_full(error.message());
    case 3:     // EE_WRITE
    case 1026:  // ER_ERROR_ON_WRITE
    case 1030:  // ER_GET_ERRNO
    case 1036:  // ER_OPEN_AS_READONLY
    case 1037:  // ER_OUTOFMEMORY
    case 1041:  // ER_OUT_OF_RESOURCES
    case 1114:  // ER_RECORD_FILE_FULL
    case 1598:  // ER_BINLOG_LOGGING_IMPOSSIBLE
    case 1637:  // ER_TOO_MANY_CONCURRENT_TRXS
    case 1775:  // ER_GNO_EXHAUSTED
    case 1792:  // ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION
    case 1836:  // ER_READ_ONLY_MODE
    case 1874:  // ER_INNODB_READ_ONLY
    case 1881:  // ER_INNODB_FORCED_RECOVERY
    case 1047:  // ER_UNKNOWN_COM_ERROR: a Galera node outside the primary component
      return CheckResult::refused(error.message());
    case 1053:  // ER_SERVER_SHUTDOWN
    case 1105:  // ER_UNKNOWN_ERROR
    case 1180:  // ER_ERROR_DURING_COMMIT
    case 1205:  // ER_LOCK_WAIT_TIMEOUT
    case 1297:  // ER_GET_TEMPORARY_ERRMSG
    case 1317:  // ER_QUERY_INTERRUPTED
    case 1534:  // ER_BINLOG_ROW_LOGGING_FAILED
    case 1927:  // ER_CONNECTION_KILLED
    case 1969:  // ER_STATEMENT_TIMEOUT
    case 3100:  // ER_RUN_HOOK_ERROR: Group Replication has rejected the commit
    case 3796:  // ER_GRP_TRX_CONSISTENCY_NOT_ALLOWED
    case 3797:  // ER_GRP_TRX_CONSISTENCY_BEFORE
    case 4031:  // ER_CLIENT_INTERACTION_TIMEOUT
      return CheckResult::unavailable(error.message());
    default:
      // Other errors concern the check's table or account: a trigger, a changed column or a quota.
      auto refusal = CheckResult::refused(error.message());
      if (refusal.disk != DiskFault::none) return refusal;
      return CheckResult::impossible(GapReason::unavailable, error.message());
  }
}

}  // namespace qw::probes
