#include "probes/systems/redis/redis_history.hpp"

#include <set>

namespace qw::probes {
namespace {

/// A primary replicates a PING even while its writes are paused. Every write command is longer.
constexpr std::uint64_t kReplicatedPingBytes = 14;

}  // namespace

void RedisHistory::amend(std::span<RedisResponse> said) {
  for (const RedisResponse& one : said) {
    if (const auto* node = std::get_if<RedisNodeState>(&one); node && node->role && !node->loading)
      learn(*node);
  }
  constexpr std::size_t kMaxRemembered = 2048;
  if (nodes_.size() > kMaxRemembered) {
    std::set<std::string> probed;
    for (const auto& response : said)
      std::visit([&](const auto& state) { probed.insert(state.member); }, response);
    std::erase_if(nodes_, [&probed](const auto& entry) { return !probed.contains(entry.first); });
  }
  for (RedisResponse& one : said) {
    auto* const node = std::get_if<RedisNodeState>(&one);
    if (!node || node->loading || node->role != wire::RedisRole::master) continue;
    const Node& known = nodes_.at(node->member);
    node->tenure = known.tenure;
    node->writes = known.writes;
    const auto fork = fork_from(known.replid);
    if (!fork || !known.changes || known.unchanged_from > *fork + kReplicatedPingBytes) continue;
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
  node.writes = same_process ? find_writes(node, said) : ClientWrites::possible;
  node.offset = info.repl_offset;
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

ClientWrites RedisHistory::find_writes(const Node& before, const RedisNodeState& state) {
  using enum ClientWrites;
  const auto& now = state.info;
  if (!before.changes || !now.changes || !now.repl_offset) return possible;
  const bool saved = before.last_save != now.last_save || now.changes < before.changes;
  if (!saved && before.changes == now.changes) return none;
  // The changes of a node that was just promoted include those that it replicated.
  if (!before.leads) return now.second_offset == *now.repl_offset + 1 ? none : possible;
  // A few changes may be the write checks of other daemons.
  constexpr std::uint64_t kMaxCheckChanges = 16;
  const auto of_checks = state.is_checked && now.has_aof ? kMaxCheckChanges : 0;
  if (!saved) return *now.changes - *before.changes > of_checks ? some : possible;
  return now.changes == 0U && before.offset == now.repl_offset ? none : possible;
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
