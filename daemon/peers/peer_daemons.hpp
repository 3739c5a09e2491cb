#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "config/placement.hpp"
#include "probes/network/nodes/peer_client.hpp"
#include "probes/network/nodes/peer_directory.hpp"

namespace qw {

/// Errors: an entry of `peers` is invalid, or a TLS file cannot be read.
Result<probes::PeerApiPtr> make_peer_api(const config::PlacementOptions& options);

/// Finds the daemons in `placement.peers`, and sends single requests to them.
class PeerDaemons {
 public:
  PeerDaemons(net::Net& net, const Clock& clock) : net_(&net), clock_(&clock) {}

  /// After an error, nothing has changed.
  Result<void> configure(const config::PlacementOptions& options);
  bool is_configured() const { return api_ && !api_->peers.empty(); }
  const probes::PeerApiPtr& api() const { return api_; }
  const std::string& self() const { return self_; }

  Task<probes::PeerDirectory> directory() const;
  /// As PeerDirectory::ring().
  Task<std::vector<net::HostPort>> ring() const;

  Task<std::optional<net::HttpReply>> get(net::HostPort daemon, std::string path);
  /// The replies in the order of `daemons`; nothing for a daemon that did not reply in time.
  using Replies = std::vector<std::optional<net::HttpReply>>;
  Task<Replies> get_all(std::vector<net::HostPort> daemons, std::string path);
  /// The first reply with status 200 from any daemon.
  Task<std::optional<net::HttpReply>> search(std::string path);

  /// The most requests that are under way at a time.
  static constexpr std::size_t kMaxRequests = 64;

 private:
  net::Net* net_;
  const Clock* clock_;
  probes::PeerApiPtr api_;
  std::string self_;
};

}  // namespace qw
