#pragma once
#include <libpq-fe.h>

#include <memory>
#include <string>
#include <string_view>

#include "probes/systems/postgres/postgres_connection.hpp"

/// From libpq's results to plain values.
namespace qw::probes {

struct PostgresResultFreer {
  void operator()(PGresult* result) const { PQclear(result); }
};
using PostgresResult = std::unique_ptr<PGresult, PostgresResultFreer>;

/// One field of an error (PG_DIAG_...); empty where it has none.
std::string_view postgres_field(const PGresult* result, int which);

/// At most a thousand rows.
Result<PostgresTable> read_postgres_table(const PGresult* result);

/// What a statement may take and where it looks for names, for as long as its transaction lasts: sent before
/// each one, with no synchronization point in between.
std::string postgres_limits(Nanoseconds time_left);

/// Takes the results of a pipeline in: one synchronization point before the first statement, and one after
/// each, with its limits.
class PostgresCollector {
 public:
  /// All of them outlive the collector.
  PostgresCollector(PostgresExchange& into, std::size_t wanted, const Secret& secret)
      : into_(into), wanted_(wanted), secret_(secret) {}

  bool complete() const { return points_ == wanted_ + 1; }
  /// What is taken from now on was here by then.
  void note_time(SteadyTime steady, WallTime wall) {
    steady_ = steady;
    wall_ = wall;
  }
  /// `lost`: the connection has ended. An error means that nothing more is to be expected.
  Result<void> take(const PGresult* result, bool lost);

 private:
  void add(Result<PostgresTable> table);
  std::string describe(const PGresult* error) const;
  Result<void> ended(const PGresult* result) const;

  PostgresExchange& into_;
  std::size_t wanted_;
  std::size_t points_ = 0;
  bool limited_ = false;  ///< the limits of the next statement are set
  const Secret& secret_;
  SteadyTime steady_;
  WallTime wall_;
};

}  // namespace qw::probes
