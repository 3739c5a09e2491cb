#include "probes/systems/redis/redis_names.hpp"

#include <algorithm>

#include "daemon/core/net/address.hpp"

namespace qw::probes {
namespace {

// Addresses come from the network: beyond this many, all are learnt anew.
constexpr std::size_t kMostForeign = 1024;

std::string_view port_of(std::string_view address) {
  return address.substr(address.rfind(':') + 1);
}

}  // namespace

RedisNames::RedisNames(const std::vector<std::string>& members, bool found, const ProbeMemory& memory)
    : servers_(members, found, memory) {
  for (const std::string& member : members) known_.push_back({member, {}, {}});
}

void RedisNames::learn(std::string_view member, std::string_view peer, std::string_view run_id) {
  servers_.observe(member, run_id);
  const auto found = std::ranges::find(known_, member, &Known::member);
  if (found == known_.end()) return;
  if (!peer.empty()) found->peer = peer;
  if (!run_id.empty()) found->run_id = run_id;
}

void RedisNames::learn_replicas(std::vector<std::string> addresses, std::set<std::string> followers,
                                bool complete) {
  std::erase_if(addresses, [&](const std::string& address) {
    const Known* const known = find(address);
    if (known) followers.erase(server_of(known->member));
    return known != nullptr;
  });
  if (addresses.size() > followers.size()) {
    if (!complete) return;
    for (const std::string& address : addresses) replicas_.erase(address);
    return;
  }
  if (replicas_.size() + addresses.size() > kMostForeign) replicas_.clear();
  for (const std::string& address : addresses) {
    // Servers behind one host differ by their port, which is mostly announced as it is.
    const auto same_port = [&](const std::string& other) { return port_of(other) == port_of(address); };
    const bool telling =
        std::ranges::count_if(followers, same_port) == 1 && std::ranges::count_if(addresses, same_port) == 1;
    const bool alone = addresses.size() == 1 && followers.size() == 1;
    std::string member;
    if (telling) member = *std::ranges::find_if(followers, same_port);
    if (alone) member = *followers.begin();
    replicas_[address] = std::move(member);
  }
}

void RedisNames::learn_leader(std::string_view host, std::uint16_t port, std::string leader) {
  std::string address = net::HostPort{std::string(host), port}.print();
  if (find(address)) return;
  if (leaders_.size() >= kMostForeign) leaders_.clear();
  leaders_[std::move(address)] = std::move(leader);
}

std::string RedisNames::name_of(std::string_view host, std::uint16_t port, std::string_view run_id) const {
  std::string address = net::HostPort{std::string(host), port}.print();
  if (const Known* const known = find(address)) return server_of(known->member);
  const auto by_run_id = std::ranges::find(known_, run_id, &Known::run_id);
  if (!run_id.empty() && by_run_id != known_.end()) return server_of(by_run_id->member);
  const auto replica = replicas_.find(address);
  return replica == replicas_.end() ? address : replica->second;
}

std::string RedisNames::leader_at(std::string_view host, std::uint16_t port, std::string_view run_id) const {
  std::string name = name_of(host, port, run_id);
  if (is_member(name)) return name;
  std::string address = net::HostPort{std::string(host), port}.print();
  const auto leader = leaders_.find(address);
  return leader == leaders_.end() ? address : leader->second;
}

const RedisNames::Known* RedisNames::find(std::string_view address) const {
  const auto found = std::ranges::find_if(
      known_, [&](const Known& known) { return known.member == address || known.peer == address; });
  return found == known_.end() ? nullptr : &*found;
}

bool RedisNames::is_member(std::string_view name) const {
  return std::ranges::find(known_, name, &Known::member) != known_.end();
}

}  // namespace qw::probes
