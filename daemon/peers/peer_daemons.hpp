#pragma once
#include <cstddef>
#include <map>
#include <memory>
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

  /// For `nodes` targets: lists `placement.node_daemons`, if there are any.
  const probes::PeerApiPtr& mesh_api() const { return mesh_api_; }

  /// A long list is reused for a while.
  using DirectoryPtr = std::shared_ptr<const probes::PeerDirectory>;
  Task<DirectoryPtr> directory();
  /// As PeerDirectory::ring(), but only the kMaxRequests daemons that are nearest to this one.
  Task<std::vector<net::HostPort>> ring();
  /// The first of `placement.node_daemons`.
  Task<std::vector<net::HostPort>> node_daemons(std::size_t most) const;

  Task<std::optional<net::HttpReply>> get(const net::HostPort& daemon, std::string path);
  /// The replies in the order of `daemons`; nothing for a daemon that did not reply in time.
  using Replies = std::vector<std::optional<net::HttpReply>>;
  Task<Replies> get_all(std::vector<net::HostPort> daemons, std::string path);
  /// The same, and keeps these connections until the next call. One call at a time.
  Task<Replies> poll(std::vector<net::HostPort> daemons, std::string path);
  /// The first reply with status 200 from a daemon of ring() or node_daemons().
  Task<std::optional<net::HttpReply>> search(std::string path);

  /// The most requests that are under way at a time.
  static constexpr std::size_t kMaxRequests = 64;

 private:
  using ClientPtr = std::shared_ptr<probes::PeerClient>;
  ClientPtr connect(const net::HostPort& daemon) const;
  Task<std::optional<net::HttpReply>> request(ClientPtr client, std::string path) const;

  net::Net* net_;
  const Clock* clock_;
  probes::PeerApiPtr api_, mesh_api_;
  std::string self_;
  DirectoryPtr directory_;
  std::vector<net::HostPort> ring_;
  SteadyTime expires_;  ///< of both
  std::map<net::HostPort, ClientPtr> polled_;
};

}  // namespace qw
