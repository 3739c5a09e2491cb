#pragma once
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "probes/systems/postgres/postgres_connection.hpp"

namespace qw::probes {

/// Whether the server lacks the feature (SQLSTATE 0A000), which no grant can change.
bool is_unsupported_by_postgres(const Error& error);
/// Whether the role lacks a privilege (SQLSTATE 42501).
bool is_denied_by_postgres(const Error& error);

/// The statements of a poll that one server does not support. They are not repeated, because each would write
/// an error to the server's log.
class PostgresUnsupported {
 public:
  /// Replaces the unsupported statements, so that the others keep their positions.
  std::vector<std::string> filter(std::vector<std::string> statements) const;
  /// Restores the errors of the replaced statements, and remembers new ones until the next connection.
  void update(PostgresExchange& exchange);

 private:
  std::map<std::size_t, Error> errors_;  ///< by position
  int process_ = 0;                      ///< the backend that reported them
};

}  // namespace qw::probes
