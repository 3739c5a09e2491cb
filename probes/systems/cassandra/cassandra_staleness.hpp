#pragma once
#include <map>
#include "probes/systems/cassandra/cassandra_connection.hpp"

namespace qw::probes {

extern const MetricFamily kCassandraStale, kCassandraQuorumWrite;

/// Writes a rising number at QUORUM and reads it at ONE through each node. A read at QUORUM would repair
/// what it measures.
class CassandraStaleness {
 public:
  explicit CassandraStaleness(std::string table);

  bool is_on() const { return !table_.empty(); }
  /// The first poll only reads, so that `once` never writes.
  Task<void> poll(std::vector<CassandraConnection*> nodes, Facts& into, SteadyTime half_way,
                  SteadyTime deadline);

 private:
  Task<void> write(const std::vector<CassandraConnection*>& nodes, Facts& into, SteadyTime deadline);
  Task<bool> read(CassandraConnection& node, Facts& into, SteadyTime deadline) const;

  std::string table_, row_;  ///< each daemon has a row of its own
  std::uint64_t number_ = 0;
  std::size_t failures_ = 0;  ///< after each, another node takes the writes
  std::map<std::uint64_t, SteadyTime> acknowledged_;
};

}  // namespace qw::probes
