#pragma once
#include "probes/systems/mysql/mysql_state.hpp"

namespace qw::probes {

extern const MetricFamily kMysqlGroupSize, kGaleraState, kGaleraPaused, kGaleraQueue;

/// Adds the cluster views of Galera and Group Replication members. `members` includes the unreachable ones.
void add_mysql_groups(std::span<const MysqlAnswer> answers, std::size_t members, Facts& into);

/// Whether two sides of the cluster each have a quorum.
bool has_two_mysql_groups(const Facts& facts);

/// One member's view of its replication group.
struct MysqlGroupView {
  std::string state = "OFFLINE";         ///< the member's own
  std::string primary, primary_address;  ///< empty: the member reaches no primary
  unsigned size = 0, reached = 0;
};
MysqlGroupView view_of_group(const wire::SqlRows& members, std::string_view self);

void add_unlisted_mysql_voters(std::span<const MysqlAnswer> answers, std::size_t members, Facts& into);

}  // namespace qw::probes
