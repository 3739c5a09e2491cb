#pragma once
#include <cstdint>
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/secret.hpp"
#include "probes/wire/sql_row.hpp"

/// Version 4 of Cassandra's native protocol, as far as statements without parameters need it.
namespace qw::wire::cql {

enum class Opcode : std::uint8_t {
  error = 0,
  startup = 1,
  ready = 2,
  authenticate = 3,
  query = 7,
  result = 8,
  auth_response = 15,
  auth_success = 16
};
enum class Consistency : std::uint8_t { one = 1, quorum = 4, local_quorum = 6 };

/// Values of Error::code().
inline constexpr std::string_view kBadCredentials = "0x0100";
/// A node also reports "bad credentials" or "unauthorized" when too few replicas of system_auth are
/// available.
inline constexpr std::string_view kAuthenticationUnavailable = "0x0100-unavailable";
inline constexpr std::string_view kUnavailable = "0x1000";  ///< too few replicas for the consistency level
inline constexpr std::string_view kUnauthorized = "0x2100";
inline constexpr std::string_view kInvalid = "0x2200";  ///< for example, the table does not exist

/// These return complete frames.
std::string write_startup();
std::string write_login(std::string_view username, std::string_view password);
std::string write_query(std::string_view statement, Consistency consistency);

inline constexpr std::size_t kHeadBytes = 9;
struct Head {
  Opcode opcode;
  bool warns;
  std::size_t bytes;  ///< of the body
};
/// Errors: protocol; too_large beyond 1 MiB.
Result<Head> read_head(std::string_view head);

/// Numbers, UUIDs and addresses are converted to text; other columns keep their bytes. A reply of another
/// type has no rows. Errors: rejected, with the server's message and code; protocol.
Result<SqlRows> read_body(const Head& head, std::string_view body, const Secret& password = {});

}  // namespace qw::wire::cql
