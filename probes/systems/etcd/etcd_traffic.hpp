#pragma once
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "daemon/base/time.hpp"
#include "probes/systems/etcd/wire/etcd_reply.hpp"

namespace qw::probes {

/// Finds the peers that still send Raft messages to one member. etcd 3.4 closes a silent connection after
/// 5 s, but etcd 3.6 reports a frozen peer as active indefinitely.
class EtcdTraffic {
 public:
  /// The IDs of the connected peers, without those that have been silent for too long.
  std::vector<std::uint64_t> heard(const wire::EtcdVars& member, std::span<const wire::EtcdPeer> connected,
                                   SteadyTime at);

 private:
  struct Counter {
    std::string received_bytes;
    SteadyTime since;
  };
  std::map<std::uint64_t, Counter> counters_;
};

}  // namespace qw::probes
