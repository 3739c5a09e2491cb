#include "probes/systems/postgres/postgres_patroni.hpp"

#include <algorithm>
#include <chrono>

#include "daemon/core/model/fact_members.hpp"
#include "probes/common/members/failover_requirements.hpp"

namespace qw::probes {
namespace {

/// The shortest TTL that Patroni allows.
constexpr Nanoseconds kMaxPatroniLockAge = std::chrono::seconds(20);

bool is_patroni_lock_of(const LockClaim& lock, const PostgresSaid& server) {
  return lock.holds == true && server.asked.sent - lock.lock_asked.sent < kMaxPatroniLockAge &&
         host_of(lock.member) == host_of(server.member) &&
         lock.scope.ends_with("/" + server.activity.cluster_name + "/leader");
}

}  // namespace

void add_patroni_lock(const std::vector<PostgresOutcome>& outcomes, const LastRounds& last_rounds,
                      Facts& into) {
  if (!last_rounds || std::ranges::count(into.claims, Claim::leader, &LeadershipClaim::claim) < 2) return;

  MemberNames holders;
  for (const auto& round : last_rounds(kAllSystems)) {
    for (const auto& lock : round->facts->lock_claims) {
      for (const auto& outcome : outcomes) {
        if (outcome.said && is_patroni_lock_of(lock, *outcome.said)) holders.insert(outcome.member);
      }
    }
  }

  if (holders.size() != 1) return;
  for (auto& claim : into.claims) claim.holds_lock = holders.contains(claim.member);
}

bool add_patroni_requirement(const PostgresSaid& primary, const LastRounds& last_rounds, Facts& into) {
  if (!last_rounds) return false;
  const auto hash = hash_managed_primary(primary.system, primary.activity.cluster_name, primary.member);
  for (const auto& round : last_rounds(kAllSystems)) {
    if (round->facts->traits.managed_primary != hash) continue;
    // The Patroni target raises the alert for a single point of failure.
    into.requirements.push_back({.consequence = "Patroni would have no writable primary",
                                 .redundant = false,
                                 .store_system = round->target.system,
                                 .store_target = round->target.name});
    return true;
  }
  return false;
}

}  // namespace qw::probes
