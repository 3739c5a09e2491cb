#pragma once
#include <cstddef>
#include <span>

#include "probes/common/bookmarks.hpp"
#include "probes/systems/cassandra/cassandra_ring.hpp"

namespace qw::probes {

/// Gives a ring the identity that Cassandra lacks. A node's host ID is stored with its data, and a
/// replacement joins a ring that has the other IDs. So a ring keeps its identity as long as it has one of its
/// former IDs.
class CassandraIdentity {
 public:
  explicit CassandraIdentity(const ProbeContext& context) : bookmarks_(context, "host IDs") {}

  /// Adds a DataHistory. Call it once in each round. `members` is the number of configured ones.
  Task<void> report(std::span<const Answer<CassandraState>> answers, std::size_t members, Facts& into);

 private:
  Bookmarks bookmarks_;  ///< the ring's identity, by host ID
};

}  // namespace qw::probes
