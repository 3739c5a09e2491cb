#pragma once
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "probes/wire/sql_row.hpp"

namespace qw::wire {

/// Which nodes store each token range of a ring.
class CassandraTopology {
 public:
  /// `nodes` have the columns host_id, data_center, rack and tokens, and `keyspaces` have keyspace_name and
  /// replication. Collections are JSON. A ring whose tokens are not those of Murmur3Partitioner has no
  /// ranges.
  CassandraTopology(const SqlRows& nodes, const SqlRows& keyspaces);

  /// Whether a range of an application's keyspace lacks a quorum in a data center without these host IDs.
  /// Keyspaces with fewer than three replicas do not count, because any restart would cost them their quorum.
  bool lacks_quorum(const std::set<std::string>& down) const;

 private:
  struct Node {
    std::string id, data_center, rack;
  };
  struct Token {
    std::int64_t value = 0;
    std::size_t node = 0;
  };
  struct Replication {
    std::string data_center;  ///< empty for SimpleStrategy, which also ignores racks
    std::size_t factor = 0;
    auto operator<=>(const Replication&) const = default;
  };
  void add_keyspace(const SqlRow& keyspace);
  bool lacks_quorum(const Replication& replication, const std::set<std::string>& down) const;

  std::vector<Node> nodes_;
  std::vector<Token> tokens_;  ///< sorted
  std::set<Replication> replications_;
};

}  // namespace qw::wire
