#pragma once
#include <memory>
#include <optional>
#include <string>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/postgres/postgres_connection.hpp"

namespace qw::probes {

/// The write check's connection to one primary.
class PostgresWriter {
 public:
  /// Shares the login and the connection limit of `probe`.
  explicit PostgresWriter(const PostgresConnection& probe);

  static Task<CheckResult> write(std::shared_ptr<PostgresWriter> self, SteadyTime deadline);
  /// Call it before the writer is dropped, so that a hanging write counts towards the connection limit.
  void abandon();

 private:
  Task<CheckResult> write_once(SteadyTime deadline);
  Task<CheckResult> explain_read_only(Error error, SteadyTime deadline);

  HandshakeTurns turns_;
  PostgresConnection connection_;
  std::optional<SteadyTime> table_created_in_;  ///< the session that has the temporary table, by its start
  bool is_writing_ = false;
};

/// The meaning of a statement's error, by its SQLSTATE.
CheckResult postgres_write_failure(const Error& error);

}  // namespace qw::probes
