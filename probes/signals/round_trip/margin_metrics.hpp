#pragma once
#include <optional>
#include <string_view>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/metric.hpp"

namespace qw::signals {

inline constexpr MetricFamily kElectionMargin{
    .name = "quorumwatch_election_timeout_margin_ratio",
    .type = MetricType::gauge,
    .help =
        "Election timeout divided by 10 round trips from a voter to its leader or to the nearest majority, "
        "whichever is further. Below 1, network latency alone can cause elections. method is a source of "
        "quorumwatch_member_rtt_seconds.",
    .labels = "member method"};
inline constexpr MetricFamily kHeartbeatMargin{
    .name = "quorumwatch_heartbeat_margin_ratio",
    .type = MetricType::gauge,
    .help =
        "Heartbeat interval divided by one round trip from a voter to its leader or to the nearest majority, "
        "whichever is further. method is a source of quorumwatch_member_rtt_seconds.",
    .labels = "member method"};

struct ConsensusTimeouts {
  std::optional<Nanoseconds> election, heartbeat;
};

/// Exports a margin for each timeout that is known. `round_trip` must be positive.
inline void write_margins(const ConsensusTimeouts& timeouts, std::string_view member, std::string_view method,
                          Nanoseconds round_trip, Samples& out) {
  // Recommended for Raft by etcd's tuning guide.
  constexpr double kRoundTripsPerElection = 10;
  const Samples::Label labels[]{{"member", member}, {"method", method}};
  if (timeouts.election) {
    out.add(kElectionMargin, seconds(*timeouts.election) / seconds(round_trip) / kRoundTripsPerElection,
            labels);
  }
  if (timeouts.heartbeat)
    out.add(kHeartbeatMargin, seconds(*timeouts.heartbeat) / seconds(round_trip), labels);
}

}  // namespace qw::signals
