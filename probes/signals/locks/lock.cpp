#include "probes/signals/locks/lock.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {
namespace {

using enum MetricType;

constexpr MetricFamily kLockHeld{metric::kLockHeld, gauge,
                                 "1 if the lock is held. Absent if the lock cannot be read.", "scope"};
constexpr MetricFamily kLockHolder{
    metric::kLockHolder, gauge,
    "The lock's current holder, in the holder label. Always 1. For etcd and Redis, it is a short hash of the "
    "key's value, unless that value is a member's name.",
    "holder scope"};
constexpr MetricFamily kLockInUse{
    metric::kLockInUse, gauge,
    "1 if the lock is expected to have a holder; 0 if it has never been seen held, or is a Lease that had "
    "been expired for over an hour when first read.",
    "scope"};
constexpr MetricFamily kLockDelayed{metric::kLockDelayed, gauge,
                                    "1 if the holder's session has ended and the lock delay is still "
                                    "running. Absent if the store has no lock delay.",
                                    "scope"};
constexpr MetricFamily kLockTtl{
    "quorumwatch_lock_ttl_seconds", gauge,
    "TTL of the lock for its current or last holder. For Redis, the highest remaining TTL observed.",
    "scope"};
constexpr MetricFamily kLockUnrenewed{
    "quorumwatch_lock_unrenewed_seconds", gauge,
    "Observed time since the holder last renewed the lock. Absent if the store does not expose renewals.",
    "scope"};
constexpr const MetricFamily* kLockFamilies[] = {&kLockHeld, &kLockHolder,    &kLockInUse, &kLockDelayed,
                                                 &kLockTtl,  &kLockUnrenewed, &kLockRisk};

// Longer than any plausible clock offset or election.
constexpr Nanoseconds kAbandonedAfter = std::chrono::hours(1);
// The shortest of these measures the network rather than one slow response.
constexpr std::size_t kRoundTripsKept = 5;
// The window of QuorumwatchUnplannedElections.
constexpr Nanoseconds kLapseWindow = std::chrono::minutes(15);

bool shows_use(const Grant& grant) {
  if (grant.seen_held == true) return true;
  if (grant.age) return *grant.age <= kAbandonedAfter + grant.ttl.value_or(Nanoseconds{});
  // Without a history, as in older recordings, every key counts as used.
  return !grant.seen_held || !grant.holder.empty() || (grant.token_counts && grant.token > 0U);
}

}  // namespace

Nanoseconds Lock::Hold::unrenewed() const {
  return std::max(Nanoseconds{}, grant.asked.sent - renewed_by);
}

void Lock::observe(const Grant& grant, Nanoseconds clock_error) {
  if (!in_use_) first_read_ = grant.asked.sent;
  if (last_) {
    if (const auto changes = count_changes(grant); changes > 0) {
      count_elections(grant, changes);
      if (hold_) hold_->succeeded = true;
    }
    in_use_ = in_use_ || grant.renewed != last_->renewed || grant.tenure != last_->tenure;
  }
  in_use_ = in_use_ || shows_use(grant);
  follow_hold(grant);
  if (round_trips_.size() == kRoundTripsKept) round_trips_.erase(round_trips_.begin());
  round_trips_.push_back(grant.asked.received - grant.asked.sent);
  clock_error_ = clock_error;
  last_ = grant;
  current_ = true;
}

// A holder that acquires its own expired lock again is no new leader. The first lapses still count as
// elections, because a restarted process may have the same name.
void Lock::count_elections(const Grant& grant, std::uint64_t changes) {
  using enum ElectionCause;
  const auto now = grant.asked.received;
  const auto cause = explain(grant);
  const bool same_holder = hold_ && !hold_->succeeded && changes == 1 && grant.holder == hold_->grant.holder;
  if (same_holder && (cause == unplanned || (cause == unknown && hold_->lasts))) {
    lapses_.add(now);
    if (!lapses_.are_repeating(now, kLapseWindow)) elections_.add(unknown, 1, now);
    return;
  }
  elections_.add(cause, 1, now);
  elections_.add(unknown, changes - 1, now);
}

// The lock was in use before the restart, however long it has been without a holder since.
void Lock::resume_absence(SteadyTime since) {
  first_read_ = since;
  in_use_ = true;
  if (hold_ && hold_->expired()) hold_->renewed_by = std::min(hold_->renewed_by, since - *hold_->ttl);
}

// A counting token also shows the changes between two polls. A token that decreases was reset, as by a plain
// write to a Consul key.
std::uint64_t Lock::count_changes(const Grant& grant) {
  const bool held = !grant.holder.empty();
  const bool same_hold = held && grant.tenure == last_->tenure;
  const std::uint64_t seen = held && !same_hold ? 1 : 0;
  const auto before = grant.lineage == last_->lineage ? last_->token : 0;
  if (!grant.token_counts || !grant.token || !before || *grant.token <= *before) return seen;
  // Holders write such a record themselves, and some libraries increment the token with each renewal.
  if (grant.renewed && same_hold) token_counts_ = false;
  return token_counts_ ? *grant.token - *before : seen;
}

