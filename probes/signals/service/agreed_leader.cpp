#include "probes/signals/service/agreed_leader.hpp"

#include <algorithm>

#include "probes/signals/leadership/reign.hpp"

namespace qw::signals {
namespace {

bool contradicts(const LeadershipClaim& claim, const LeadershipClaim& leader, const Facts& facts) {
  if (claim.claim == Claim::leader || claim.campaigning || claim.handing_over) return true;
  const auto& [lineage, epoch, token] = claim.tenure;
  if (lineage == leader.tenure.lineage && epoch && leader.tenure.epoch && *epoch > *leader.tenure.epoch)
    return true;
  if (!claim.follows || *claim.follows == leader.member) return false;
  // A cascading replica follows a member that is no leader.
  return std::ranges::none_of(facts.claims, [&claim](const LeadershipClaim& source) {
    return source.scope == claim.scope && source.member == *claim.follows &&
           source.claim == Claim::not_leader && claim.may_lead;
  });
}

/// A witness that was cut off during a failover still names the old leader.
bool is_outdated_witness(const LeadershipClaim& claim, const Facts& facts) {
  if (claim.may_lead || !claim.tenure.epoch) return false;
  return std::ranges::any_of(facts.claims, [&claim](const LeadershipClaim& other) {
    return other.scope == claim.scope && other.tenure.lineage == claim.tenure.lineage &&
           other.tenure.epoch > claim.tenure.epoch;
  });
}

bool is_witness_majority(std::size_t witnesses, const Facts& facts, std::string_view scope) {
  unsigned voters = 0;
  for (const auto& membership : facts.memberships) {
    if (membership.scope == scope) voters = std::max(voters, membership.voters);
  }
  return voters > 0 && 2 * witnesses > voters;
}

}  // namespace

LeaderSupport find_leader_support(const Facts& facts, std::string_view scope, const MemberNames& no_rivals) {
  const auto leader = std::ranges::find_if(facts.claims, [scope](const LeadershipClaim& claim) {
    return claim.scope == scope && claim.claim == Claim::leader;
  });
  if (leader == facts.claims.end() || leader->handing_over) return {};

  // A deposed leader cannot commit, so only a second claim matters.
  const bool is_fenced = facts.traits.fencing == Fencing::fenced;
  LeaderSupport support{.leader = &*leader};
  std::size_t witnesses = 0;
  for (const auto& claim : facts.claims) {
    if (claim.scope != scope || claim.member == leader->member || is_outdated_witness(claim, facts)) continue;
    if (claim.claim == Claim::leader && are_one_server(claim.tenure, leader->tenure)) continue;
    // After a promotion, replicas wait for the old leader until they are reconfigured.
    if (claim.may_lead && claim.follows && !claim.hears_leader && no_rivals.contains(*claim.follows)) {
      ++support.unattached;
      continue;
    }
    if (is_fenced ? claim.claim == Claim::leader : contradicts(claim, *leader, facts)) return {};
    if (claim.may_lead) ++(claim.follows || claim.hears_leader ? support.following : support.unattached);
    if (!claim.may_lead && claim.votes && claim.follows) ++witnesses;
  }

  // A member that refuses the connection is not running.
  for (const auto& absent : facts.unanswered) {
    if (absent.scope == scope && absent.error.kind() != ErrorKind::refused &&
        !no_rivals.contains(absent.member))
      ++support.hidden;
  }
  support.confirmed = is_fenced || is_witness_majority(witnesses, facts, scope) ||
                      (leader->fences_itself && facts.responded.size() > facts.unanswered.size());
  return support;
}

std::optional<std::string> agreed_leader(const Facts& facts, std::string_view scope) {
  const auto support = find_leader_support(facts, scope);
  return support.is_enough() ? std::optional(support.leader->member) : std::nullopt;
}

}  // namespace qw::signals
