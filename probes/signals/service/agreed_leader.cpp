#include "probes/signals/service/agreed_leader.hpp"

#include <algorithm>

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

}  // namespace

std::optional<std::string> agreed_leader(const Facts& facts, std::string_view scope) {
  const auto leader = std::ranges::find_if(facts.claims, [scope](const LeadershipClaim& claim) {
    return claim.scope == scope && claim.claim == Claim::leader;
  });
  if (leader == facts.claims.end() || leader->handing_over) return std::nullopt;
  // A deposed leader cannot commit, so only a second claim matters.
  const bool is_fenced = facts.traits.fencing == Fencing::fenced;
  std::size_t supporting = 1;
  std::size_t others = 0;
  for (const auto& claim : facts.claims) {
    if (claim.scope != scope || claim.member == leader->member) continue;
    if (is_fenced ? claim.claim == Claim::leader : contradicts(claim, *leader, facts)) return std::nullopt;
    if (claim.may_lead) ++(claim.follows || claim.hears_leader ? supporting : others);
  }
  // A member that refuses the connection is not running.
  const auto hidden =
      static_cast<std::size_t>(std::ranges::count_if(facts.unanswered, [scope](const auto& one) {
        return one.scope == scope && one.error.kind() != ErrorKind::refused;
      }));
  if (!is_fenced && hidden > 0 && supporting <= hidden + others) return std::nullopt;
  return leader->member;
}

}  // namespace qw::signals