// A hold that ended before it could expire was released. A hold whose renewals stopped was lost.
ElectionCause Lock::explain(const Grant& next) const {
  using enum ElectionCause;
  if (!hold_ || hold_->succeeded || !in_use_) return unknown;
  const auto& old = *hold_;
  if (old.given_back || old.grant.handing_over || next.released) return planned;
  const auto earliest = old.lasts.value_or(old.grant.asked.sent) + old.grant.delay.value_or(Nanoseconds{});
  if (next.asked.received < earliest) return planned;
  return old.ttl && old.unrenewed() > *old.ttl / 2 ? unplanned : unknown;
}

void Lock::follow_hold(const Grant& grant) {
  if (grant.holder.empty()) {
    if (hold_) hold_->given_back |= grant.released || grant.asked.received < hold_->lasts;
    return;
  }
  const bool goes_on = hold_ && !hold_->succeeded && last_->tenure == grant.tenure;
  if (!goes_on) hold_ = Hold();
  auto& hold = *hold_;
  hold.ttl = grant.ttl ? grant.ttl : std::max(hold.ttl, grant.left);
  if (grant.left) {
    hold.lasts = grant.asked.sent + *grant.left;
    hold.renewed_by = grant.asked.received + *grant.left - *hold.ttl;
  } else if (!goes_on || !grant.renewed || grant.renewed != hold.grant.renewed) {
    hold.renewed_by = grant.asked.received;
    // A hold that appears long expired when first read must show a renewal, or a restart of the daemon would
    // end the absence. A holder with a wrong clock renews long before the limit.
    if (!last_ && hold.ttl && grant.age > 2 * *hold.ttl)
      hold.renewed_by = grant.asked.sent - *hold.ttl - Nanoseconds(1);
    // The renewal happened after the previous poll.
    if (grant.renewed && last_ && hold.ttl) hold.lasts = last_->asked.sent + *hold.ttl;
  }
  hold.grant = grant;
}

bool Lock::is_delayed() const {
  if (!hold_ || hold_->given_back || !hold_->grant.delay || !last_->holder.empty()) return false;
  return last_->asked.received < hold_->grant.asked.sent + *hold_->grant.delay;
}

// Candidates wait until a record has been unchanged for its TTL, and start again when they restart. A store
// may take twice the TTL to end a hold (measured on Consul).
std::optional<Nanoseconds> Lock::failover_time() const {
  if (!hold_) return std::nullopt;
  if (!hold_->ttl) return hold_->grant.delay;
  if (hold_->grant.renewed) return hold_->ttl;
  return 2 * *hold_->ttl + hold_->grant.delay.value_or(Nanoseconds{});
}

void Lock::report(SteadyTime now, ScopeSamples& out) {
  if (!current_) {
    // An alert that was firing stays, with the last value read, until the lock can be read again.
    if (overdue_) absence_.report(*overdue_, failover_time(), out);
    return;
  }
  overdue_.reset();
  const bool named = !last_->holder.empty();
  const bool held = in_use_ && named && !hold_->expired();
  out.add(kLockInUse, in_use_ ? 1 : 0);
  out.add(kLockHeld, held ? 1 : 0);
  elections_.report(now, out);
  if (!in_use_) {
    out.note(Urgency::unsettled);
    return;
  }

  if (held) out.add(kLockHolder, 1, {"holder", last_->holder});
  out.add(kLeaders, held ? 1 : 0);
  if (last_->token) out.add(kEpoch, static_cast<double>(*last_->token));
  auto held_until = first_read_;
  if (hold_) held_until = hold_->expired() ? hold_->renewed_by + *hold_->ttl : hold_->grant.asked.sent;
  const auto absent = held || is_delayed() ? Nanoseconds{} : now - held_until;
  if (absence_.report(absent, failover_time(), out)) overdue_ = absent;
  if (!hold_) return;

  if (hold_->grant.delay) out.add(kLockDelayed, is_delayed() ? 1 : 0);
  if (hold_->ttl) out.add(kLockTtl, seconds(*hold_->ttl));
  if (named && (last_->renewed || last_->left)) out.add(kLockUnrenewed, seconds(hold_->unrenewed()));
  report_risks(now, out);
}

void Lock::report_risks(SteadyTime now, ScopeSamples& out) const {
  if (!lapses_.empty())
    out.add(kLockRisk, lapses_.are_repeating(now, kLapseWindow) ? 1 : 0, {"reason", "lapses"});
  if (hold_->ttl) {
    const auto needed = 3 * std::ranges::min(round_trips_) + clock_error_;
    out.add(kLockRisk, *hold_->ttl < needed ? 1 : 0, {"reason", "short_ttl"});
  }
  if (const auto delay = hold_->grant.delay)
    out.add(kLockRisk, *delay == Nanoseconds{} ? 1 : 0, {"reason", "no_delay"});
}

std::span<const MetricFamily* const> Lock::families() {
  return kLockFamilies;
}

}  // namespace qw::signals
