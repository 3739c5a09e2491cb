#pragma once
#include "probes/common/connections/sql_answer.hpp"
#include "probes/common/members/member_probe.hpp"

namespace qw::probes {

extern const MetricFamily kCassandraSchemas, kCassandraOddSchema, kCassandraReleases, kCassandraGhosts;

struct CassandraState {
  wire::SqlRow local;
  wire::SqlRows peers = {};
  std::optional<wire::SqlRows> gossip = std::nullopt;  ///< nothing: Cassandra 4.0, or a missing permission
  Facts other_facts = {};                              ///< its round trip, its clock and warnings
  bool has_listed_peers = false;
};

/// Adds the nodes' schema versions and their views of each other. No table shows which peers a node considers
/// down, so a view has the heartbeats from the node's gossip state.
void add_cassandra_ring(std::span<const Answer<CassandraState>> answers, Facts& into);

}  // namespace qw::probes
