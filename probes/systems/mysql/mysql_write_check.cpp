#include "probes/systems/mysql/mysql_write_check.hpp"

#include "daemon/core/base/text.hpp"

namespace qw::probes {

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
    case 1041:  // ER_OUT_OF_RESOURCES
    case 1114:  // ER_RECORD_FILE_FULL
    case 1598:  // ER_BINLOG_LOGGING_IMPOSSIBLE
    case 1637:  // ER_TOO_MANY_CONCURRENT_TRXS
    case 1775:  // ER_GNO_EXHAUSTED
    case 1792:  // ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION
    case 1874:  // ER_INNODB_READ_ONLY
    case 1881:  // ER_INNODB_FORCED_RECOVERY
    case 1047:  // ER_UNKNOWN_COM_ERROR: a Galera node outside the primary component
      return CheckResult::refused(error.message());
    default:
      return CheckResult::unavailable(error.message());
  }
}

Task<CheckResult> check_mysql_write(std::shared_ptr<MysqlConnection> server, SteadyTime deadline) {
  auto reply =
      co_await server->query("REPLACE INTO quorumwatch.write_check VALUES (1, UTC_TIMESTAMP(6))", deadline);
  // The server's default may be autocommit=0.
  if (reply && reply->rows) reply = co_await server->query("COMMIT", deadline);
  if (!reply) co_return CheckResult::from(reply.error());
  co_return reply->rows ? CheckResult::succeeded() : mysql_write_failure(reply->rows.error());
}

}  // namespace qw::probes
