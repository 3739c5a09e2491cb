#include "daemon/core/model/role_words.hpp"

#include "daemon/core/model/facts.hpp"

namespace qw {

RoleWords role_words(std::string_view system) {
  if (system == "postgres") return {.leader = "primary", .follower = "standby", .observer = "standby"};
  if (system == "mysql") return {.leader = "primary", .follower = "replica", .observer = "replica"};
  if (system == "redis") return {.leader = "primary", .follower = "replica", .observer = "Sentinel"};
  if (system == "mongodb")
    return {.leader = "primary", .follower = "secondary", .observer = "passive or arbiter"};
  if (system == "elasticsearch")
    return {.leader = "master", .follower = "master-eligible", .observer = "not master-eligible"};
  if (system == "kafka") return {.leader = "active controller", .follower = "standby controller"};
  if (system == "etcd") return {.observer = "learner"};
  if (system == "consul") return {.observer = "non-voter"};
  return {};
}

std::string_view role_of(const LeadershipClaim& claim, const RoleWords& words) {
  if (claim.campaigning) return "candidate";
  if (claim.handing_over) return "transferring leadership";
  if (claim.claim == Claim::unknown) return {};
  if (claim.claim == Claim::leader) return words.leader;
  return claim.may_lead ? words.follower : words.observer;
}

}  // namespace qw
