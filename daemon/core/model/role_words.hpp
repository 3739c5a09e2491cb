#pragma once
#include <string_view>

namespace qw {

struct LeadershipClaim;

/// A system's own terms for the roles of its members.
struct RoleWords {
  std::string_view leader = "leader";
  std::string_view follower = "follower";
  std::string_view observer = "observer";  ///< it can never become the leader
};
RoleWords role_words(std::string_view system);

/// Empty if the member does not know its role.
std::string_view role_of(const LeadershipClaim& claim, const RoleWords& words);

}  // namespace qw
