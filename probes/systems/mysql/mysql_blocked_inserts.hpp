#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "probes/systems/mysql/mysql_state.hpp"

namespace qw::probes {

/// Counts the clients that wait for a lock on a whole table or server, such as that of FLUSH TABLES WITH READ
/// LOCK. The monitoring account cannot list sessions, so this compares counters: an INSERT has started, has
/// written no row, and has left a thread running. An UPDATE or a DELETE proves nothing, because it may match
/// no row.
class MysqlBlockedInserts {
 public:
  /// Call it with each response of a primary.
  void observe(const MysqlAnswer& answer, Facts& into);
  /// What a restarted daemon needs to count the clients that are already waiting. Empty if none waits.
  std::string bookmark() const;
  /// The next response continues from `bookmark`, unless the server has changed a row since.
  void restore(std::string_view bookmark);

 private:
  struct Counters {
    std::int64_t statements = 0;
    std::int64_t rows = 0;     ///< inserted
    std::int64_t changes = 0;  ///< of any kind
    std::int64_t threads = 0;  ///< that run, and wait for no row lock
  };
  static std::optional<Counters> read(const MysqlState& state);

  std::optional<Counters> last_;
  Counters before_;  ///< before the clients began to wait
  /// `before_` with the current `changes`, while clients wait and no row changes.
  std::optional<Counters> standstill_;
};

}  // namespace qw::probes
