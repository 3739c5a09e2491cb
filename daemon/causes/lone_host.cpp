#include "daemon/causes/lone_host.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

namespace qw::causes {
namespace {

using Witnesses = std::vector<const MemberState*>;

bool is_witness(const MemberState& member) {
  return !member.failure && member.standing.clustered && !member.host.empty();
}

/// The leader that the member names. Empty in systems without one.
std::string_view side_of(const MemberState& member) {
  return member.standing.leads ? member.name : member.standing.follows;
}

bool spans_two_hosts(const Witnesses& members) {
  return std::ranges::any_of(members, [&](const MemberState* one) { return one->host != members[0]->host; });
}

/// The fast path for a healthy cluster.
bool all_agree(std::span<const MemberState> members) {
  std::string_view side;
  for (const auto& member : members) {
    if (!is_witness(member)) continue;
    if (side.empty()) side = side_of(member);
    if (!member.standing.problem.empty() || (!side_of(member).empty() && side_of(member) != side))
      return false;
  }
  return true;
}

std::string leads_no_replica(const Witnesses& inside, const Witnesses& outside) {
  const auto leader = std::ranges::find_if(inside, [](const auto* one) { return one->standing.leads; });
  if (leader == inside.end()) return "";
  Witnesses replicas;
  for (const auto* member : outside) {
    if (member->standing.leads || member->standing.link_up == true) return "";
    if (member->standing.link_up == false) replicas.push_back(member);
  }
  return spans_two_hosts(replicas)
             ? fmt::format("{} leads, but all its replicas have lost it", (*leader)->name)
             : "";
}

std::string is_left_out(const Witnesses& inside, const Witnesses& outside) {
  std::string_view side;
  for (const auto* member : outside) {
    if (side.empty()) side = side_of(*member);
    if (!member->standing.problem.empty() || (!side_of(*member).empty() && side_of(*member) != side))
      return "";
  }
  for (const auto* member : inside) {
    if (!side.empty() && member->standing.leads && member->name != side)
      return fmt::format("{} still leads, but the other hosts follow {}", member->name, side);
    if (!member->standing.problem.empty())
      return fmt::format("{} {}", member->name, member->standing.problem);
    if (!side.empty() && !side_of(*member).empty() && side_of(*member) != side)
      return fmt::format("{} follows {}, but the other hosts follow {}", member->name, side_of(*member),
                         side);
  }
  return "";
}

}  // namespace

LoneHost find_lone_host(std::span<const MemberState> members) {
  if (all_agree(members)) return {};
  std::set<std::string_view> hosts;
  for (const auto& member : members) {
    if (is_witness(member)) hosts.insert(member.host);
  }
  LoneHost found;
  for (const auto host : hosts) {
    Witnesses inside, outside;
    for (const auto& member : members) {
      if (is_witness(member)) (member.host == host ? inside : outside).push_back(&member);
    }
    if (!spans_two_hosts(outside)) return {};
    auto evidence = leads_no_replica(inside, outside);
    if (evidence.empty()) evidence = is_left_out(inside, outside);
    if (evidence.empty()) continue;
    if (!found.host.empty()) return {};
    found = {.host = std::string(host), .evidence = std::move(evidence)};
  }
  return found;
}

}  // namespace qw::causes
