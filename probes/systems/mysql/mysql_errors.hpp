#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include "daemon/core/base/error.hpp"

namespace qw::probes {

/// Describes the error of a replication thread or of a write, as in "error 1062: duplicate key".
///
/// The server's `text` can quote rows, keys and statements, so none of it is copied. It is only searched for
/// the operating system's reason for a failed write.
std::string describe_mysql_error(std::uint64_t number, std::string_view text);

/// Whether the account may not read a database, a table or a column, or lacks a global privilege.
bool is_mysql_denial(const Error& error);

}  // namespace qw::probes
