#include "probes/systems/postgres/postgres_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "daemon/core/base/text.hpp"
#include "probes/systems/postgres/postgres_statements.hpp"
#include "probes/systems/postgres/postgres_unsupported.hpp"
#include "probes/systems/postgres/wire/postgres_text.hpp"

namespace qw::probes {
namespace {

using namespace postgres;

// Names come from others; labels and memory are bounded.
constexpr std::size_t kLongestName = 64;
constexpr std::string_view kLockNotAvailable = "55P03";
constexpr std::string_view kCancelled = "57014";  // it took too long, and says nothing about the server
/// Amazon Aurora can also refuse its WAL functions with this code (object_not_in_prerequisite_state).
constexpr std::string_view kWalUnavailable = "55000";

/// One row, by column. A column that is not there is null.
class Row {
 public:
  explicit Row(const PostgresRow& row) : row_(row) {}
  std::optional<std::string_view> text(std::size_t column) const {
    if (column >= row_.size() || !row_[column]) return std::nullopt;
    return *row_[column];
  }
  std::string name(std::size_t column) const { return sanitize(text(column).value_or(""), kLongestName); }
  std::optional<std::uint64_t> number(std::size_t column) const {
    return parse_uint64(text(column).value_or(""));
  }
  std::optional<std::uint64_t> lsn(std::size_t column) const {
    return wire::parse_lsn(text(column).value_or(""));
  }
  bool flag(std::size_t column) const { return number(column) == 1; }
  /// Of milliseconds; what is less than nothing (a clock that was set) is nothing.
  std::optional<Nanoseconds> milliseconds(std::size_t column) const {
    const auto value = parse_int64(text(column).value_or(""));
    constexpr std::int64_t kMost = std::int64_t{1'000'000'000} * 1000;
    if (!value) return std::nullopt;
    return std::chrono::milliseconds(std::clamp<std::int64_t>(*value, 0, kMost));
  }

 private:
  const PostgresRow& row_;
};

std::optional<WallTime> wall_time(std::optional<std::uint64_t> microseconds) {
  constexpr std::uint64_t kMost = UINT64_MAX / 2 / 1000;
  if (!microseconds || *microseconds > kMost) return std::nullopt;
  return WallTime(std::chrono::microseconds(static_cast<std::int64_t>(*microseconds)));
}

Result<void> read_role(const PostgresTable& table, PostgresSaid& into) {
  using Column = RoleColumn;
  if (table.size() != 1) return fail(ErrorKind::protocol, "expected one row from the role query");
  const Row row(table.front());
  if (!row.number(Column::in_recovery)) {
    return fail(ErrorKind::protocol, "the server did not report whether it is in recovery");
  }
  into.in_recovery = row.flag(Column::in_recovery);
  into.read_only = !into.in_recovery && row.flag(Column::read_only);
  into.started = row.number(Column::started).value_or(0);
  into.port = row.number(Column::port).value_or(0);
  into.clock = wall_time(row.number(Column::clock));
  into.user = row.name(Column::user);
  into.may_read_statistics = row.flag(Column::may_read_statistics);
  if (row.number(Column::fed_by_archive)) into.fed_by_archive = row.flag(Column::fed_by_archive);
  into.apply_delay = row.milliseconds(Column::apply_delay).value_or(Nanoseconds{});
  into.receiver_timeout = row.milliseconds(Column::receiver_timeout).value_or(Nanoseconds{});
  into.status_interval = row.milliseconds(Column::status_interval).value_or(Nanoseconds{});
  into.segment_size = row.number(Column::segment_size).value_or(0);
  if (const auto wanted = row.number(Column::synchronous_wanted)) {
    into.synchronous_wanted =
        static_cast<unsigned>(std::min<std::uint64_t>(*wanted, std::numeric_limits<int>::max()));
  }
  into.may_replicate = row.flag(Column::may_replicate);
  into.may_read_files = row.flag(Column::may_read_files);
  into.synchronous_commit = row.name(Column::synchronous_commit);
  into.sender_timeout = row.milliseconds(Column::sender_timeout).value_or(Nanoseconds{});
  return {};
}

Result<void> read_log(const PostgresTable& table, PostgresSaid& into) {
  using Column = LogColumn;
  if (table.size() != 1) return fail(ErrorKind::protocol, "expected one row from the WAL position query");
  const Row row(table.front());
  // It may have been promoted since it told its role.
  into.in_recovery = row.flag(Column::in_recovery);
  into.written = row.lsn(Column::written);
  into.replayed = row.lsn(Column::replayed);
  into.timeline = wire::timeline_of_segment(row.text(Column::segment).value_or(""));
  if (row.number(Column::paused)) into.replay_paused = row.flag(Column::paused);
  if (!into.in_recovery && (!into.written || !into.timeline)) {
    return fail(ErrorKind::protocol, "the primary reported no WAL position or timeline");
  }
  return {};
}

void read_identity(const PostgresTable& table, PostgresSaid& into) {
  using Column = IdentityColumn;
  if (table.size() != 1) return;
  const Row row(table.front());
  into.system = row.name(Column::system);
  const auto timeline = std::max(row.number(Column::recovery_timeline).value_or(0),
                                 row.number(Column::checkpoint_timeline).value_or(0));
  if (timeline > 0) into.known_timeline = timeline;
}

void read_receiver(const PostgresTable& table, PostgresSaid& into) {
  using Column = ReceiverColumn;
  if (table.empty()) return;
  const Row row(table.front());
  // Without pg_read_all_stats there is the row, and nothing in it.
  if (!row.text(Column::status)) {
    into.hidden.push_back("receiver");
    return;
  }
  into.receiver =
      PostgresReceiver{.status = row.name(Column::status),
                       .timeline = row.number(Column::timeline),
                       .sender_host = row.name(Column::sender_host),
                       .sender_port = static_cast<std::uint16_t>(row.number(Column::sender_port).value_or(0)),
                       .silent_for = row.milliseconds(Column::silent_for),
                       .slot = row.name(Column::slot),
                       .application = row.name(Column::application),
                       .sender_end = row.lsn(Column::sender_end)};
  if (into.receiver->timeline == 0) into.receiver->timeline.reset();
}

void read_senders(const PostgresTable& table, PostgresSaid& into) {
  using Column = SenderColumn;
  for (const PostgresRow& one : table) {
    const Row row(one);
    if (!row.text(Column::state)) {
      into.hidden.push_back("senders");
      into.senders.clear();
      return;
    }
    into.senders.push_back({.application = row.name(Column::application),
                            .address = row.name(Column::address),
                            .state = row.name(Column::state),
                            .synchronous = row.flag(Column::synchronous),
                            .replayed = row.lsn(Column::replayed),
                            .replied = row.name(Column::replied),
                            .slot = row.name(Column::slot),
                            .logical = row.flag(Column::logical),
                            .eligible = row.text(Column::sync_state).value_or("async") != "async",
                            .preferred = row.text(Column::sync_state) == "sync",
                            .flushed = row.lsn(Column::flushed)});
  }
}

void read_slots(const PostgresTable& table, PostgresSaid& into) {
  using Column = SlotColumn;
  for (const PostgresRow& one : table) {
    const Row row(one);
    const auto bytes = parse_int64(row.text(Column::retained).value_or(""));
    PostgresSlot slot{.name = row.name(Column::name), .active = {}, .lost = {}, .retained = {}};
    if (row.number(Column::active)) slot.active = row.flag(Column::active);
    if (row.number(Column::lost)) slot.lost = row.flag(Column::lost);
    // A standby that has replayed less than the slot needs retains nothing for it.
    // An invalidated slot keeps its last position, but retains nothing.
    if (bytes && slot.lost != true)
      slot.retained = static_cast<std::uint64_t>(std::max<std::int64_t>(*bytes, 0));
    slot.confirmed = row.lsn(Column::confirmed);
    slot.logical = row.flag(Column::logical);
    if (slot.lost == true) slot.invalidation_reason = row.name(Column::reason);
    for (const auto name : split(row.text(Column::standby_slots).value_or(""), ',')) {
      if (!name.empty() && slot.standby_slots.size() < kMaxRows)
        slot.standby_slots.push_back(sanitize(name, kLongestName));
    }
    slot.waits_for_standby = row.flag(Column::waits_for_standby);
    into.slots.push_back(std::move(slot));
  }
}

void read_commits(const PostgresTable& table, PostgresSaid& into) {
  using Column = CommitColumn;
  for (const PostgresRow& one : table) {
    const Row row(one);
    into.commits.push_back(
        {.process = row.number(Column::process).value_or(0), .began = row.number(Column::began).value_or(0)});
  }
}

ConnectionLimit read_database_limit(std::string_view text) {
  const auto database = wire::parse_database_connections(text);
  if (!database) return {};
  return {.name = sanitize(database->name, kLongestName), .used = database->used, .limit = database->limit};
}

void read_activity(const PostgresTable& table, PostgresSaid& into) {
  using Column = ActivityColumn;
  if (table.size() != 1) return;
  const Row row(table.front());
  into.activity = {.checkpointer_started = row.number(Column::checkpointer_started),
                   .flushed = {},
                   .received = {},
                   .wal_waiters = row.number(Column::wal_waiters).value_or(0),
                   .data_waiters = row.number(Column::data_waiters).value_or(0),
                   .oldest_data_waits = sanitize(row.text(Column::oldest_data_waits).value_or("")),
                   .xids_exhausted = row.flag(Column::xids_exhausted),
                   .multixacts_exhausted = row.flag(Column::multixacts_exhausted),
                   .write_transactions = row.number(Column::write_transactions),
                   .changed_rows = row.number(Column::changed_rows),
                   .sessions = row.number(Column::sessions),
                   .idle_clients = row.number(Column::idle_clients),
                   .write_checks = row.number(Column::write_checks).value_or(0),
                   .cluster_name = row.name(Column::cluster_name),

                   .xid_age = row.number(Column::xid_age),
                   .multixact_age = row.number(Column::multixact_age),
                   .connections = row.number(Column::connections),
                   .connection_limit = row.number(Column::connection_limit),
                   .databases = row.number(Column::databases).value_or(0),
                   .autovacuum = row.number(Column::autovacuum),
                   .fullest_database = read_database_limit(row.text(Column::fullest_database).value_or("")),
                   .full_role = read_database_limit(row.text(Column::full_role).value_or(""))};
}

void read_flush(const PostgresTable& table, PostgresSaid& into) {
  if (table.size() != 1) return;
  const Row row(table.front());
  into.activity.flushed = row.lsn(FlushColumn::flushed);
  into.activity.received = row.lsn(FlushColumn::received);
  into.last_write_failed = row.flag(FlushColumn::aborted);
}

void read_subscriptions(const PostgresTable& table, PostgresSaid& into) {
  if (table.size() != 1) return;
  const Row row(table.front());
  into.subscriptions.exist = row.flag(SubscriptionColumn::exist);
  into.subscriptions.stopped = sanitize(row.text(SubscriptionColumn::stopped).value_or(""));
}

void read_subscription_errors(const PostgresTable& table, PostgresSaid& into) {
  if (table.size() != 1) return;
  into.subscriptions.errors = wire::parse_subscription_errors(Row(table.front()).text(0).value_or(""));
}

struct PartReader {
  Part part;
  std::string_view name;  ///< under which it is hidden
  void (*read)(const PostgresTable&, PostgresSaid&);
  std::string_view provides;
  GapPart gap = GapPart::replication;
};
// read_activity() replaces what read_flush() sets, so it comes first.
constexpr PartReader kReaders[]{
    {identity, "identity", &read_identity, "the cluster's identity", GapPart::leadership},
    {receiver, "receiver", &read_receiver, "the link to the primary"},
    {senders, "senders", &read_senders, "the standbys' connections"},
    {slots, "slots", &read_slots, "replication slots"},
    {commits, "commits", &read_commits, "waiting commits"},
    {activity, "activity", &read_activity, "headroom and stalled writes", GapPart::alarms},
    {postgres::flush, "flush", &read_flush, "stalled WAL writes"},
    {subscriptions, "subscriptions", &read_subscriptions, "subscriptions"},
    {subscription_errors, "subscription errors", &read_subscription_errors, "the errors of subscriptions"}};

void note_failure(const PartReader& reader, const Error& error, PostgresSaid& into) {
  if (reader.part == postgres::flush && (!into.log_refused.empty() || error.code() == kWalUnavailable))
    return;
  if (error.code() == kLockNotAvailable) {
    into.locked.push_back(reader.name);
  } else if (is_unsupported_by_postgres(error)) {
    into.unsupported.push_back(reader.name);
  } else if (is_denied_by_postgres(error) && reader.part <= commits) {
    into.hidden.push_back(reader.name);
  } else {
    into.failed.push_back(
        {.part = reader.name, .provides = reader.provides, .gap = reader.gap, .error = error});
  }
}

void note_log_failure(const Error& error, PostgresSaid& into) {
  into.log_refused = error.message();
  if (is_unsupported_by_postgres(error) || is_denied_by_postgres(error) || error.code() == kWalUnavailable)
    return;
  into.failed.push_back(
      {.part = kPostgresLogPart, .provides = "replication lag", .gap = GapPart::replication, .error = error});
}

}  // namespace

bool PostgresSaid::hides(std::string_view part) const {
  return std::ranges::count(hidden, part) + std::ranges::count(unsupported, part) +
             std::ranges::count(locked, part) + std::ranges::count(failed, part, &PostgresFailure::part) >
         0;
}

Result<PostgresSaid> read_postgres(const std::string& member, const PostgresExchange& exchange) {
  const auto& answers = exchange.answers;
  const bool is_full_poll = answers.size() == parts || answers.size() == subscription_errors;
  if (!is_full_poll && answers.size() != senders) {
    return fail(ErrorKind::protocol, fmt::format("unexpected number of query results: {}", answers.size()));
  }
  const auto& its_role = answers[role];
  const auto& its_log = answers[log];
  if (!its_role.table) return std::unexpected(its_role.table.error());
  PostgresSaid said;
  said.member = member;
  said.pinged = {exchange.sent, exchange.pinged};
  said.asked = {exchange.sent, its_log.received};
  said.timed = {exchange.sent, its_role.received};
  said.sent_wall = exchange.sent_wall;
  said.received_wall = its_role.received_wall;
  said.other_database = exchange.other_database;
  said.told_all = is_full_poll;
  auto read = read_role(*its_role.table, said);
  if (read && its_log.table) read = read_log(*its_log.table, said);
  if (!read) return std::unexpected(read.error());
  if (!its_log.table) {
    if (its_log.table.error().code() == kCancelled) return std::unexpected(its_log.table.error());
    note_log_failure(its_log.table.error(), said);
  }
  const auto process = Row(its_role.table->front()).number(RoleColumn::process);
  said.pooled = exchange.greeted_by != 0 && process && std::cmp_not_equal(*process, exchange.greeted_by);
  for (const auto& reader : kReaders) {
    if (reader.part >= answers.size()) continue;
    const auto& table = answers[reader.part].table;
    if (!table) {
      note_failure(reader, table.error(), said);
    } else if (table->size() > kMaxRows) {
      said.cut.push_back(reader.name);
      reader.read(PostgresTable(table->begin(), table->begin() + kMaxRows), said);
    } else {
      reader.read(*table, said);
    }
  }
  return said;
}

}  // namespace qw::probes
