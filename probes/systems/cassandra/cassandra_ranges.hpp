#pragma once
#include <map>
#include <memory>
#include <set>
#include <string>

#include "probes/systems/cassandra/cassandra_connection.hpp"
#include "probes/systems/cassandra/wire/cassandra_topology.hpp"

namespace qw::probes {

/// Finds token ranges that have lost their quorum, although most nodes of the ring are up.
class CassandraRanges {
 public:
  explicit CassandraRanges(async::WorkerPool* pool) : pool_(pool) {}

  /// Sets ClusterView::lacks_replicas. It queries `node` only while a member sees several nodes down.
  Task<void> amend(CassandraConnection& node, Facts& facts, SteadyTime deadline);

 private:
  using HostIds = std::set<std::string>;
  struct Heartbeat {
    std::string value;
    SteadyTime since;
  };
  HostIds find_down(const ClusterView& view);
  Task<void> read_topology(CassandraConnection& node, SteadyTime deadline);

  async::WorkerPool* pool_;
  std::map<std::string, std::map<std::string, Heartbeat>> heartbeats_;  ///< by member and peer's address
  SteadyTime next_read_;
  std::unique_ptr<wire::CassandraTopology> topology_;
  std::map<HostIds, bool> lacks_quorum_;  ///< of `topology_`, by the nodes that are down
};

}  // namespace qw::probes
