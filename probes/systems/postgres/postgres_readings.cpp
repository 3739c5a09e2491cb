#include "probes/systems/postgres/postgres_readings.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kPostgresReadOnly{
    "quorumwatch_postgres_read_only", MetricType::gauge,
    "1 if default_transaction_read_only is on in the primary's server configuration.", "member"};
const MetricFamily kPostgresReplayPaused{metric::kPostgresReplayPaused,
                                         MetricType::gauge,
                                         "1 if WAL replay is paused on the standby.",
                                         "member",
                                         {.when = journal::FaultWhen::not_zero,
                                          .kind = journal::Kind::replication,
                                          .severity = journal::Severity::info,
                                          .what = "replay_paused",
                                          .text = "WAL replay is paused"}};
const MetricFamily kPostgresSynchronous{
    "quorumwatch_postgres_synchronous_standbys", MetricType::gauge,
    "Number of streaming synchronous standbys. Absent if synchronous_standby_names is empty.", "member"};
const MetricFamily kPostgresCommitsHanging{
    metric::kPostgresCommitsHanging,
    MetricType::gauge,
    "Commits blocked on synchronous standbys: too few standbys are connected, or the commit was already "
    "waiting at the previous probe. Absent if synchronous_standby_names is empty.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchCommitsHang",
     .what = "commits_hang",
     .text = "commits are blocked waiting for synchronous standbys"}};
const MetricFamily kPostgresSlotActive{
    metric::kPostgresSlotActive, MetricType::gauge,
    "1 if the replication slot is in use. Absent for a standby's synchronized copy of a slot on the primary.",
    "member slot"};
const MetricFamily kPostgresSlotRetained{
    metric::kPostgresSlotRetainedBytes, MetricType::gauge,
    "WAL that the server retains for the replication slot. Absent for an invalidated slot.", "member slot"};
const MetricFamily kPostgresSlotLost{
    metric::kPostgresSlotLost,
    MetricType::gauge,
    "1 if the server has invalidated the replication slot, for example because WAL that it requires was "
    "removed. Absent for a standby's copy of a slot on the primary, if that copy is synchronized or invalid.",
    "member slot",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchSlotLost",
     .what = "slot_lost",
     .label = "slot",
     .text = "the server has invalidated the replication slot"}};

namespace {

bool is_cut(const PostgresSaid& server, std::string_view part) {
  return std::ranges::find(server.cut, part) != server.cut.end();
}

std::string describe_invalidation(const std::string& reason) {
  constexpr std::pair<std::string_view, std::string_view> kReasons[] = {
      {"wal_removed", "WAL that it requires was removed"},
      {"idle_timeout", "it was inactive for longer than idle_replication_slot_timeout"},
      {"rows_removed", "catalog rows that it requires were removed on the primary"},
      {"wal_level_insufficient", "the primary's wal_level is too low for logical decoding"},
      {"conflicting", "it conflicted with recovery"}};
  for (const auto& [known, meaning] : kReasons) {
    if (reason == known) return std::string(meaning) + " (" + reason + ")";
  }
  return reason;
}

/// Failover managers such as Patroni keep an ordinary slot on each standby at the position of the primary's.
/// A slot of the same name that falls far behind was left over, for example by a switchover, and fills the
/// disk.
bool follows_primary_slot(const PostgresSlot& slot, std::span<const PostgresSlot> primary_slots) {
  constexpr std::uint64_t kLargestLagOfCopy = 1U << 30U;
  const auto original = std::ranges::find(primary_slots, slot.name, &PostgresSlot::name);
  return slot.active == false && original != primary_slots.end() && original->logical == slot.logical &&
         slot.retained.value_or(0) <= original->retained.value_or(0) + kLargestLagOfCopy;
}

double count_synchronous(const PostgresSaid& server) {
  return static_cast<double>(std::ranges::count_if(server.senders, [](const PostgresSender& sender) {
    return sender.synchronous && sender.state == "streaming";
  }));
}

// A busy server always has commits that wait for milliseconds. A commit hangs if too few standbys are
// connected to release it, or if it was already waiting in the previous poll.
std::optional<double> count_hanging_commits(const PostgresSaid& server,
                                            std::vector<PostgresCommit>& waiting_commits) {
  const auto before = std::exchange(waiting_commits, server.commits);
  const bool visible = server.may_read_statistics && !server.hides("senders") && !server.hides("commits");
  if (server.in_recovery || !server.synchronous_wanted || !visible) return std::nullopt;
  const bool too_few = !is_cut(server, "senders") && count_synchronous(server) < *server.synchronous_wanted;
  return static_cast<double>(std::ranges::count_if(server.commits, [&](const PostgresCommit& commit) {
    return too_few || std::ranges::find(before, commit) != before.end();
  }));
}

}  // namespace

void add_postgres_readings(const PostgresSaid& server, std::span<const PostgresSlot> primary_slots,
                           std::vector<PostgresCommit>& waiting_commits, Facts& into) {
  const auto out = Readings(into).of("member", server.member);
  if (!server.in_recovery) out.add(kPostgresReadOnly, server.read_only);
  out.add(kPostgresReplayPaused, server.replay_paused);
  if (!server.told_all) return;
  if (!server.in_recovery && server.synchronous_wanted && !server.hides("senders")) {
    out.add(kPostgresSynchronous, count_synchronous(server));
  }
  out.add(kPostgresCommitsHanging, count_hanging_commits(server, waiting_commits));
  for (const auto& slot : server.slots) {
    const auto of_slot = out.of("slot", slot.name);
    const bool is_synced = !slot.active.has_value();
    const bool is_copy = is_synced || follows_primary_slot(slot, primary_slots);
    of_slot.add(kPostgresSlotActive, slot.active, is_copy ? "a copy of the primary's slot" : "");
    // No consumer uses a copy, so an invalidated one has lost nothing.
    if (is_copy && slot.lost == true) {
      into.warnings.push_back(hint("the standby's copy of slot " + slot.name +
                                       " is invalid, and cannot be used after a failover until it has been "
                                       "recreated: check " +
                                       (is_synced ? "sync_replication_slots" : "the failover manager's log"),
                                   server.member));
    } else if (!is_synced) {
      of_slot.add(kPostgresSlotLost, slot.lost, describe_invalidation(slot.invalidation_reason));
    }
    of_slot.add(kPostgresSlotRetained, slot.retained);
  }
}

}  // namespace qw::probes
