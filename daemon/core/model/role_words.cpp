#include "daemon/core/model/role_words.hpp"

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw {

RoleWords role_words(std::string_view system) {
  return system_profile(system).roles;
}

std::string_view role_of(const LeadershipClaim& claim, const RoleWords& words) {
  if (claim.campaigning) return "candidate";
  if (claim.handing_over) return "transferring leadership";
  if (claim.claim == Claim::unknown) return {};
  if (claim.claim == Claim::leader) return words.leader;
  return claim.may_lead ? words.follower : words.observer;
}

}  // namespace qw
