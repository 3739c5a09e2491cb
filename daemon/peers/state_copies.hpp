#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>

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
  /// /api/v1/state
  Task<net::ServerReply> reply(std::string query);

 private:
  struct Copy {
    SteadyTime fetched;
    std::shared_ptr<const std::string> state;
  };
  Task<void> copy_from_peers();
  Task<void> recover();
  Task<std::optional<rules::SavedState>> find_own_state();
  Task<std::optional<rules::SavedState>> alerts_of_peer(net::HostPort daemon);

  Parts parts_;
  std::map<std::string, Copy, std::less<>> copies_;  ///< by node
  /// Until then the daemon serves no state, which would replace the copy that it is looking for.
  bool has_recovered_ = false;
  SteadyTime recovery_ends_;
};

}  // namespace qw
