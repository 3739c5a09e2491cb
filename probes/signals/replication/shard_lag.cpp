#include "probes/signals/replication/shard_lag.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

constexpr std::size_t kMaxShardMembers = 256;
constexpr std::size_t kMaxShardPoints = 32;

}  // namespace

void ShardLag::begin() {
  // A member that misses a round keeps its history, unless there are too many.
  if (members_.size() > kMaxShardMembers)
    std::erase_if(members_, [this](const auto& member) { return !worst_.contains(member.first); });
  worst_.clear();
}

void ShardLag::observe(const Facts& facts) {
  for (const auto& fact : facts.shard_replicas) {
    // A fact that is older than the member's claim was repeated from an earlier round.
    const auto claim = std::ranges::find(facts.claims, fact.member, &LeadershipClaim::member);
    const bool repeated = claim != facts.claims.end() && fact.asked.sent < claim->asked.sent;
    const auto [member, is_new] = members_.try_emplace(fact.member);
    if (is_new || !repeated) update(member->second, fact);
    worst_[fact.member] = member->second.worst;
  }
}

void ShardLag::update(Member& member, const ShardReplicas& fact) {
  auto before = std::exchange(member.unreached, {});
  member.worst = {};
  for (const auto& replica : fact.behind) {
    if (replica.position >= replica.primary_position) continue;
    member.unreached.insert(before.extract(replica.shard));
    auto& points = member.unreached[replica.shard];
    // A primary that went back belongs to a new index of the same name.
    if (!points.empty() && points.back().position > replica.primary_position) points.clear();
    std::erase_if(points, [&replica](const Point& point) { return point.position <= replica.position; });
    if (points.size() == kMaxShardPoints) {
      for (std::size_t i = 1; i < kMaxShardPoints / 2; ++i) points[i] = points[2 * i];
      points.resize(kMaxShardPoints / 2);
    }
    if (points.empty() || points.back().position < replica.primary_position)
      points.push_back({fact.asked.received, replica.primary_position});
    member.worst.age = std::max(member.worst.age, Nanoseconds(fact.asked.sent - points.front().at));
    member.worst.entries = std::max(member.worst.entries, replica.primary_position - replica.position);
  }
}

}  // namespace qw::signals
