#include "probes/systems/mysql/mysql_members.hpp"

#include <sys/un.h>
#include <algorithm>
#include "daemon/core/base/typed_text.hpp"
#include "probes/common/connections/members.hpp"

namespace qw::probes {
namespace {

constexpr std::uint16_t kMysqlPort = 3306;

bool is_socket_path(std::string_view text) {
  return text.starts_with('/');
}

Result<std::string> canonical_mysql_member(const std::string& text) {
  if (!is_socket_path(text)) return address_rule(kMysqlPort).canonical(text);
  if (const auto socket = parse_mysql_member(text); !socket) return std::unexpected(socket.error());
  return text;
}

}  // namespace

Result<net::HostPort> parse_mysql_member(std::string_view text) {
  if (!is_socket_path(text)) return net::HostPort::parse(text, kMysqlPort);
  if (text.size() >= sizeof(sockaddr_un::sun_path) || text.contains('\0'))
    return fail(ErrorKind::config, "the path of a Unix socket has at most 107 bytes, and no NUL");
  return net::HostPort{std::string(text), 0};
}

Access read_mysql_access(config::Fields& fields) {
  constexpr std::size_t kMaxSockets = 16;
  Access out;
  std::vector<std::string> texts, addresses;
  out.found = fields.addresses("members", &texts, {.canonical = &canonical_mysql_member},
                               "Address of each server, or the absolute path of its Unix socket. Do not list "
                               "routers or proxies. The default port is 3306.");
  fields.check("members", out.found || !texts.empty(), "needs at least one address");
  std::set<net::HostPort> seen;
  for (const auto& text : texts) {
    if (!is_socket_path(text)) {
      addresses.push_back(text);
    } else if (const auto socket = parse_mysql_member(text)) {
      fields.check("members", seen.insert(*socket).second, quote_typed(text) + " is listed twice");
    } else {
      fields.check("members", false, quote_typed(text) + ": " + socket.error().message());
    }
  }
  fields.check("members", seen.size() <= kMaxSockets, "has more than 16 Unix sockets");
  out.members.assign(seen.begin(), seen.end());
  std::ranges::move(read_members(fields, {.default_port = kMysqlPort}, addresses, seen),
                    std::back_inserter(out.members));
  config::watched_tls_fields(fields, out.tls);
  return out;
}

}  // namespace qw::probes
