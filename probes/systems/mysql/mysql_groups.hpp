#pragma once
#include "probes/systems/mysql/mysql_said.hpp"

namespace qw::probes {

extern const MetricFamily kMysqlGroupSize, kMysqlComponents, kGaleraState, kGaleraPaused, kGaleraQueue;

/// Of the members of Galera and of replication groups: who serves, and how many parts have a majority.
/// `members`: all that were asked.
void add_mysql_groups(std::span<const MysqlAnswer> answers, std::size_t members, Facts& into);

/// How a member of a replication group sees it.
struct MysqlGroupView {
  std::string state = "OFFLINE";         ///< its own
  std::string primary, primary_address;  ///< empty: it reaches none
  unsigned size = 0, reached = 0;
};
MysqlGroupView view_of_group(const wire::SqlRows& members, std::string_view self);

}  // namespace qw::probes
