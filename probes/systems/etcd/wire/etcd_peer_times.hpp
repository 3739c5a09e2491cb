#pragma once
#include <cstdint>
#include <map>
#include <string_view>

namespace qw::wire {

/// etcd_network_peer_round_trip_time_seconds for one peer, accumulated since the member started.
struct EtcdPeerHistogram {
  double sum_seconds = 0;
  /// Cumulative counts by upper bound in seconds. The last bound is infinite.
  std::map<double, double> buckets;

  double count() const { return buckets.empty() ? 0 : buckets.rbegin()->second; }
};
using EtcdPeerTimes = std::map<std::uint64_t, EtcdPeerHistogram>;  ///< by the peer's ID

/// From GET /metrics. A peer whose histogram is incomplete or invalid is left out.
EtcdPeerTimes parse_etcd_peer_times(std::string_view body);

}  // namespace qw::wire
