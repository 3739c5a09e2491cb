#include "probes/systems/redis/redis_shards.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

constexpr std::size_t kMostHistories = 8;  // of a node

bool contains(const std::vector<std::string>& histories, const std::string& replid) {
  return std::ranges::find(histories, replid) != histories.end();
}

void note(std::vector<std::string>& histories, const std::string& replid) {
  if (replid.empty() || contains(histories, replid)) return;
  if (histories.size() == kMostHistories) histories.erase(histories.begin());
  histories.push_back(replid);
}

}  // namespace

void RedisShards::learn(std::span<const RedisSaid> said) {
  hidden_masters_ = 0;
  for (const RedisSaid& one : said) {
    const auto* node = std::get_if<RedisNodeSaid>(&one);
    if (!node) continue;
    if (node->info_refused) {
      hidden_masters_ += node->leads() ? 1 : 0;
      continue;
    }
    if (!node->info.clustered) {
      nodes_.erase(node->member);
      continue;
    }
    const bool linked = node->follows() && node->info.link_up == true;
    if (!node->leads() && !linked) continue;
    auto& histories = nodes_[node->member];
    // A replica that took over a whole new history may have moved to another shard.
    if (linked && !contains(histories, node->info.replid) && !contains(histories, node->info.replid2))
      histories.clear();
    note(histories, node->info.replid2);
    note(histories, node->info.replid);
  }
}

bool RedisShards::several() const {
  if (nodes_.empty()) return hidden_masters_ > 1;
  if (hidden_masters_ > 0) return true;
  std::vector<const Histories*> left;
  for (const auto& [member, histories] : nodes_) left.push_back(&histories);
  // The first node's shard: whoever shares a history with one of its nodes.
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

void RedisShards::inherit(const RedisShards& before, const std::function<bool(const std::string&)>& stays) {
  for (const auto& [member, histories] : before.nodes_) {
    if (stays(member)) nodes_.emplace(member, histories);
  }
}

}  // namespace qw::probes
