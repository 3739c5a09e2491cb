#include "probes/systems/redis/redis_history.hpp"

namespace qw::probes {

void RedisHistory::amend(std::span<RedisResponse> said) {
  for (const RedisResponse& one : said) {
    if (const auto* node = std::get_if<RedisNodeState>(&one); node && node->role && !node->loading)
      learn(*node);
  }
  for (RedisResponse& one : said) {
    auto* const node = std::get_if<RedisNodeState>(&one);
    if (!node || node->loading || node->role != wire::RedisRole::master) continue;
    const Node& known = nodes_.at(node->member);
    node->tenure = known.tenure;
    const auto fork = fork_from(known.replid);
    if (!fork || !known.changes || known.unchanged_from > *fork) continue;
    if (node->info.repl_offset && *node->info.repl_offset > *fork) node->data_until = *fork;
  }
}

void RedisHistory::learn(const RedisNodeState& said) {
  const wire::RedisInfo& info = said.info;
  Node& node = nodes_[said.member];
  const bool leads = said.role == wire::RedisRole::master;
  const bool same_process = node.run_id == info.run_id && !info.run_id.empty();
  const bool same_history = same_process && node.replid == info.replid;
  const bool same_office = leads && node.leads && (same_history || (same_process && info.replid2.empty()));
  if (!same_office) node.tenure = info.replid;
  if (node.changes) *node.changes += said.own_writes;
  // A save sets the count back to 0.
  if (!same_history || node.changes != info.changes || node.last_save != info.last_save)
    node.unchanged_from = info.repl_offset.value_or(UINT64_MAX);
  node.run_id = info.run_id;
  node.replid = info.replid;
  node.replid2 = info.replid2;
  node.second_offset = info.second_offset;
  node.leads = leads;
  node.changes = info.changes;
  node.last_save = info.last_save;
}

/// Where somebody left this history: the last position that both have.
std::optional<std::uint64_t> RedisHistory::fork_from(const std::string& replid) const {
  for (const auto& [member, node] : nodes_) {
    if (node.replid2 == replid && node.second_offset && *node.second_offset > 0)
      return *node.second_offset - 1;
  }
  return std::nullopt;
}

}  // namespace qw::probes
