#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "probes/systems/mysql/mysql_connection.hpp"
#include "probes/systems/mysql/mysql_state.hpp"

namespace qw::probes {

/// Counts the writers that wait for a lock on the whole server, such as that of FLUSH TABLES WITH READ LOCK.
/// It reads the states of sessions and locks, and never a statement.
class MysqlLockWaits {
 public:
  /// Call it with each response of a primary. It sends a query only if writers may be waiting, and now and
  /// then to check the privilege.
  Task<void> add_facts(const MysqlAnswer& primary, MysqlConnection& connection, Facts& into,
                       SteadyTime deadline);

  /// Why the waits cannot be read, as of the last query. Empty if they can.
  std::string_view obstacle() const { return obstacle_; }

 private:
  Task<void> count(const MysqlAnswer& primary, MysqlConnection& connection, PendingWork& work, Facts& into,
                   SteadyTime deadline);

  std::optional<std::string> changes_;  ///< at the last response
  bool has_waited_ = false;             ///< a writer has, and the server has changed no row since
  std::string_view obstacle_;
  SteadyTime next_check_;
};

}  // namespace qw::probes
