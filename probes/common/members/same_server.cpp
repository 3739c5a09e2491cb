#include "probes/common/members/same_server.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

/// Maps a member to the name that its facts get. An empty name drops them.
using NewNames = std::map<std::string, std::string, std::less<>>;

template <class Fact>
void rename(std::vector<Fact>& facts, const NewNames& names) {
  std::erase_if(facts, [&](Fact& fact) {
    const auto found = names.find(fact.member);
    if (found == names.end()) return false;
    fact.member = found->second;
    return fact.member.empty();
  });
}

bool of_member(const Reading& reading, std::string_view name) {
  return std::ranges::any_of(
      reading.labels, [&](const auto& label) { return label.first == "member" && label.second == name; });
}

void rename(std::vector<Reading>& readings, const NewNames& names) {
  for (const auto& [from, to] : names) {
    if (to.empty()) {
      std::erase_if(readings, [&name = from](const Reading& reading) { return of_member(reading, name); });
      continue;
    }
    for (auto& reading : readings) {
      for (auto& [key, value] : reading.labels) {
        if (key == "member" && value == from) value = to;
      }
    }
  }
}

}  // namespace

SameServer::SameServer(const std::vector<std::string>& members, bool discovered, const ProbeMemory& memory)
    : discovered_(discovered) {
  for (const auto& name : members)
    members_.push_back({.name = name, .identity = memory.keep<Identity>(name)});
}

SameServer::SameServer(const Access& access, const ProbeMemory& memory)
    : SameServer(access.member_names(), access.found, memory) {}

void SameServer::observe(std::string_view member, std::string_view identity) {
  const auto found = std::ranges::find(members_, member, &Member::name);
  if (found != members_.end() && !identity.empty()) found->identity->value = identity;
}

std::string_view SameServer::representative(std::string_view member) const {
  const auto found = std::ranges::find(members_, member, &Member::name);
  if (found == members_.end() || found->identity->value.empty()) return member;
  return std::ranges::find_if(
             members_, [&](const Member& other) { return other.identity->value == found->identity->value; })
      ->name;
}

void SameServer::join(Facts& facts) const {
  std::set<std::string_view> unreachable;
  for (const auto& failure : facts.unanswered) unreachable.insert(failure.member);
  NewNames names;
  std::set<std::string> answered_for;
  for (const auto& member : members_) {
    const std::string first(representative(member.name));
    if (first == member.name) continue;
    if (unreachable.contains(member.name)) continue;
    const bool stands_in = unreachable.contains(first) && answered_for.insert(first).second;
    names.emplace(member.name, stands_in ? first : "");
    if (discovered_) continue;
    facts.warnings.push_back(hint(
        fmt::format("{} is the same server: list each server once, by its own address rather than a proxy's",
                    member.name),
        first));
  }
  if (names.empty()) return;

  std::erase_if(facts.unanswered,
                [&](const Unanswered& failure) { return answered_for.contains(failure.member); });
  for (auto& claim : facts.claims) {
    if (claim.follows) claim.follows = representative(*claim.follows);
  }
  for (auto& position : facts.positions) position.reported_by = representative(position.reported_by);
  for (auto& trip : facts.member_round_trips) trip.peer = representative(trip.peer);
  for (auto& requirement : facts.requirements) {
    requirement.trigger = representative(requirement.trigger);
    for (auto& required : requirement.members) required.member = representative(required.member);
  }

  rename(facts.claims, names);
  rename(facts.memberships, names);
  rename(facts.views, names);
  rename(facts.positions, names);
  rename(facts.writers, names);
  rename(facts.round_trips, names);
  rename(facts.member_round_trips, names);
  rename(facts.clocks, names);
  rename(facts.clock_states, names);
  rename(facts.service, names);
  rename(facts.pending_work, names);
  rename(facts.write_counts, names);
  rename(facts.discarded_writes, names);
  rename(facts.processes, names);
  rename(facts.histories, names);
  rename(facts.applied_states, names);
  rename(facts.headroom, names);
  rename(facts.readings, names);
  rename(facts.responded, names);
  for (auto& response : facts.responded) response.by_alias = answered_for.contains(response.member);
}

}  // namespace qw::probes
