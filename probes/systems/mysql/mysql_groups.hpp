#pragma once
#include "probes/systems/mysql/mysql_said.hpp"

namespace qw::probes {

extern const MetricFamily kMysqlGroupSize, kGaleraState, kGaleraPaused, kGaleraQueue;

/// Adds the cluster views of Galera and Group Replication members. `members` includes the unreachable ones.
void add_mysql_groups(std::span<const MysqlAnswer> answers, std::size_t members, Facts& into);

/// How a member of a replication group sees it.
struct MysqlGroupView {
  std::string state = "OFFLINE";         ///< its own
  std::string primary, primary_address;  ///< empty: it reaches none
  unsigned size = 0, reached = 0;
};
MysqlGroupView view_of_group(const wire::SqlRows& members, std::string_view self);

}  // namespace qw::probes
