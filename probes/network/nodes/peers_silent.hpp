#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "daemon/model/facts.hpp"
#include "probes/network/nodes/peers.hpp"

namespace qw::probes {

/// Tells peers that do not answer from those that are gone already, while DNS still lists them: a Pod that
/// was replaced. Pure: no clock, no I/O.
class SilentPeers {
 public:
  /// Takes out of `unanswered`, which are all of one round, who may only be gone.
  void leave_out_gone(std::vector<Unanswered>& unanswered, std::span<const Peer> peers, SteadyTime now);

 private:
  std::map<std::string, SteadyTime> since_;
};

}  // namespace qw::probes
