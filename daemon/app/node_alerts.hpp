#pragma once
#include <map>
#include <string>
#include <tuple>

#include "daemon/core/async/worker.hpp"
#include "daemon/peers/peer_daemons.hpp"
#include "daemon/web/pages/alert_view.hpp"

namespace qw {

/// Polls the firing alerts of `placement.node_daemons`, only to show them. The nodes send their own alerts.
class NodeAlerts {
 public:
  /// Severity, name, host and peer: the copies of an alert on several nodes have the same key.
  using Key = std::tuple<journal::Severity, std::string, std::string, std::string>;
  using Alerts = std::map<Key, status::AlertView>;

  /// Runs until it is cancelled.
  Task<void> run(const Clock& clock, async::WorkerPool& pool, PeerDaemons& peers);
  /// Adds the alerts that do not fire on this daemon too.
  void add_to(status::AlertViews& own) const;

 private:
  Alerts alerts_;
};

}  // namespace qw
