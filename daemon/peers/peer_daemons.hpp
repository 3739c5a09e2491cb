#pragma once
#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/async/task.hpp"
#include "daemon/core/net/http_client.hpp"
#include "probes/peer_api.hpp"

namespace qw {

/// Sends single requests to the daemons in `placement.peers`.
class PeerDaemons {
 public:
  PeerDaemons(net::Net& net, const Clock& clock, std::function<probes::PeerApiPtr()> api);

  bool is_configured() const;
  /// All other daemons, in the order of their addresses, beginning after this daemon's own.
  Task<std::vector<net::HostPort>> find();

  /// The replies in the order of `daemons`; nothing for a daemon that did not reply in time.
  using Replies = std::vector<std::optional<net::HttpReply>>;
  Task<Replies> get_all(std::vector<net::HostPort> daemons, std::string path);
  /// The first reply with status 200 from any daemon.
  Task<std::optional<net::HttpReply>> search(std::string path);

  /// The most requests that are under way at a time.
  static constexpr std::size_t kAtATime = 64;

 private:
  Task<std::optional<net::HttpReply>> get(net::HostPort daemon, std::string path);

  net::Net* net_;
  const Clock* clock_;
  std::function<probes::PeerApiPtr()> api_;
};

}  // namespace qw
