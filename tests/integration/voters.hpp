#pragma once
#include <algorithm>
#include <string>
#include <utility>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/round.hpp"
#include "tests/support/lab/lab.hpp"

/// What tests that force elections ask about a cluster of the lab.
namespace qw::probes {

/// "members: [10.99.3.1:2181, ...]", for a configuration.
inline std::string members_of(const lab::Lab& lab, std::string_view system) {
  std::string out;
  for (const auto& member : lab.endpoints(system)) out += (out.empty() ? "members: [" : ", ") + member;
  return out + "]";
}

/// One leads, and all others follow.
inline bool is_whole(const Round& round, std::size_t members) {
  const auto leads = [](const LeadershipClaim& claim) { return claim.claim == Claim::leader; };
  const auto follows = [](const LeadershipClaim& claim) { return claim.follows.has_value(); };
  return round.facts->claims.size() == members && std::ranges::count_if(round.facts->claims, leads) == 1 &&
         std::cmp_equal(std::ranges::count_if(round.facts->claims, follows), members - 1);
}

/// Whoever claims to lead; one without a name when nobody does.
inline lab::Node leader_in(const Round& round, const lab::Lab& lab) {
  for (const auto& claim : round.facts->claims) {
    if (claim.claim != Claim::leader) continue;
    for (const auto& node : lab.nodes()) {
      if (node.endpoint() == claim.member) return node;
    }
  }
  return {};
}

}  // namespace qw::probes
