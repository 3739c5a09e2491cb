#pragma once
#include <string>

#include "daemon/core/model/facts.hpp"
#include "probes/network/nodes/peer_client.hpp"

namespace qw::probes {

/// Fetches the observations of the daemon on one mesh peer. A peer without that API is tried only rarely.
class PeerDaemon {
 public:
  /// `member` is the peer's name in the mesh.
  PeerDaemon(net::Net& net, const Clock& clock, std::string member, const net::HostPort& to, PeerApiPtr api);

  /// Returns whether the peer's observations were added.
  Task<bool> fetch(Facts* into, SteadyTime deadline);
  const PeerClient& client() const { return client_; }

 private:
  Task<Result<Observations>> request(SteadyTime deadline);

  const Clock* clock_;
  std::string member_;
  PeerClient client_;
  unsigned failures_ = 0;  ///< in a row
  bool is_rejected_ = false;
  bool has_shared_ = false;
  SteadyTime next_;
};

}  // namespace qw::probes
