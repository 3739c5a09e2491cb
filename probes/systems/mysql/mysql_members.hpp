#pragma once
#include <string>
#include <string_view>
#include "probes/common/connections/access.hpp"

namespace qw::probes {

/// A member is host[:port] or the path of a Unix socket. A socket has its path as the host, and port 0.
/// Errors: config.
Result<net::HostPort> parse_mysql_member(std::string_view text);
inline bool is_unix_socket(const net::HostPort& member) {
  return member.port == 0;
}
inline std::string mysql_member_name(const net::HostPort& member) {
  return is_unix_socket(member) ? member.host : member.print();
}

/// Declares and reads `members` and `tls`.
Access read_mysql_access(config::Fields& fields);

}  // namespace qw::probes
