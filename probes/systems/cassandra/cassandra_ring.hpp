#pragma once
#include <map>
#include <set>
#include "probes/common/member_probe.hpp"
#include "probes/common/sql_answer.hpp"

namespace qw::probes {

extern const MetricFamily kCassandraSchemas, kCassandraOddSchema, kCassandraReleases, kCassandraGhosts,
    kCassandraReplacements;

struct CassandraSaid {
  wire::SqlRow local;
  wire::SqlRows peers = {};
  std::optional<wire::SqlRows> gossip = std::nullopt;  ///< nothing: Cassandra 4.0, or a right is missing
  Facts besides = {};                                  ///< its round trip, its clock and warnings
};

/// What the nodes say of their schemas and of each other. No table tells whom a node takes for dead, but the
/// heartbeat that its gossip has of that one stands still. No I/O.
class CassandraRing {
 public:
  void add(std::span<const Answer<CassandraSaid>> answers, Facts& into);

 private:
  struct Heartbeat {
    std::string value;
    SteadyTime since;
    bool moved = false;
  };
  using View = std::map<std::string, Heartbeat>;  ///< by address
  void add_view(const Answer<CassandraSaid>& answer, const std::set<std::string_view>& answering,
                Facts& into);

  std::map<std::string, View> views_;  ///< by member
};

}  // namespace qw::probes
