#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/probe_memory.hpp"
#include "probes/systems/postgres/postgres_cluster.hpp"

namespace qw::probes {

/// Converts the responses of a poll into the facts of the service signal.
class PostgresService {
 public:
  PostgresService(std::span<const net::HostPort> members, bool read_check, const ProbeMemory& memory);

  /// `into` has the other facts of the poll, in which the aliases of a server are already joined.
  void add_facts(const std::vector<PostgresOutcome>& outcomes, Facts& into);

 private:
  struct Crashes {
    std::uint64_t postmaster_started = 0;
    std::uint64_t checkpointer_started = 0;
    std::deque<SteadyTime> recent;
  };
  void add_synchronous_commits(const PostgresSaid& primary, Facts& into);
  void add_crash_loop(const PostgresSaid& server, Facts& into);

  bool read_check_;
  ProbeMemory::ByMember<Crashes> crashes_;
  std::map<std::string, std::optional<std::uint64_t>> flushed_;  ///< the WAL of each primary at its last poll
};

/// The position from which a standby needs WAL, if it has none left to replay and receives none.
std::optional<std::uint64_t> postgres_awaited_wal(const PostgresSaid& standby);

}  // namespace qw::probes
