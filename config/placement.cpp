#include "config/placement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/typed_text.hpp"

namespace qw::config {
namespace {

constexpr std::size_t kMostPeers = 1024;
constexpr std::uint64_t kMostPort = 65'535;

/// A name, an address or either with a port; what it stands for is found out when peers are looked for.
bool is_peer(std::string_view text) {
  return !text.empty() && text.size() <= 255 && std::ranges::all_of(text, [](char c) {
    return is_alphanumeric(c) || std::string_view("._:-[]%").contains(c);
  });
}

void section(Fields& fields, PlacementOptions& options) {
  fields.optional(
      "peers", &options.peers,
      "The HTTP address of every daemon, including this one. An entry is an address, a DNS name "
      "(all of its addresses are used), or an SRV name such as "
      "_http-metrics._tcp.quorumwatch.example. Use the same list on every daemon. Required for `one_node` "
      "and for a login, which is sent only to these daemons.");
  std::set<std::string_view> seen;
  for (const auto& peer : options.peers) {
    fields.check("peers", is_peer(peer),
                 fmt::format("{}: expected an address, a DNS name or an SRV name", quote_typed(peer)));
    fields.check("peers", seen.insert(peer).second, fmt::format("{} is listed twice", sanitize(peer, 80)));
  }
  fields.check("peers", options.peers.size() <= kMostPeers,
               fmt::format("has more than {} addresses", kMostPeers));
  fields.optional("node_daemons", &options.node_daemons,
                  "The daemons that run on every node, in the format of `peers`, if this daemon is not one "
                  "of them. Its `nodes` target then also fetches the observations of the daemons on the "
                  "members' hosts. They receive the same login as `peers`.");
  fields.check("node_daemons", std::ranges::all_of(options.node_daemons, is_peer),
               "expected addresses, DNS names or SRV names");
  fields.optional("self", &options.self,
                  "This daemon's entry in `peers`. Defaults to the peer that has an address of this host.");
  fields.optional("port", &options.port, "HTTP port for peers that are listed without one.");
  fields.check("port", options.port >= 1 && options.port <= kMostPort, "must be between 1 and 65535");
  fields.optional("interval", &options.interval,
                  "How often this daemon queries higher-ranked peers for the targets that they probe.");
  fields.check(
      "interval",
      options.interval >= std::chrono::milliseconds(500) && options.interval <= std::chrono::minutes(1),
      "must be between 500ms and 1m");
  tls_fields(fields, options.tls);
  fields.optional("username", &options.username, "Username, if the peers require basic authentication.");
  fields.optional("password_file", &options.password, "Password, if the peers require basic authentication.");
  if (!options.peers.empty() || !options.node_daemons.empty()) return;
  const bool has_login = !options.username.empty() || !options.password.source.empty();
  const bool configures_api = options.port != PlacementOptions().port || options.tls.enabled;
  fields.check("peers", !has_login, "needs at least one address, because the login is sent only to these");
  fields.check("peers", has_login || configures_api, "needs at least one address");
}

}  // namespace

void placement_fields(Fields& fields, PlacementOptions& options) {
  fields.object("placement",
                "The daemons that share the targets with `placement: one_node`. One daemon probes each such "
                "target. If that daemon fails, the next takes over the target and its alerts. Daemons that "
                "cannot reach each other all probe the target. `nodes` targets also use the port, TLS "
                "settings and login, to fetch the observations of their peers.",
                [&](Fields& keys) { section(keys, options); });
}

}  // namespace qw::config
