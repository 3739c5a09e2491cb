#pragma once
#include "daemon/model/facts.hpp"

/// What holds for every raft group, whichever system runs it.
namespace qw::probes {

/// A follower stands for election after one or two of `election_timeout`, a deposed leader notices within as
/// much, and a split vote takes as long again.
inline Traits raft_traits(Nanoseconds election_timeout) {
  return {.fencing = Fencing::fenced,
          .failure_detection = election_timeout,
          .settling = 2 * election_timeout,
          .failover_time = 4 * election_timeout};
}

/// Where the member of `claim` stands in the log `lineage`; empty: it does not know yet.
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

/// The member to ask for what the whole group knows: the newest leader, else one that follows a leader and
/// passes the question on. Null: nobody knows a leader.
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
