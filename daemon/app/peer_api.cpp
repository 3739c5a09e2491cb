#include "daemon/app/peer_api.hpp"

#include <utility>

#include "daemon/alerting/notify/http_endpoint.hpp"
#include "probes/probe.hpp"

namespace qw {

Result<probes::PeerApiPtr> make_peer_api(const config::PlacementOptions& options) {
  probes::PeerApi api{.port = static_cast<std::uint16_t>(options.port), .peers = options.peers};
  if (options.tls.enabled) {
    auto tls = probes::ProbeContext::tls(options.tls);
    if (!tls) return std::unexpected(tls.error().within("placement"));
    api.tls = std::move(*tls);
  }
  notify::HttpEndpoint login;
  login.username = options.username;
  login.password = options.password.value;
  api.headers = login.headers();
  return std::make_shared<const probes::PeerApi>(std::move(api));
}

}  // namespace qw
