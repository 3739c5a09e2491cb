#include "probes/systems/postgres/postgres_patroni.hpp"

#include <algorithm>
#include <chrono>

#include "daemon/core/model/fact_members.hpp"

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

void add_patroni_lock(const std::vector<PostgresOutcome>& outcomes,
                      const std::function<std::vector<RoundPtr>()>& last_rounds, Facts& into) {
  if (!last_rounds || std::ranges::count(into.claims, Claim::leader, &LeadershipClaim::claim) < 2) return;

  MemberNames holders;
  for (const auto& round : last_rounds()) {
    for (const auto& lock : round->facts->lock_claims) {
      for (const auto& outcome : outcomes) {
        if (outcome.said && is_patroni_lock_of(lock, *outcome.said)) holders.insert(outcome.member);
      }
    }
  }

  if (holders.size() != 1) return;
  for (auto& claim : into.claims) claim.holds_lock = holders.contains(claim.member);
}

}  // namespace qw::probes
