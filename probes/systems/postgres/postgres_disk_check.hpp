#pragma once
#include <cstdint>
#include <memory>
#include <optional>

#include "probes/common/background_job.hpp"
#include "probes/probe.hpp"
#include "probes/systems/postgres/postgres_connection.hpp"
#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// Finds a primary whose data disk is full, without the write check. PostgreSQL does not count why
/// transactions fail, so after a rollback a read-only query spills to a temporary file.
class PostgresDiskCheck {
 public:
  /// Call it with each response of the primary. The query has its own session, because a stalled disk holds
  /// it.
  void run(const PostgresSaid& primary, const PostgresConnection& probe, const ProbeContext& context,
           Facts& into);

 private:
  struct Session;
  static Task<void> spill(std::shared_ptr<Session> session, SteadyTime deadline);

  std::shared_ptr<Session> session_;
  std::unique_ptr<BackgroundJob> job_;
  bool is_full_ = false;                       ///< as of the last query that showed the state of the disk
  std::optional<Error> failure_;               ///< of the last query, if it showed nothing
  std::optional<std::uint64_t> transactions_;  ///< at the last query
  SteadyTime next_;
};

}  // namespace qw::probes
