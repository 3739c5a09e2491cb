#include "probes/systems/postgres/postgres_writes.hpp"

#include <utility>

namespace qw::probes {

ClientWrites PostgresWrites::observe(const PostgresSaid& server, bool has_write_check) {
  using enum ClientWrites;
  if (!server.told_all) return unreported;
  const auto& now = server.activity;
  const auto before = std::exchange(transactions_, now.write_transactions);
  const bool was_standby = std::exchange(was_standby_, server.in_recovery);
  const bool restarted = std::exchange(started_, server.started) != server.started;
  // The end of the write check's session is a transaction too: it drops a temporary table.
  const auto changed = std::exchange(had_write_check_, has_write_check) || has_write_check ? possible : some;
  if (server.in_recovery) {
    rows_as_standby_ = now.changed_rows;
    return unreported;
  }
  if (restarted || !now.changed_rows) rows_as_standby_.reset();
  // Replay counts transactions but not rows, so only rows show a write between the promotion and this poll.
  // A session reports them up to some seconds late.
  if (rows_as_standby_ && rows_as_standby_ != now.changed_rows) {
    rows_as_standby_.reset();
    return changed;
  }
  if (!before || !now.write_transactions) return possible;
  if (before == now.write_transactions || (was_standby && rows_as_standby_)) return none;
  return was_standby || restarted ? possible : changed;
}

}  // namespace qw::probes
