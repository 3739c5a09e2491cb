#include "probes/systems/postgres/postgres_requirements.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "probes/common/members/failover_requirements.hpp"

namespace qw::probes {
namespace {

/// Nothing for a standby that is connected, and is not named in synchronous_standby_names.
std::optional<Readiness> find_standby_readiness(const PostgresOutcome& standby, const PostgresSaid& primary,
                                                std::span<const PostgresStream> streams) {
  const auto stream = std::ranges::find(streams, standby.member, &PostgresStream::member);
  const auto& state = standby.said;
  if (stream == streams.end()) {
    const bool has_other_source = state && (state->receiver || state->fed_by_archive == true);
    return has_other_source ? std::nullopt : std::optional(Readiness::down);
  }
  if (!stream->row.eligible) return std::nullopt;
  if (stream->row.state != "streaming") return Readiness::behind;
  if (!state || (state->apply_delay == Nanoseconds{} && state->replay_paused != true))
    return Readiness::derived;

  // A standby that holds back its replay still acknowledges the WAL that it has flushed.
  const bool acknowledges = primary.synchronous_commit != "remote_apply" &&
                            std::max(stream->row.flushed, state->activity.received) >= primary.written;
  return acknowledges ? Readiness::ready : Readiness::behind;
}

Requirement require_synchronous_standbys(const PostgresSaid& primary, std::span<const PostgresStream> streams,
                                         std::span<const PostgresOutcome> outcomes) {
  Requirement out{.risk = risk::kReplicas,
                  .needed = *primary.synchronous_wanted,
                  .consequence = "commits would hang, because too few synchronous standbys would remain",
                  .remedy = "name a spare standby on another host in synchronous_standby_names"};
  std::uint64_t connected = 0;
  for (const auto& standby : outcomes) {
    if (standby.said && !standby.said->in_recovery) continue;
    const auto readiness = find_standby_readiness(standby, primary, streams);
    if (!readiness) continue;
    out.members.push_back({standby.member, *readiness});
    if (readiness != Readiness::down) ++connected;
  }
  const auto eligible = std::ranges::count_if(primary.senders, &PostgresSender::eligible);
  add_unlisted(static_cast<std::uint64_t>(eligible), connected, out.members);
  return out;
}

/// With FIRST, a spare standby counts only after the primary has noticed the loss of a preferred one.
Requirement describe_sender_timeout(const std::string& standby, Nanoseconds timeout) {
  if (timeout == Nanoseconds{})
    return {.risk = risk::kReplicas,
            .trigger = standby,
            .consequence = "commits would hang after a power cut, because wal_sender_timeout is 0",
            .remedy = "use ANY in synchronous_standby_names, or set wal_sender_timeout"};
  return {.trigger = standby,
          .if_unmet = IfUnmet::notice,
          .consequence = "unless the standby shuts down cleanly, commits would pause for up to " +
                         format_duration(timeout) + " (wal_sender_timeout)"};
}

}  // namespace

void add_postgres_requirements(const PostgresSaid& primary, std::span<const PostgresStream> streams,
                               std::span<const PostgresOutcome> outcomes, PostgresManager manager,
                               Facts& into) {
  auto& out = into.requirements;
  // Patroni demotes the primary if its store fails, and the store may run on any host.
  if (manager == PostgresManager::patroni)
    out.push_back(unverified(risk::kFailover,
                             "Patroni manages this cluster, and no target reports its primary",
                             "add a patroni target with the same hosts to this daemon"));
  if (manager == PostgresManager::spilo)
    out.push_back({.if_unmet = IfUnmet::notice,
                   .consequence = "Patroni's store, normally the Kubernetes API, was not checked"});
  std::vector<RequiredMember> successors;
  for (const auto& server : outcomes) {
    if (!server.said || (server.said->in_recovery && server.said->apply_delay <= Nanoseconds{}))
      successors.push_back({server.member});
  }
  add_external_failover(primary.member, manager != PostgresManager::none, std::move(successors), out);
  if (!primary.may_read_statistics || (primary.synchronous_wanted && primary.hides("senders")))
    return out.push_back(
        unverified(risk::kReplicas, "the standbys are not visible", "GRANT pg_monitor TO " + primary.user));

  for (const auto& server : outcomes) {
    if (server.said && server.said->in_recovery && std::ranges::any_of(server.said->senders, is_replica))
      out.push_back(cascade_notice(server.member));
  }
  if (!primary.synchronous_wanted) return;

  auto& standbys = out.emplace_back(require_synchronous_standbys(primary, streams, outcomes));
  if (manager != PostgresManager::none) {
    standbys.if_unmet = IfUnmet::unknown;
    standbys.consequence = "commits would hang, unless a failover manager changes synchronous_standby_names";
  } else if (primary.synchronous_commit == "local" || primary.synchronous_commit == "off") {
    standbys.if_unmet = IfUnmet::unknown;
    standbys.consequence = "commits would hang in sessions that turn synchronous_commit on";
  }
  for (const auto& [row, member] : streams) {
    if (member && row.preferred) out.push_back(describe_sender_timeout(*member, primary.sender_timeout));
  }
}

void add_failover_slot_requirements(const PostgresSaid& primary, std::span<const PostgresStream> streams,
                                    PostgresManager manager, Facts& into) {
  std::vector<std::string> consumers;
  std::span<const std::string> standby_slots;
  for (const auto& slot : primary.slots) {
    if (slot.standby_slots.empty() || slot.lost == true) continue;
    consumers.push_back(slot.name);
    standby_slots = slot.standby_slots;
  }

  for (const auto& name : standby_slots) {
    // The scope keeps a waiver of this risk from covering the synchronous standbys. The setting has no
    // spares by design, so it is no single point of failure.
    Requirement standby{.risk = risk::kReplicas, .scope = "synchronized_standby_slots", .redundant = false};
    const auto stream = std::ranges::find(streams, name, [](const auto& one) { return one.row.slot; });
    if (stream == streams.end() || !stream->member) {
      standby.if_unmet = IfUnmet::notice;
      standby.consequence =
          fmt::format("logical replication needs slot {}, which no connected member uses", name);
    } else {
      standby.trigger = stream->member.value_or("");
      standby.consequence = fmt::format(
          "logical replication from slot {} would stop until the standby returns", name_some(consumers));
      standby.remedy = fmt::format("remove {} from the setting for the duration of the stop", name);
      if (manager != PostgresManager::none) {
        standby.if_unmet = IfUnmet::unknown;
        standby.consequence += ", unless a failover manager changes the setting";
      }
    }
    into.requirements.push_back(std::move(standby));
  }
}

}  // namespace qw::probes
