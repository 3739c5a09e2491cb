#include "probes/systems/mysql/mysql_lock_waits.hpp"

#include <fmt/format.h>

#include <utility>

#include "daemon/core/base/text.hpp"
#include "probes/common/members/optional_requests.hpp"
#include "probes/systems/mysql/mysql_errors.hpp"

namespace qw::probes {
namespace {

/// Servers can log each denied query.
constexpr Nanoseconds kLockWaitsCheckPause = std::chrono::minutes(10);
/// Two writers and the probe.
constexpr std::uint64_t kFewestRunningThreads = 3;

/// The query holds a lock itself, so `listed` is 0 only if the locks are not instrumented.
constexpr std::string_view kMysqlLockWaits =
    "SELECT COUNT(*) AS listed,"
    " SUM(OBJECT_TYPE IN ('GLOBAL','COMMIT') AND LOCK_TYPE = 'INTENTION_EXCLUSIVE' AND LOCK_STATUS = "
    "'PENDING')"
    " AS waiting, SUM(OBJECT_TYPE IN ('GLOBAL','COMMIT') AND LOCK_TYPE <> 'INTENTION_EXCLUSIVE') AS blocking"
    " FROM performance_schema.metadata_locks";
/// Without the privilege PROCESS, the list omits the sessions of other users, but INNODB_CMP is denied.
constexpr std::string_view kMariadbLockWaits =
    "SELECT (SELECT COUNT(*) + 1 FROM information_schema.INNODB_CMP) AS listed, COUNT(*) AS waiting"
    " FROM information_schema.PROCESSLIST"
    " WHERE STATE IN ('Waiting for backup lock','Waiting for global read lock','Waiting for commit lock')";

/// Changes whenever the server writes a row. MySQL's Handler_write also counts internal temporary tables.
std::string count_changes(const MysqlState& state) {
  const auto& values = state.values;
  const bool mariadb = state.is_mariadb();
  return sanitize(fmt::format("{} {} {} {} {} {}", values[mariadb ? "handler_write" : "innodb_rows_inserted"],
                              values[mariadb ? "handler_update" : "innodb_rows_updated"],
                              values[mariadb ? "handler_delete" : "innodb_rows_deleted"],
                              values["key_write_requests"], values["binlog_cache_use"],
                              values["binlog_stmt_cache_use"]));
}

}  // namespace

Task<void> MysqlLockWaits::add_facts(const MysqlAnswer& primary, MysqlConnection& connection, Facts& into,
                                     SteadyTime deadline) {
  const auto running = parse_uint64(primary.state.values["threads_running"]);
  if (!running) co_return;
  PendingWork work{.member = primary.member,
                   .asked = primary.times,
                   .essential = true,
                   .what = "writers wait for a lock on the whole server, such as that of a backup",
                   .progress = count_changes(primary.state),
                   .may_be_routine = true,
                   .needs_progress = true};
  const bool stands_still = std::exchange(changes_, work.progress) == work.progress;
  has_waited_ = has_waited_ && stands_still;
  const bool is_suspected =
      obstacle_.empty() && stands_still && (has_waited_ || *running >= kFewestRunningThreads);
  if (is_suspected || primary.times.received >= next_check_)
    co_await count(primary, connection, work, into, deadline);
  into.pending_work.push_back(std::move(work));
}

Task<void> MysqlLockWaits::count(const MysqlAnswer& primary, MysqlConnection& connection, PendingWork& work,
                                 Facts& into, SteadyTime deadline) {
  const bool mariadb = primary.state.is_mariadb();
  const auto statement = mariadb ? kMariadbLockWaits : kMysqlLockWaits;
  if (connection.is_hanging(statement)) co_return;
  next_check_ = primary.times.received + kLockWaitsCheckPause;
  const auto answer = co_await connection.query(std::string(statement), deadline);
  if (!answer || (!answer->rows && !is_mysql_denial(answer->rows.error()))) {
    into.warnings.push_back(failed_request(GapPart::alarms, "the sessions that wait for a lock",
                                           answer ? answer->rows.error() : answer.error(), primary.member));
    co_return;
  }
  if (!answer->rows) {
    obstacle_ = mariadb ? "the privilege PROCESS" : "SELECT on performance_schema.metadata_locks";
    co_return;
  }

  const auto row = answer->rows->empty() ? wire::SqlRow() : answer->rows->front();
  const bool is_instrumented = parse_uint64(row["listed"]) > 0U;
  obstacle_ = is_instrumented ? "" : "the Performance Schema's instrument wait/lock/metadata/sql/mdl";
  work.waiting = parse_uint64(row["waiting"]).value_or(0);
  work.is_unblocked = is_instrumented && row["blocking"] == "0";
  // MariaDB does not show the holder of the lock, so only a write shows that it is gone.
  has_waited_ = !mariadb && !work.is_unblocked && (has_waited_ || work.waiting > 0);
}

}  // namespace qw::probes
