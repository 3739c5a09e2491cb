#pragma once
#include <memory>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/mysql/mysql_connection.hpp"

namespace qw::probes {

Task<CheckResult> check_mysql_write(std::shared_ptr<MysqlConnection> server, SteadyTime deadline);

/// The meaning of a statement's error, by its number.
CheckResult mysql_write_failure(const Error& error);

}  // namespace qw::probes
