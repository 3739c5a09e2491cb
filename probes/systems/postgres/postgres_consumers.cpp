#include "probes/systems/postgres/postgres_consumers.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/model/metric_names.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kPostgresSlotStalled{
    metric::kPostgresSlotStalledSeconds, MetricType::gauge,
    "Time for which the replication slot has had a backlog without advancing, since the daemon started. 0 "
    "between the batches of a consumer with a regular rhythm. Absent for an inactive physical slot while a "
    "member is unreachable or disconnected.",
    "member slot"};
const MetricFamily kPostgresSubscriptionStopped{
    metric::kPostgresSubscriptionStopped,
    MetricType::gauge,
    "1 if an enabled subscription has no worker, or has received nothing for wal_receiver_timeout. Absent "
    "until that first happens.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .what = "subscription_stopped",
     .text = "a subscription is not applying changes",
     .flickers = true}};

namespace {

std::uint64_t backlog_of_slot(const PostgresSlot& slot, const PostgresSaid& server) {
  const auto end = (server.in_recovery ? server.replayed : server.written).value_or(0);
  const auto backlog = end - std::min(end, slot.confirmed.value_or(end));
  // pg_receivewal and pg_basebackup confirm only whole segments.
  const bool fills_segment = !slot.logical && slot.active == true && backlog <= server.segment_size;
  // A new subscription's slot for a table stands still while the table is copied.
  const bool copies_table = slot.name.starts_with("pg_") && slot.name.contains("_sync_");
  return fills_segment || copies_table ? 0 : backlog;
}

}  // namespace

void PostgresConsumers::add_readings(const PostgresSaid& server, bool member_is_missing, Facts& into) {
  if (!server.told_all) return;
  add_subscriptions(server, into);
  if (server.hides("slots")) return;

  const auto now = server.asked.received;
  auto before = std::exchange(slots_, {});
  for (const auto& slot : server.slots) {
    if (!slot.confirmed || !slot.active || slot.lost == true) continue;
    if (member_is_missing && !slot.logical && !*slot.active) continue;
    auto& known = slots_[slot.name] = before[slot.name];
    const auto backlog = backlog_of_slot(slot, server);
    if (known.backlog == 0 || backlog == 0 || known.confirmed != slot.confirmed) {
      if (known.confirmed != slot.confirmed)
        known.rhythm.add(known.backlog > 0 ? now - known.waiting_since : Nanoseconds{}, known.backlog,
                         backlog);
      known.waiting_since = now;
    }
    known.confirmed = *slot.confirmed;
    known.backlog = backlog;
    const Nanoseconds stalled = now - known.waiting_since;
    Readings(into)
        .of("member", server.member)
        .of("slot", slot.name)
        .add(kPostgresSlotStalled, stalled > known.rhythm.allowed_pause({}) ? seconds(stalled) : 0);
  }
}

void PostgresConsumers::add_subscriptions(const PostgresSaid& server, Facts& into) {
  // A standby has its primary's subscriptions, and runs none.
  auto stopped = server.in_recovery ? "" : server.activity.stopped_subscriptions;
  // A failing worker restarts every few seconds, so one poll does not prove its recovery.
  if (auto before = std::exchange(stopped_before_, stopped); stopped.empty()) stopped = std::move(before);
  if (stopped.empty() && link_ == Link::unknown) return;
  link_ = stopped.empty() ? Link::up : Link::down;
  Readings(into)
      .of("member", server.member)
      .add(kPostgresSubscriptionStopped, !stopped.empty(),
           stopped.empty()
               ? ""
               : "the worker of subscription " + stopped + " is failing or blocked; see the server log");
}

}  // namespace qw::probes
