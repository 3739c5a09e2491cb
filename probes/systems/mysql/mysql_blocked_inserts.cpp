#include "probes/systems/mysql/mysql_blocked_inserts.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "daemon/core/base/text.hpp"

namespace qw::probes {

std::optional<MysqlBlockedInserts::Counters> MysqlBlockedInserts::read(const MysqlState& state) {
  // The limit keeps the sums and differences in range.
  const auto number = [&state](std::string_view name) {
    return static_cast<std::int64_t>(parse_uint64(state.values[name]).value_or(0) % (1ULL << 56U));
  };
  // MySQL's Handler_write also counts internal temporary tables, such as that of SHOW STATUS.
  const bool mariadb = state.is_mariadb();
  const std::string_view inserted = mariadb ? "handler_write" : "innodb_rows_inserted";
  if (state.values[inserted].empty() || state.values["threads_running"].empty()) return std::nullopt;
  return Counters{.statements = number("com_insert"),
                  .rows = number(inserted),
                  .changes = number(inserted) + number(mariadb ? "handler_update" : "innodb_rows_updated") +
                             number(mariadb ? "handler_delete" : "innodb_rows_deleted") +
                             number("key_write_requests") + number("binlog_cache_use") +
                             number("binlog_stmt_cache_use"),
                  .threads = number("threads_running") - number("innodb_row_lock_current_waits")};
}

void MysqlBlockedInserts::observe(const MysqlAnswer& answer, Facts& into) {
  const auto now = read(answer.state);
  if (!now) return;
  const auto last = std::exchange(last_, now).value_or(*now);
  if (now->changes != last.changes || before_.threads == 0) before_ = last;
  const auto waiting = std::min((now->statements - before_.statements) - (now->rows - before_.rows),
                                now->threads - before_.threads);
  if (waiting <= 0) {
    before_ = *now;
    return;
  }
  into.pending_work.push_back({.member = answer.member,
                               .asked = answer.times,
                               .essential = true,
                               .what = "inserts wait, for example for the global read lock of a backup",
                               .waiting = static_cast<std::uint64_t>(waiting),
                               .progress = std::to_string(now->changes),
                               .may_be_routine = true});
}

}  // namespace qw::probes
