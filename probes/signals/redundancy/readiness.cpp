#include "probes/signals/redundancy/readiness.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/byte_size.hpp"

namespace qw::signals {
namespace {

bool supports_leader(const LeadershipClaim& claim, std::string_view leader) {
  if (claim.campaigning || claim.abstains || (claim.claim == Claim::unknown && claim.may_lead)) return false;
  return claim.follows ? claim.follows == leader : !claim.names_leader;
}

Readiness readiness_of_position(const ReplicaPosition& replica, const ReplicaPosition* head,
                                const LeaderPositions& earlier) {
  if (replica.link == Link::down || replica.diverged) return Readiness::behind;
  if (head == nullptr || head->lineage.empty()) return Readiness::unknown;
  auto goal = head->position;
  if (const auto before = earlier.find(head->scope);
      before != earlier.end() && before->second.lineage == head->lineage)
    goal = std::min(goal, before->second.position);

  // A ZooKeeper follower has no position until the first transaction of an epoch.
  if (goal == 0 && replica.link == Link::up) return Readiness::ready;
  if (replica.lineage.empty()) return Readiness::unknown;
  return replica.lineage == head->lineage && replica.position >= goal ? Readiness::ready : Readiness::behind;
}

}  // namespace

MemberReadiness::MemberReadiness(const Facts& facts) {
  for (const auto& response : facts.responded) responding_.insert(response.member);
  for (const auto& failure : facts.unanswered) unreachable_.insert(failure.member);
  for (const auto& view : facts.views) {
    if (view.serving == false) not_serving_.insert(view.member);
  }
  for (const auto& claim : facts.claims) scopes_[claim.scope].claims[claim.member] = &claim;

  // A lost link outweighs any position, and a member knows its own position best.
  const auto rank = [](const ReplicaPosition& position) {
    return std::tuple(position.link == Link::down, !position.lineage.empty(),
                      position.reported_by == position.member);
  };
  for (const auto& position : facts.positions) {
    auto& best = scopes_[position.scope].positions[position.member];
    if (best == nullptr || rank(position) > rank(*best)) best = &position;
  }
  for (auto& [name, scope] : scopes_) find_leader(scope);
}

void MemberReadiness::find_leader(Scope& scope) {
  std::set<std::string_view> claimed, followed;
  for (const auto& [member, claim] : scope.claims) {
    if (claim->claim == Claim::leader) claimed.insert(member);
    if (claim->follows && claim->hears_leader) followed.insert(*claim->follows);
  }
  for (const auto& [member, position] : scope.positions) {
    if (scope.claims.empty() && position->role == Role::leader) claimed.insert(member);
  }
  const auto& leaders = claimed.empty() ? followed : claimed;
  if (leaders.size() != 1) return;
  scope.leader = *leaders.begin();
  if (scope.positions.contains(scope.leader)) scope.head = scope.positions.at(scope.leader);
}

Readiness MemberReadiness::of(const RequiredMember& required, std::string_view name,
                              const LeaderPositions& earlier) const {
  const auto& member = required.member;
  // A member that only this daemon cannot reach may still contribute, so it is not `down`.
  if (required.readiness != Readiness::down && unreachable_.contains(member)) return Readiness::behind;
  if (required.readiness != Readiness::derived) return required.readiness;
  if (!responding_.contains(member)) return Readiness::unknown;
  if (not_serving_.contains(member)) return Readiness::behind;

  const auto found = scopes_.find(name);
  if (found == scopes_.end() || found->second.leader == member) return Readiness::ready;
  if (lacks_leader(name)) return Readiness::unknown;
  const auto& scope = found->second;
  if (scope.claims.contains(member) && !supports_leader(*scope.claims.at(member), scope.leader))
    return Readiness::behind;
  if (scope.positions.contains(member))
    return readiness_of_position(*scope.positions.at(member), scope.head, earlier);
  // Sentinels and arbiters have no position, because they hold no data.
  const bool has_data = scope.claims.contains(member) && scope.claims.at(member)->may_lead;
  return has_data && scope.head != nullptr ? Readiness::unknown : Readiness::ready;
}

bool MemberReadiness::lacks_leader(std::string_view name) const {
  const auto found = scopes_.find(name);
  if (found == scopes_.end() || found->second.claims.empty()) return false;
  // Followers go on naming a dead leader until their timeout.
  return found->second.leader.empty() || unreachable_.contains(found->second.leader);
}

LeaderPositions MemberReadiness::leader_positions() const {
  LeaderPositions out;
  for (const auto& [name, scope] : scopes_) {
    if (scope.head != nullptr) out.emplace(name, *scope.head);
  }
  return out;
}

std::map<std::string, Risks::Leader> MemberReadiness::leaders() const {
  std::map<std::string, Risks::Leader> out;
  for (const auto& [name, scope] : scopes_) {
    if (scope.leader.empty()) continue;
    auto& leader = out[std::string(name)];
    leader.member = scope.leader;
    const auto* head = scope.head;
    if (head == nullptr || head->unit == PositionUnit::timestamp || head->file_span != 0) continue;
    for (const auto& [member, position] : scope.positions) {
      if (position->lineage.empty() || position->lineage != head->lineage) continue;
      const auto lag = head->position - std::min(head->position, position->position);
      leader.lag.emplace(member, head->unit == PositionUnit::bytes
                                     ? print_bytes(static_cast<double>(lag))
                                     : fmt::format("{} {}", lag, lag == 1 ? "entry" : "entries"));
    }
  }
  return out;
}

}  // namespace qw::signals
