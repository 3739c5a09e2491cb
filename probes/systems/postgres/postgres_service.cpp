#include "probes/systems/postgres/postgres_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "daemon/core/model/request_evidence.hpp"
#include "probes/common/service/check_result.hpp"

namespace qw::probes {
namespace {

/// A crash ends all sessions. This many within the window, with little uptime since the last, are an outage.
constexpr std::size_t kCrashesOfLoop = 3;
constexpr Nanoseconds kCrashWindow = std::chrono::minutes(5);
constexpr Nanoseconds kStableAfterCrash = std::chrono::seconds(30);
/// pg_upgrade keeps the WAL position. A new cluster and its first base backups stay below this one.
constexpr std::uint64_t kWalOfNewCluster = 256U << 20U;

void add_postgres_process(const PostgresSaid& server, Facts& into) {
  // After the crash of a backend, the postmaster stays and restarts all other processes.
  const auto started = server.activity.checkpointer_started.value_or(server.started);
  if (started == 0) return;
  MemberProcess process{.member = server.member, .asked = server.asked, .run = std::to_string(started)};
  if (server.clock) {
    const auto now = std::chrono::floor<std::chrono::microseconds>(server.clock->time_since_epoch());
    if (std::cmp_greater_equal(now.count(), started))
      process.uptime = now - std::chrono::microseconds(static_cast<std::int64_t>(started));
  }
  into.processes.push_back(std::move(process));
}

void add_postgres_headroom(const PostgresSaid& server, Facts& into) {
  const auto add = [&](const char* resource, std::optional<std::uint64_t> used, std::uint64_t limit) {
    if (used && limit > 0)
      into.headroom.push_back(
          {server.member, resource, static_cast<double>(*used), static_cast<double>(limit)});
  };
  const auto& activity = server.activity;
  if (server.may_read_statistics)
    add("connections", activity.connections, activity.connection_limit.value_or(0));
  if (server.in_recovery) return;
  add("transaction_ids", activity.xid_age, INT32_MAX);
  add("multixact_ids", activity.multixact_age, INT32_MAX);
}

void add_postgres_write_evidence(const PostgresSaid& primary, Facts& into) {
  const auto& activity = primary.activity;
  const auto refuse = [&](std::string reason) {
    into.service.push_back(
        reported_refusal(primary.member, primary.asked, Operation::write, true, std::move(reason)));
  };
  if (activity.xids_exhausted) {
    refuse("transaction IDs are exhausted, so all writes fail until the oldest database is vacuumed");
  } else if (activity.multixacts_exhausted) {
    refuse("multixact IDs are exhausted, so shared row locks fail until the oldest database is vacuumed");
  }

  if (!activity.flushed) return;
  const auto add_waiting = [&](std::string what, std::uint64_t waiting, std::string progress) {
    if (waiting == 0) return;
    into.pending_work.push_back({.member = primary.member,
                                 .asked = primary.asked,
                                 .essential = true,
                                 .what = std::move(what),
                                 .waiting = waiting,
                                 .progress = std::move(progress),
                                 .on_disk = true});
  };
  add_waiting("processes wait for a WAL write", activity.wal_waiters, std::to_string(*activity.flushed));
  // A bulk load of an unlogged table also waits for data files without writing WAL. So it takes two sessions
  // that stay in the same wait.
  if (activity.data_waiters >= 2) {
    add_waiting("sessions wait for a data file write", activity.data_waiters,
                fmt::format("{} {}", *activity.flushed, activity.oldest_data_waits));
  }
}

}  // namespace

PostgresService::PostgresService(std::span<const net::HostPort> members, bool read_check,
                                 const ProbeMemory& memory)
    : read_check_(read_check) {
  for (const auto& member : members) crashes_.emplace(member.print(), memory.keep<Crashes>(member.print()));
}

void PostgresService::add_facts(const std::vector<PostgresOutcome>& outcomes, Facts& into) {
  if (!read_check_) into.service.push_back(not_verified(Operation::read, "read_check is false"));
  for (const auto& outcome : outcomes) {
    const bool has_claim =
        std::ranges::find(into.claims, outcome.member, &LeadershipClaim::member) != into.claims.end();
    if (!outcome.said || !has_claim) continue;
    const auto& server = *outcome.said;
    // Each server serves reads on its own, and the probe's statements read its catalogs.
    if (read_check_) {
      into.service.push_back({.member = server.member,
                              .asked = server.asked,
                              .operation = Operation::read,
                              .outcome = ServiceOutcome::succeeded});
    }
    add_postgres_process(server, into);
    add_postgres_headroom(server, into);
    server.activity.fullest_database.report(server.member, into);
    server.activity.full_role.report_login(server.member, "role", into);
    if (server.in_recovery) continue;
    if (!server.system.empty())
      into.histories.push_back({.member = server.member,
                                .identity = server.system,
                                .position = server.written,
                                .portable = server.written > kWalOfNewCluster});
    add_postgres_write_evidence(server, into);
    add_synchronous_commits(server, into);
    add_crash_loop(server, into);
  }
}

/// A client can cancel a commit that hangs, so the commits that wait do not show whether a new one would.
void PostgresService::add_synchronous_commits(const PostgresSaid& primary, Facts& into) {
  const auto flushed = std::exchange(flushed_[primary.member], primary.activity.flushed);
  const auto caught_up = std::ranges::count_if(primary.senders, [&](const PostgresSender& sender) {
    return sender.synchronous && sender.state == "streaming" && flushed && sender.flushed >= flushed;
  });
  into.pending_work.push_back(
      {.member = primary.member,
       .asked = primary.asked,
       .what = std::string(kSynchronousCommits),
       .needs_progress = true,
       .is_unblocked = std::cmp_greater_equal(caught_up, primary.synchronous_wanted.value_or(0))});
}

void PostgresService::add_crash_loop(const PostgresSaid& server, Facts& into) {
  const auto checkpointer = server.activity.checkpointer_started;
  if (!checkpointer) return;
  auto& crashes = *crashes_.at(server.member);
  const auto now = server.asked.received;
  const bool same_postmaster = std::exchange(crashes.postmaster_started, server.started) == server.started;
  if (std::exchange(crashes.checkpointer_started, *checkpointer) != *checkpointer && same_postmaster)
    crashes.recent.push_back(now);
  if (crashes.recent.size() > kCrashesOfLoop) crashes.recent.pop_front();
  if (crashes.recent.size() < kCrashesOfLoop ||
      crashes.recent.back() - crashes.recent.front() > kCrashWindow ||
      now - crashes.recent.back() > kStableAfterCrash)
    return;
  into.service.push_back(reported_refusal(
      server.member, server.asked, Operation::write, true,
      "the server keeps crashing and recovering, which ends all sessions; its log has the cause"));
}

std::optional<std::uint64_t> postgres_awaited_wal(const PostgresSaid& standby) {
  const bool streams = standby.receiver && standby.receiver->status == "streaming";
  // A paused or delayed standby may hold more WAL than it reports.
  const bool is_held = standby.replay_paused.value_or(true) || standby.apply_delay > Nanoseconds{};
  if (!standby.in_recovery || streams || is_held || standby.fed_by_archive.value_or(true) ||
      !standby.replayed)
    return std::nullopt;
  return std::max(*standby.replayed, standby.activity.received.value_or(0));
}

}  // namespace qw::probes
