#pragma once
#include <memory>
#include <span>
#include <string>

#include "probes/common/service/write_check.hpp"
#include "probes/systems/mysql/mysql_connection.hpp"
#include "probes/systems/mysql/mysql_state.hpp"

namespace qw::probes {

/// The server that last responded to the probe at a member's address.
struct MysqlPolledServer {
  std::string identity;
  bool is_managed = false;
};

/// Writes over a new connection with the login and the connection limit of `probe`, and only to `polled`.
WriteCheck::Write make_mysql_write(const MysqlConnection& probe,
                                   std::shared_ptr<const MysqlPolledServer> polled);

/// `facts` has the cluster views of the poll.
WriteRoute mysql_write_route(std::span<const MysqlAnswer> answers, const Facts& facts);

/// The meaning of a statement's error, by its number.
CheckResult mysql_write_failure(const Error& error);

}  // namespace qw::probes
