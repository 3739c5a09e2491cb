#include "probes/systems/redis/redis_following.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "daemon/core/net/address.hpp"

namespace qw::probes {
namespace {

bool is_linked(const RedisNodeState& node) {
  return node.follows() && node.info.link_up == true;
}

}  // namespace

std::optional<std::string> RedisFollowing::leader_of(const RedisNodeState& replica) const {
  const RedisNodeState* at = &replica;
  std::string name;
  // Replicas that follow each other in a ring have no leader, so the last one reached is returned.
  for (std::size_t steps = 0; steps <= responses_.size(); ++steps) {
    const auto* master = is_linked(*at) ? master_with(at->info.replid) : nullptr;
    if (master) return names_.server_of(master->member);
    name = master_of(*at);
    const auto* next = find(name);
    if (!next || !next->follows()) break;
    at = next;
  }
  if (names_.is_member(name) || is_linked(*at) || !is_host_name(at->info.master_host)) return name;
  return std::nullopt;
}

bool RedisFollowing::is_direct(const RedisNodeState& replica, std::string_view leader) const {
  const std::string name = master_of(replica);
  return name == leader || !names_.is_member(name);
}

void RedisFollowing::record_aliases(RedisNames& names) const {
  std::map<std::string, std::set<std::string>> followers;  // of each leader, those that are linked to it
  for (const RedisResponse& response : responses_) {
    const auto* replica = std::get_if<RedisNodeState>(&response);
    const auto* master = replica && is_linked(*replica) ? master_with(replica->info.replid) : nullptr;
    if (!master) continue;
    const std::string leader = names_.server_of(master->member);
    if (!is_direct(*replica, leader)) continue;
    followers[leader].insert(names_.server_of(replica->member));
    names.learn_leader(replica->info.master_host, replica->info.master_port, leader);
  }
  const auto is_unreachable = [](const RedisResponse& response) {
    return std::holds_alternative<Unanswered>(response);
  };
  const bool complete =
      responses_.size() == names.count() && std::ranges::none_of(responses_, is_unreachable);
  for (const RedisResponse& response : responses_) {
    const auto* master = std::get_if<RedisNodeState>(&response);
    if (!master || !master->leads()) continue;
    std::vector<std::string> listed;
    for (const wire::RedisReplica& row : master->info.replicas) {
      listed.push_back(net::HostPort{row.ip, row.port}.print());
    }
    names.learn_replicas(std::move(listed), followers[names_.server_of(master->member)], complete);
  }
}

const RedisNodeState* RedisFollowing::find(std::string_view member) const {
  for (const RedisResponse& response : responses_) {
    const auto* node = std::get_if<RedisNodeState>(&response);
    if (node && node->member == member) return node;
  }
  return nullptr;
}

/// The only master with this replication ID. Several addresses of one server count once.
const RedisNodeState* RedisFollowing::master_with(const std::string& replid) const {
  const RedisNodeState* found = nullptr;
  for (const RedisResponse& response : responses_) {
    const auto* node = std::get_if<RedisNodeState>(&response);
    if (!node || !node->leads() || replid.empty() || node->info.replid != replid) continue;
    if (found && names_.server_of(found->member) != names_.server_of(node->member)) return nullptr;
    if (!found) found = node;
  }
  return found;
}

std::string RedisFollowing::master_of(const RedisNodeState& replica) const {
  return names_.leader_at(replica.info.master_host, replica.info.master_port);
}

}  // namespace qw::probes
