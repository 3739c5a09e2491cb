#pragma once
#include <cstdint>

#include "probes/common/service/write_check.hpp"
#include "probes/systems/postgres/postgres_connection.hpp"

namespace qw::probes {

/// Writes over a new connection with the login and the connection limit of `probe`, and only to the server
/// that was polled. `started` is PostgresSaid::started.
WriteCheck::Write make_postgres_write(const PostgresConnection& probe, std::uint64_t started);

/// The meaning of a statement's error, by its SQLSTATE.
CheckResult postgres_write_failure(const Error& error);

}  // namespace qw::probes
