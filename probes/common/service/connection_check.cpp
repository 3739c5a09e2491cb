#include "probes/common/service/connection_check.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/core/async/delay_meter.hpp"
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/model/visibility.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/service/check_result.hpp"

namespace qw::probes {
namespace {

/// Allows for two lost packets, and ends before the next round at the default interval.
constexpr Nanoseconds kConnectionTimeout = std::chrono::seconds(4);
constexpr Nanoseconds kWaitForConnection = std::chrono::milliseconds(100);
/// The scheduler has the same limits for a delayed daemon, but it measures only during probe rounds.
constexpr Nanoseconds kToleratedOwnDelay = kConnectionTimeout / 4;
constexpr Nanoseconds kLongestOwnDelay = std::chrono::minutes(3);
/// After a block has begun or ended. It may affect other members too, or return between two regular attempts.
constexpr Nanoseconds kCloseWatch = std::chrono::minutes(2);
/// One failure may be packet loss or the start of a restart.
constexpr unsigned kFailuresToConfirm = 2;

bool affects_other_clients(const Error& error) {
  if (codes::is_server_full(error)) return true;
  const bool is_local = error.step() == ErrorStep::resolve || error.code() == codes::kOwnShortage ||
                        error.code() == "EPERM" || error.code() == "EACCES";
  return !is_local && (error.kind() == ErrorKind::refused || is_lost(error));
}

}  // namespace

ConnectionCheck::ConnectionCheck(const ProbeContext& context, Pace pace, IsEssential is_essential)
    : executor_(context.net.executor()),
      clock_(&context.clock),
      pace_(pace),
      is_essential_(std::move(is_essential)) {}

bool ConnectionCheck::is_leader(const Facts& facts, const std::string& member) {
  return std::ranges::any_of(facts.claims, [&member](const LeadershipClaim& claim) {
    return claim.claim == Claim::leader && claim.member == member;
  });
}

/// A full server needs no close watch, because its counters show when it is full again.
bool ConnectionCheck::Member::is_blocked() const {
  return failures >= kFailuresToConfirm && !codes::is_server_full(result.error());
}

bool ConnectionCheck::has_connected(const std::string& member) const {
  const auto found = members_.find(member);
  return found != members_.end() && found->second.has_connected;
}

Task<void> ConnectionCheck::run(Prepare prepare, Facts& into, SteadyTime deadline) {
  // The probe itself reconnects to a member that did not respond.
  std::set<std::string> responding;
  for (const auto& response : into.responded) {
    if (!response.by_alias) responding.insert(response.member);
  }
  for (const auto& failure : into.unanswered) responding.erase(failure.member);
  std::erase_if(members_, [&responding](const auto& entry) { return !responding.contains(entry.first); });

  std::set<std::string> full;  // according to the servers' own counters
  for (const auto& result : into.service) {
    if (result.reported && result.operation == Operation::read) full.insert(result.member);
  }
  for (const auto& use : into.headroom) {
    if (use.resource == "connections" && use.detail.empty() && use.used >= use.limit) full.insert(use.member);
  }

  const auto now = clock_->steady();
  unsigned place = 0;
  for (const auto& name : responding) {
    const auto [entry, is_new] = members_.try_emplace(name);
    auto& member = entry->second;
    // The members take turns, so a block of the whole cluster is found sooner at the same cost.
    const unsigned turn = place++;
    if (is_new) {
      const auto count = static_cast<unsigned>(responding.size());
      member.attempted = now - pace_.pause * turn / count;
      member.rounds = pace_.rounds * turn / count;
      continue;
    }
    member.has_connected = false;
    collect(member);
    ++member.rounds;
    const bool is_regular = is_due(member, now) || full.contains(name);
    if (member.job || !(is_regular || (pace_.starts_early && !member.attempt))) continue;
    if (is_regular) {
      member.attempted = now;
      member.rounds = 0;
    }
    if (!member.attempt) member.attempt = prepare(name);
    start(member, now + std::max<Nanoseconds>(kConnectionTimeout, deadline - now));
  }

  const auto until = now + std::min<Nanoseconds>(kWaitForConnection, (deadline - now) / 2);
  for (auto& entry : members_) {
    auto& member = entry.second;
    if (member.job) co_await member.job->wait(until);
    collect(member);
    report(entry.first, member, into);
  }
}

Task<void> ConnectionCheck::measure(Task<Result<void>> attempt, SteadyTime deadline,
                                    asio::any_io_executor executor, const Clock* clock,
                                    std::shared_ptr<Outcome> into) {
  const async::DelayMeter delay(executor, *clock, kToleratedOwnDelay / 5);
  auto result = co_await std::move(attempt);
  *into = {.result = std::move(result),
           .was_delayed = delay.total() >= kToleratedOwnDelay,
           .ended_early = clock->steady() < deadline};
}

bool ConnectionCheck::is_due(const Member& member, SteadyTime now) const {
  if (member.failures > 0 || member.delayed_since) return true;
  // A rejected login is not repeated sooner, because that could lock the account.
  if (now < watched_until_ && member.result.has_value()) return true;
  // The allowance for jitter keeps an attempt from slipping into the next round.
  return member.rounds >= pace_.rounds && now - member.attempted >= pace_.pause * 19 / 20;
}

void ConnectionCheck::start(Member& member, SteadyTime deadline) {
  if (!member.attempt) return;
  auto task = measure(member.attempt(deadline), deadline, executor_, clock_, member.outcome);
  member.job = std::make_unique<BackgroundJob>(executor_, *clock_, "connection check", std::move(task));
}

void ConnectionCheck::collect(Member& member) {
  if (!member.job || !member.job->has_ended()) return;
  member.job.reset();
  const bool was_blocked = member.is_blocked();
  const auto& [result, was_delayed, ended_early] = *member.outcome;
  // A backoff repeats the previous timeout without connecting, which is no new evidence.
  const bool is_doubtful = was_delayed || (member.delayed_since && ended_early);
  if (!result && result.error().kind() == ErrorKind::timeout && is_doubtful) {
    if (!member.delayed_since) member.delayed_since = member.attempted;
    if (member.attempted - *member.delayed_since < kLongestOwnDelay) return;
    member.result = std::unexpected(
        result.error().reworded(result.error().message() + "; quorumwatch itself was delayed"));
  } else {
    member.delayed_since.reset();
    member.result = result;
  }
  member.has_connected = result.has_value();
  member.failures = !result && affects_other_clients(result.error()) ? member.failures + 1 : 0;
  if (member.is_blocked() != was_blocked)
    watched_until_ = member.suspect_until = clock_->steady() + kCloseWatch;
}

void ConnectionCheck::report(const std::string& name, const Member& member, Facts& into) const {
  if (member.result.has_value()) return;
  const auto& error = member.result.error();
  if (!affects_other_clients(error)) {
    // Certificates have alerts of their own.
    if (error.step() == ErrorStep::tls && error.code() != codes::kTlsStalled) return;
    // A gap with the reason `timeout` would mean that a request of this very round has timed out.
    const auto reason = error.kind() == ErrorKind::timeout ? GapReason::unavailable : gap_reason(error);
    into.warnings.push_back(
        gap(GapPart::connections, reason, "cannot check new connections: " + error.message(), name));
    return;
  }

  const auto now = clock_->steady();
  const bool is_full = codes::is_server_full(error);
  if (member.failures < kFailuresToConfirm && now >= member.suspect_until && !is_full) return;
  into.service.push_back(reported_refusal(name, {now, now}, Operation::read,
                                          is_essential_ && is_essential_(into, name),
                                          "new connections fail: " + error.message()));
  into.service.back().blocked = !is_full;
}

}  // namespace qw::probes
