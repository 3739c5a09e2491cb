#include "probes/systems/redis/redis_directory.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace qw::probes {
namespace {

constexpr std::size_t kMaxListedNodes = 64;

void add_listed_node(const wire::SentinelMaster& node, std::set<net::HostPort>& into) {
  const auto address = net::HostPort::parse(net::HostPort{node.ip, node.port}.print(), node.port);
  if (address && into.size() < kMaxListedNodes) into.insert(*address);
}

}  // namespace

void RedisDirectory::update(const std::string& sentinel, const wire::SentinelMaster& master,
                            const wire::RespValue& replicas) {
  recalled_.clear();
  auto& listing = listings_[sentinel];
  // Replicas are described like masters.
  const auto listed = wire::read_sentinel_masters(replicas);
  if (listed || listing.master_name != master.name) listing = {.master_name = master.name, .nodes = {}};
  add_listed_node(master, listing.nodes);
  if (!listed) return;
  for (const auto& replica : *listed) add_listed_node(replica, listing.nodes);
}

std::set<net::HostPort> RedisDirectory::nodes() const {
  if (listings_.empty()) return recalled_;
  // The master of a Sentinel that belongs to another cluster would look like a split brain.
  std::map<std::string_view, unsigned> votes;
  for (const auto& [sentinel, listing] : listings_) ++votes[listing.master_name];
  const auto common = std::ranges::max_element(votes, {}, [](const auto& entry) { return entry.second; });
  std::set<net::HostPort> out;
  for (const auto& [sentinel, listing] : listings_) {
    if (listing.master_name == common->first) out.insert(listing.nodes.begin(), listing.nodes.end());
  }
  return out;
}

void RedisDirectory::keep_only(std::span<const net::HostPort> sentinels) {
  std::erase_if(listings_, [sentinels](const auto& entry) {
    return std::ranges::count(sentinels, entry.first, &net::HostPort::print) == 0;
  });
}

}  // namespace qw::probes
