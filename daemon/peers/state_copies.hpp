#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <set>
#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/peers/peer_daemons.hpp"

namespace qw {

/// Lets the alert state outlive a Pod and its storage. Each daemon keeps a copy of the state of a few peers,
/// by the name of their nodes. A daemon that starts without a state takes the copy for its node.
class StateCopies {
 public:
  struct Parts {
    const Clock* clock;
    async::WorkerPool* pool;
    PeerDaemons* peers;
    RuleService* rules;
  };
  explicit StateCopies(Parts parts) : parts_(parts) {}

  /// Runs until it is cancelled. Does nothing on a machine without a node name.
  Task<void> run();
  /// /api/v1/state: the copy of the node's state, or this daemon's state if `node` is empty.
  Task<net::ServerReply> reply(std::string node);

 private:
  struct Copy {
    SteadyTime fetched;
    std::shared_ptr<const std::string> state;
  };
  struct Found {
    std::optional<rules::SavedState> state;  ///< the latest copy
    std::optional<net::HostPort> reachable;
  };
  Task<void> copy_from_peers();
  Task<void> recover();
  Task<void> inherit_from_node_daemons();
  Task<std::optional<rules::SavedState>> find_own_state(bool is_last_attempt);
  Task<void> search(std::vector<net::HostPort> daemons, Found* found);
  Task<std::optional<rules::SavedState>> alerts_of_peer(net::HostPort daemon);

  Parts parts_;
  std::map<std::string, Copy, std::less<>> copies_;  ///< by node
  /// Until then the daemon serves no state, which would replace the copy that it is looking for.
  bool has_recovered_ = false;
  bool has_queried_nodes_ = false;
  SteadyTime recovery_ends_;
  /// Peers that have no copy for this node. They cannot get one during the recovery.
  std::set<net::HostPort> without_copy_;
};

/// An encoded alert state, or an empty body for null.
net::ServerReply state_reply(std::shared_ptr<const std::string> body);

}  // namespace qw
