#pragma once
#include <map>
#include <string>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Failure detection for a member that reports its peers' heartbeats but not their state.
class Heartbeats {
 public:
  /// Sets the state of each peer whose heartbeat has changed, or has stood still for the view's timeout.
  void resolve(ClusterView& view);

 private:
  struct Beat {
    std::string value;
    SteadyTime since;
    bool changed = false;
  };
  std::map<std::string, Beat> beats_;  ///< by address
};

}  // namespace qw::signals
