#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "probes/systems/cassandra/cassandra_connection.hpp"
#include "probes/systems/cassandra/cassandra_ring.hpp"

namespace qw::probes {

/// Finds nodes whose writes wait in MutationStage, as they do while the commit log is stalled.
class CassandraMutations {
 public:
  /// Sends a query only now and then, unless writes were waiting. A node that refuses it is skipped.
  Task<void> query(CassandraConnection& node, SteadyTime now, OptionalRequests& requests);
  /// Reports what query() has read since the last call.
  void add_facts(Facts& into);

 private:
  struct Node {
    SteadyTime next_query;
    Nanoseconds pause{};  ///< after the last refusal
    std::string completed;
    std::optional<PendingWork> work;
    bool is_denied = false;
    bool is_stuck = false;  ///< writes wait, and none has completed since the previous reading
  };
  std::map<std::string, Node> nodes_;  ///< by member
};

}  // namespace qw::probes
