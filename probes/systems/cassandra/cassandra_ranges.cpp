#include "probes/systems/cassandra/cassandra_ranges.hpp"

#include <chrono>
#include <utility>

#include "daemon/core/async/worker.hpp"

namespace qw::probes {
namespace {

/// With the wait of the alert, this is longer than Cassandra takes to convict a node.
constexpr Nanoseconds kStillHeartbeat = std::chrono::seconds(10);
constexpr Nanoseconds kTopologyKept = std::chrono::minutes(1);
/// In a smaller ring, two nodes are half of all, which is a lost quorum anyway.
constexpr unsigned kSmallestShardedRing = 5;

}  // namespace

CassandraRanges::HostIds CassandraRanges::find_down(const ClusterView& view) {
  auto& current = heartbeats_[view.member];
  const auto before = std::exchange(current, {});
  HostIds down, up{view.node};
  for (const auto& peer : view.peers) {
    const auto known = before.find(peer.address);
    const bool is_still = known != before.end() && known->second.value == peer.heartbeat;
    const auto since = is_still ? known->second.since : view.asked.received;
    current[peer.address] = {.value = peer.heartbeat, .since = since};
    const bool is_down = peer.state == PeerState::dead || view.asked.sent - since >= kStillHeartbeat;
    if (!peer.node.empty()) (is_down ? down : up).insert(peer.node);
  }
  // A node that has moved is also listed at its old address.
  for (const auto& id : up) down.erase(id);
  return down;
}

Task<void> CassandraRanges::read_topology(CassandraConnection& node, SteadyTime deadline) {
  const std::string columns = "SELECT host_id, data_center, rack, toJson(tokens) AS tokens FROM ";
  const auto local = co_await node.query(columns + "system.local WHERE key = 'local'", deadline);
  if (!local || !local->rows) co_return;
  auto peers = co_await node.query(columns + "system.peers_v2", deadline);
  if (!peers || !peers->rows) co_return;
  const auto keyspaces = co_await node.query(
      "SELECT keyspace_name, toJson(replication) AS replication FROM system_schema.keyspaces", deadline);
  if (!keyspaces || !keyspaces->rows) co_return;

  auto& nodes = *peers->rows;
  nodes.insert(nodes.end(), local->rows->begin(), local->rows->end());
  co_await async::run_borrowed(
      pool_, [&] { topology_ = std::make_unique<wire::CassandraTopology>(nodes, *keyspaces->rows); });
  lacks_quorum_.clear();
}

Task<void> CassandraRanges::amend(CassandraConnection& node, Facts& facts, SteadyTime deadline) {
  for (auto& view : facts.views) {
    if (view.nodes.value_or(0) < kSmallestShardedRing) continue;
    const auto down = find_down(view);
    if (down.size() < 2) continue;
    if (view.asked.sent >= next_read_) {
      next_read_ = view.asked.sent + kTopologyKept;
      co_await read_topology(node, deadline);
    }
    if (!topology_) continue;
    if (!lacks_quorum_.contains(down)) {
      bool lacks = false;
      co_await async::run_borrowed(pool_, [&] { lacks = topology_->lacks_quorum(down); });
      lacks_quorum_[down] = lacks;
    }
    view.lacks_replicas = view.lacks_replicas || lacks_quorum_.at(down);
  }
}

}  // namespace qw::probes
