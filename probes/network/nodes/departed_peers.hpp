#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/network/nodes/peers.hpp"

namespace qw::probes {

/// Distinguishes unreachable peers from those that no longer exist but are still in DNS, such as a replaced
/// Pod.
class DepartedPeers {
 public:
  /// Removes the peers that may have departed from one round, with the packets that were sent to them.
  void leave_out_gone(Facts& facts, std::span<const Peer> peers, SteadyTime now);

 private:
  std::map<std::string, SteadyTime> since_;
  SteadyTime may_be_empty_until_ = SteadyTime::min();
};

}  // namespace qw::probes
