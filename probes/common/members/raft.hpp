#pragma once
#include "daemon/core/model/facts.hpp"

/// Facts that all systems with Raft share.
namespace qw::probes {

/// A follower starts an election, and a deposed leader steps down, within two election timeouts. A split vote
/// doubles that.
inline Traits raft_traits(Nanoseconds election_timeout) {
  return {.fencing = Fencing::fenced,
          .failure_detection = election_timeout,
          .settling = 2 * election_timeout,
          .failover_time = 4 * election_timeout};
}

/// The position of the claim's member in the log `lineage`, which is empty if it is not known yet.
inline ReplicaPosition raft_position(const LeadershipClaim& claim, std::string lineage,
                                     std::uint64_t commit) {
  return {.member = claim.member,
          .reported_by = claim.member,
          .asked = claim.asked,
          .role = claim.claim == Claim::leader ? Role::leader : Role::replica,
          .lineage = std::move(lineage),
          .position = commit,
          .unit = PositionUnit::entries,
          .forked_from = {},
          .scope = claim.scope};
}

/// The member for cluster-wide queries: the newest leader, or else a follower, which forwards them. Null if
/// no member knows a leader.
inline const LeadershipClaim* find_keeper(const Facts& facts) {
  const auto rank = [](const LeadershipClaim& claim) {
    return std::pair(claim.tenure.epoch, claim.claim == Claim::leader);
  };
  const LeadershipClaim* best = nullptr;
  for (const auto& claim : facts.claims) {
    if (claim.claim != Claim::leader && !claim.hears_leader) continue;
    if (!best || rank(claim) > rank(*best)) best = &claim;
  }
  return best;
}

}  // namespace qw::probes
