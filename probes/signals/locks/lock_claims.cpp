#include "probes/signals/locks/lock_claims.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {
namespace {

constexpr MetricFamily kWithoutLock{
    metric::kLeaderWithoutLock, MetricType::gauge,
    "1 if the member is the leader without holding its lock, alongside another leader, for longer "
    "than the lock's TTL, or repeatedly between renewals. Absent if the holder is unknown.",
    "member scope"};
constexpr MetricFamily kTrueHolder{
    metric::kLeaderLockHolder, MetricType::gauge,
    "The holder of the application's lock, as a member name if it matches a member. Always 1.",
    "holder scope"};
constexpr const MetricFamily* kClaimFamilies[] = {&kWithoutLock, &kTrueHolder};

// For a lock without a known TTL: the default of client-go and of Consul's clients.
constexpr Nanoseconds kUsualTtl = std::chrono::seconds(15);
// Occasional lapses, as during outages of the lock store, must not add up to a page.
constexpr Nanoseconds kLeaderLapseWindow = std::chrono::minutes(5);

}  // namespace

void LockClaims::observe(const Facts& facts) {
  claims_.insert(claims_.end(), facts.lock_claims.begin(), facts.lock_claims.end());
}

// A member that was unreachable may have lost the leadership meanwhile, so its proof starts again.
void LockClaims::follow_claimants() {
  std::map<std::string, Claimant> now;
  for (const auto& claim : claims_) {
    if (!claim.leads) continue;
    const auto known = claimants_.find(claim.member);
    now.emplace(claim.member,
                known == claimants_.end() ? Claimant{.since = claim.asked.received} : known->second);
  }
  claimants_ = std::move(now);
}

bool LockClaims::led_when_lock_was_read(const LockClaim& claim) const {
  return claim.leads && claimants_.at(claim.member).since <= claim.lock_asked.sent &&
         claim.lock_asked.received <= claim.asked.sent;
}

void LockClaims::report(Samples& out) {
  follow_claimants();
  // A member's last claim is the present. An earlier one describes a gap between two reads of the lock.
  const auto is_last = [this](const LockClaim& claim) {
    return &claim == &claims_.back() || std::next(&claim)->member != claim.member;
  };
  const auto leaders = std::ranges::count_if(
      claims_, [&](const auto& claim) { return is_last(claim) && led_when_lock_was_read(claim); });

  bool any_proven = false, any_lapses = false;
  for (const auto& claim : claims_) {
    if (!claim.holds) continue;
    ttl_ = std::max(ttl_, claim.ttl);
    if (led_when_lock_was_read(claim)) {
      auto& claimant = claimants_.at(claim.member);
      if (*claim.holds) {
        if (claimant.without_since) claimant.lapses.add(claim.lock_asked.received);
        claimant.without_since.reset();
        claimant.proven = false;
      } else {
        if (!claimant.without_since) claimant.without_since = claim.lock_asked.received;
        claimant.proven |=
            leaders > 1 || claim.lock_asked.sent - *claimant.without_since > ttl_.value_or(kUsualTtl);
      }
    }

    if (!is_last(claim)) continue;
    const bool proven = claim.leads && claimants_.at(claim.member).proven;
    const bool lapses =
        claim.leads &&
        claimants_.at(claim.member).lapses.are_repeating(claim.asked.received, kLeaderLapseWindow);
    out.add(kWithoutLock, proven || lapses ? 1 : 0, {{"member", claim.member}, {"scope", claim.scope}});
    any_proven = any_proven || proven;
    any_lapses = any_lapses || lapses;
    has_lapsed_ = has_lapsed_ || lapses;
  }

  if (has_lapsed_ && !claims_.empty() && claims_.back().holds.has_value())
    out.add(kLockRisk, any_lapses && !any_proven ? 1 : 0,
            {{"reason", "lapses"}, {"scope", claims_.back().scope}});
  if (claims_.empty() || claims_.back().holder.empty()) return;
  out.add(kTrueHolder, 1, {{"holder", claims_.back().holder}, {"scope", claims_.back().scope}});
}

std::span<const MetricFamily* const> LockClaims::families() {
  return kClaimFamilies;
}

}  // namespace qw::signals
