#pragma once
#include <map>
#include <string>
#include <vector>

#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// The numbers that only PostgreSQL has: synchronous commits, slots, replay, what is hidden.
class PostgresReadings {
 public:
  /// `history_hidden`: where its timeline left the one before is not to be learnt.
  void add(const PostgresSaid& said, bool history_hidden, Facts& into);

 private:
  std::optional<double> count_hanging(const PostgresSaid& said);

  std::map<std::string, std::vector<PostgresCommit>> waited_;  ///< in the last look, by member
};

extern const MetricFamily kPostgresReadOnly, kPostgresReplayPaused, kPostgresSynchronous,
    kPostgresCommitsHanging, kPostgresSlotActive, kPostgresSlotRetained, kPostgresSlotLost, kPostgresHidden;

}  // namespace qw::probes
