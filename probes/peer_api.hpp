#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/net/stream.hpp"

namespace qw::probes {

/// How to reach the HTTP API of other daemons, from the `placement` key.
struct PeerApi {
  std::uint16_t port = 0;
  std::shared_ptr<net::TlsContext> tls = nullptr;
  std::vector<std::pair<std::string, std::string>> headers = {};  ///< the credentials
  /// If there are credentials, they are sent only to these. Empty: to any peer.
  std::vector<std::string> peers = {};
  bool lists_node_daemons = false;  ///< `peers` is `placement.node_daemons`
};
using PeerApiPtr = std::shared_ptr<const PeerApi>;

}  // namespace qw::probes
