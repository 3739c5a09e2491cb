#include "probes/systems/mysql/mysql_blocked_inserts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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
  const auto standstill = std::exchange(standstill_, std::nullopt);
  if (standstill && standstill->changes == now->changes) before_ = *standstill;
  const auto waiting = std::min((now->statements - before_.statements) - (now->rows - before_.rows),
                                now->threads - before_.threads);
  if (waiting <= 0) {
    before_ = *now;
    return;
  }
  if (now->changes == last.changes) {
    standstill_ = before_;
    standstill_->changes = now->changes;
  }
  into.pending_work.push_back({.member = answer.member,
                               .asked = answer.times,
                               .essential = true,
                               .what = "inserts wait, for example for the global read lock of a backup",
                               .waiting = static_cast<std::uint64_t>(waiting),
                               .progress = std::to_string(now->changes),
                               .may_be_routine = true});
}

std::string MysqlBlockedInserts::bookmark() const {
  if (!standstill_) return "";
  return fmt::format("{},{},{},{}", standstill_->statements, standstill_->rows, standstill_->changes,
                     standstill_->threads);
}

void MysqlBlockedInserts::restore(std::string_view bookmark) {
  std::vector<std::int64_t> numbers;
  for (const auto field : split(bookmark, ',')) {
    const auto number = parse_int64(field);
    // The limit keeps the differences in range.
    if (!number || *number < 0 || *number > std::int64_t{1} << 60U) return;
    numbers.push_back(*number);
  }
  if (numbers.size() != 4) return;
  standstill_ = {.statements = numbers[0], .rows = numbers[1], .changes = numbers[2], .threads = numbers[3]};
}

}  // namespace qw::probes
