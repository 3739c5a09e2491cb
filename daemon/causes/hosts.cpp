#include "daemon/causes/hosts.hpp"

#include <algorithm>
#include <utility>

namespace qw::causes {

Hosts::Hosts(std::vector<const TargetState*> all, const Causes& found_before, SteadyTime time, bool one_round)
    : targets(std::move(all)), before(&found_before), now(time), single_round(one_round) {
  for (const auto* target : targets) {
    if (own.empty()) own = target->own_host;
    for (const auto& member : target->members) {
      if (!member.host.empty()) by_name[member.host].push_back({.target = target, .member = &member});
    }
  }
}

bool Hosts::witnesses(const Endpoint& witness, const Endpoint& failing) const {
  if (!witness.member->up) return false;
  // A witness in the same target was probed in the same round as the failing member.
  if (single_round || witness.target == failing.target) return confirms(witness.member->up);
  return witness.member->probed >= failing.member->down.since &&
         witness.member->up.since <= failing.target->previous_started;
}

const Cause* Hosts::found_before(Kind kind, std::string_view host, std::string_view member) const {
  const auto found = std::ranges::find_if(*before, [&](const Cause& cause) {
    return cause.kind == kind && cause.host == host && cause.member == member;
  });
  return found == before->end() ? nullptr : &*found;
}

Affected affected_in(const TargetState& target, const AtFault& at_fault) {
  Affected out{.target = target.id, .members = {}};
  bool other_leader = false;
  for (const auto& member : target.members) {
    if (at_fault(member)) {
      out.members.push_back(member.name);
    } else if (member.standing.leads) {
      other_leader = true;
    }
  }
  // A replica that has lost its link often no longer names its leader.
  const bool leader_at_fault = !other_leader && std::ranges::none_of(target.members, [&](const auto& member) {
    return member.failure && member.led && !at_fault(member);
  });
  for (const auto& member : target.members) {
    if (member.failure || !member.standing.replica || at_fault(member)) continue;
    const auto& follows = member.standing.follows;
    if (follows.empty() ? leader_at_fault : std::ranges::binary_search(out.members, follows))
      out.dependents.push_back(member.name);
  }
  return out;
}

std::vector<Affected> affected_on(const Endpoints& endpoints, const AtFault& at_fault) {
  std::vector<Affected> out;
  for (const auto& [target, member] : endpoints) {
    if (at_fault(*member) && (out.empty() || out.back().target != target->id))
      out.push_back(affected_in(*target, at_fault));
  }
  return out;
}

std::string describe(const TargetId& target) {
  return target.system + " " + target.name;
}

}  // namespace qw::causes
