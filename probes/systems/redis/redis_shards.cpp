#include "probes/systems/redis/redis_shards.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

constexpr std::size_t kMaxHistories = 8;  // of a node

bool contains(const std::vector<std::string>& histories, const std::string& replid) {
  return std::ranges::find(histories, replid) != histories.end();
}

void note(std::vector<std::string>& histories, const std::string& replid) {
  if (replid.empty() || contains(histories, replid)) return;
  if (histories.size() == kMaxHistories) histories.erase(histories.begin());
  histories.push_back(replid);
}

}  // namespace

RedisShards::RedisShards(const std::vector<std::string>& members, const ProbeMemory& memory)
    : nodes_(memory.keep_each<Node>(members)) {}

void RedisShards::learn(std::span<const RedisResponse> responses) {
  hidden_masters_ = 0;
  for (const RedisResponse& response : responses) {
    const auto* node = std::get_if<RedisNodeState>(&response);
    if (!node) continue;
    if (node->info_refused) {
      hidden_masters_ += node->leads() ? 1 : 0;
      continue;
    }
    auto& known = nodes_.at(node->member)->histories;
    if (!node->info.clustered) {
      known.reset();
      continue;
    }
    const bool linked = node->follows() && node->info.link_up == true;
    if (!node->leads() && !linked) continue;
    auto& histories = known ? *known : known.emplace();
    // A replica that took over a whole new history may have moved to another shard.
    if (linked && !contains(histories, node->info.replid) && !contains(histories, node->info.replid2))
      histories.clear();
    note(histories, node->info.replid2);
    note(histories, node->info.replid);
  }
}

bool RedisShards::several() const {
  if (!any()) return hidden_masters_ > 1;
  if (hidden_masters_ > 0) return true;
  std::vector<const Histories*> left;
  for (const auto& [member, node] : nodes_) {
    if (node->histories) left.push_back(&*node->histories);
  }
  // The first node's shard: all nodes that share a replication ID with one of its nodes.
  std::vector<const Histories*> shard{left.back()};
  left.pop_back();
  for (std::size_t i = 0; i < shard.size(); ++i) {
    const auto shares = [&](const Histories* other) {
      return std::ranges::any_of(*other,
                                 [&](const std::string& replid) { return contains(*shard[i], replid); });
    };
    for (const Histories* other : left) {
      if (shares(other)) shard.push_back(other);
    }
    std::erase_if(left, shares);
  }
  return !left.empty();
}

bool RedisShards::any() const {
  return std::ranges::any_of(nodes_, [](const auto& node) { return node.second->histories.has_value(); });
}

}  // namespace qw::probes
