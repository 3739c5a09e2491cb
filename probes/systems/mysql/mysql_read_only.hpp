#pragma once
#include <optional>
#include <span>

#include "probes/systems/mysql/mysql_state.hpp"

namespace qw::probes {

/// Finds a Group Replication or Galera cluster that has a quorum but no writable member. A group's primary
/// keeps its role while it is read-only, for example until it has applied its backlog after a failover.
class MysqlReadOnly {
 public:
  /// `into` has the claims and the views of the poll.
  void add_facts(std::span<const MysqlAnswer> answers, Facts& into);

 private:
  bool is_standby_site(std::span<const MysqlAnswer* const> writers);

  std::optional<SteadyTime> read_only_since_;
  /// The daemon has seen the time before `read_only_since_`, so it knows that a switchover may be under way.
  bool knows_start_ = false;
  bool was_writable_ = false;  ///< since it last replicated from another site
};

}  // namespace qw::probes
