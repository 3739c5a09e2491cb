#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/etcd/etcd_facts.hpp"

namespace qw::probes {

/// The round-trip time to a peer between two readings of its histogram, or nothing if the histogram has no
/// new, healthy probes.
///
/// etcd runs two probers for each peer, and every 30 s adds the moving average of both to one histogram. One
/// prober reuses its connection, and needs one round trip. The other connects each time, and needs
/// `new_connection_trips`: 2 in plain text, 3 with TLS 1.3 and 4 with TLS 1.2. The histogram's mean is
/// therefore 1.5 to 2.5 times the true value. If the buckets contradict `new_connection_trips`, they decide.
std::optional<Nanoseconds> etcd_round_trip(const wire::EtcdPeerHistogram& before,
                                           const wire::EtcdPeerHistogram& after, Nanoseconds elapsed,
                                           int new_connection_trips);

/// Derives the times between members from successive readings of their /metrics.
class EtcdRoundTrips {
 public:
  /// `has_client_tls` stands in for the peers' setting if the member list cannot be read.
  EtcdRoundTrips(std::size_t members, bool has_client_tls)
      : readings_(members), has_peer_tls_(has_client_tls) {}

  /// Call it after the claims of a round's first poll have been added.
  void add_facts(std::span<const EtcdAnswer> answers, const EtcdCluster& cluster, Facts& into);

 private:
  struct MetricsReading {
    SteadyTime at;
    wire::EtcdPeerTimes peers;
  };

  std::vector<MetricsReading> readings_;  ///< by member
  bool has_peer_tls_;
};

}  // namespace qw::probes
