#pragma once
#include "probes/systems/mysql/mysql_state.hpp"

namespace qw::probes {

/// `primary` is null if there is none, and `into` has the other facts of the poll.
void add_mysql_requirements(std::span<const MysqlAnswer> answers, const MysqlAnswer* primary,
                            bool has_manager, Facts& into);

}  // namespace qw::probes
