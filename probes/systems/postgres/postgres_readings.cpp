#include "probes/systems/postgres/postgres_readings.hpp"

#include <algorithm>
#include <utility>

#include "daemon/model/metric_names.hpp"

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
    "quorumwatch_postgres_slot_active", MetricType::gauge,
    "1 if the replication slot is in use. Absent for a standby's synchronized copy of a slot on the primary.",
    "member slot"};
const MetricFamily kPostgresSlotRetained{metric::kPostgresSlotRetainedBytes, MetricType::gauge,
                                         "WAL that the server retains for the replication slot.",
                                         "member slot"};
const MetricFamily kPostgresSlotLost{
    metric::kPostgresSlotLost,
    MetricType::gauge,
    "1 if WAL required by the replication slot has been removed (max_slot_wal_keep_size).",
    "member slot",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchSlotLost",
     .what = "slot_lost",
     .label = "slot",
     .text = "WAL required by the replication slot has been removed"}};
const MetricFamily kPostgresHidden{"quorumwatch_postgres_hidden", MetricType::gauge,
                                   "1 for each part that the role lacks permission to read: identity, "
                                   "receiver, senders, slots, commits or history (timeline history).",
                                   "member part"};

namespace {

bool is_cut(const PostgresSaid& said, std::string_view part) {
  return std::ranges::find(said.cut, part) != said.cut.end();
}

double count_synchronous(const PostgresSaid& said) {
  return static_cast<double>(std::ranges::count_if(said.senders, [](const PostgresSender& sender) {
    return sender.synchronous && sender.state == "streaming";
  }));
}

}  // namespace

void PostgresReadings::add(const PostgresSaid& said, bool history_hidden, Facts& into) {
  using Label = std::pair<std::string, std::string>;
  const auto add = [&](const MetricFamily& family, double value, const std::optional<Label>& label = {}) {
    Reading reading{.family = &family, .labels = {{"member", said.member}}, .value = value};
    if (label) reading.labels.push_back(*label);
    into.readings.push_back(std::move(reading));
  };
  if (!said.in_recovery) add(kPostgresReadOnly, said.read_only ? 1 : 0);
  if (said.replay_paused) add(kPostgresReplayPaused, *said.replay_paused ? 1 : 0);
  if (!said.told_all) return;
  if (!said.in_recovery && said.synchronous_wanted && !said.hides("senders")) {
    add(kPostgresSynchronous, count_synchronous(said));
  }
  if (const auto hanging = count_hanging(said)) add(kPostgresCommitsHanging, *hanging);
  for (const auto& slot : said.slots) {
    const Label label{"slot", slot.name};
    if (slot.active) add(kPostgresSlotActive, *slot.active ? 1 : 0, label);
    if (slot.lost) add(kPostgresSlotLost, *slot.lost ? 1 : 0, label);
    if (slot.retained) add(kPostgresSlotRetained, static_cast<double>(*slot.retained), label);
  }
  for (const auto part : said.hidden) add(kPostgresHidden, 1, Label{"part", part});
  if (history_hidden) add(kPostgresHidden, 1, Label{"part", "history"});
}

// A healthy commit waits for milliseconds, and on a busy server there is always one that does. It hangs when
// nobody can release it, however soon its client gives up, or when it is still the same one a look later.
std::optional<double> PostgresReadings::count_hanging(const PostgresSaid& said) {
  const auto before = std::exchange(waited_[said.member], said.commits);
  const bool told = said.may_read_statistics && !said.hides("senders") && !said.hides("commits");
  if (said.in_recovery || !said.synchronous_wanted || !told) return std::nullopt;
  const bool too_few = !is_cut(said, "senders") && count_synchronous(said) < *said.synchronous_wanted;
  return static_cast<double>(std::ranges::count_if(said.commits, [&](const PostgresCommit& commit) {
    return too_few || std::ranges::find(before, commit) != before.end();
  }));
}

}  // namespace qw::probes
