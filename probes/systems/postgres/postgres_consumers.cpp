#include "probes/systems/postgres/postgres_consumers.hpp"

#include <fmt/format.h>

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

namespace {

/// A new subscription's slot for a table stands still while the table is copied. The slot is inactive during
/// the copy, whose connection appears as a WAL sender that is starting.
bool is_copying_table(const PostgresSlot& slot, const PostgresSaid& server) {
  if (!slot.name.starts_with("pg_") || !slot.name.contains("_sync_")) return false;
  return server.hides("senders") || std::ranges::count(server.cut, "senders") > 0 ||
         std::ranges::count(server.senders, "startup", &PostgresSender::state) > 0;
}

std::uint64_t backlog_of_slot(const PostgresSlot& slot, const PostgresSaid& server) {
  const auto end = (server.in_recovery ? server.replayed : server.written).value_or(0);
  const auto backlog = end - std::min(end, slot.confirmed.value_or(end));
  // pg_receivewal and pg_basebackup confirm only whole segments.
  const bool fills_segment = !slot.logical && slot.active == true && backlog <= server.segment_size;
  return fills_segment || is_copying_table(slot, server) ? 0 : backlog;
}

}  // namespace

std::string PostgresConsumers::find_awaited_standby(const PostgresSlot& slot, const PostgresSaid& server,
                                                    const Slots& before) {
  for (const auto& name : slot.standby_slots) {
    const auto standby = std::ranges::find(server.slots, name, &PostgresSlot::name);
    const auto known = before.find(name);
    std::string_view state;
    if (standby == server.slots.end()) {
      if (std::ranges::count(server.cut, "slots") == 0) state = "does not exist";
    } else if (standby->logical) {
      state = "is not a physical slot";
    } else if (standby->lost == true) {
      state = "is invalidated";
    } else if (standby->active == false) {
      state = "is inactive";
    } else if (known != before.end() && known->second.confirmed == standby->confirmed &&
               standby->confirmed < server.written) {
      state = "is not advancing";
    }
    if (!state.empty())
      return fmt::format("its sender waits for slot {}, which is in synchronized_standby_slots and {}", name,
                         state);
  }
  return "";
}

void PostgresConsumers::add_readings(const PostgresSaid& server, bool member_is_missing, Facts& into) {
  if (!server.told_all) return;
  subscriptions_.add_readings(server, into);
  if (server.hides("slots")) return;

  const auto now = server.asked.received;
  const auto before = std::exchange(slots_, {});
  for (const auto& slot : server.slots) {
    if (!slot.confirmed || !slot.active || slot.lost == true) continue;
    if (member_is_missing && !slot.logical && !*slot.active) continue;
    auto& known = slots_[slot.name] = before.contains(slot.name) ? before.at(slot.name) : Slot();
    const auto backlog = backlog_of_slot(slot, server);
    if (known.backlog == 0 || backlog == 0 || known.confirmed != slot.confirmed) {
      if (known.confirmed != slot.confirmed)
        known.rhythm.add(known.backlog > 0 ? now - known.waiting_since : Nanoseconds{}, known.backlog,
                         backlog);
      known.waiting_since = now;
      known.waits_for_standby = false;
    }
    known.confirmed = *slot.confirmed;
    known.backlog = backlog;
    const Nanoseconds stalled = now - known.waiting_since;
    // The consumer may time out and reconnect, so its sender is not waiting in every poll.
    auto awaited =
        known.waits_for_standby || slot.waits_for_standby ? find_awaited_standby(slot, server, before) : "";
    known.waits_for_standby = !awaited.empty();
    const bool is_pause = !known.waits_for_standby && stalled <= known.rhythm.allowed_pause({});
    Readings(into)
        .of("member", server.member)
        .of("slot", slot.name)
        .add(kPostgresSlotStalled, is_pause ? 0 : seconds(stalled), std::move(awaited));
  }
}

}  // namespace qw::probes
