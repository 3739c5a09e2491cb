#pragma once
#include <optional>
#include <vector>

#include "daemon/core/base/time.hpp"

namespace qw::wire {

class JsonReader;

/// An agent's network coordinate in its LAN gossip pool. Consul moves it with each gossip probe, so that the
/// distance between two coordinates estimates their round-trip time. All values are in seconds.
struct ConsulCoordinate {
  std::vector<double> vector;
  double height = 0;
  double adjustment = 0;
};

/// Reads `Coord` of GET /v1/agent/self. Nothing if it is invalid, if coordinates are disabled, or if the
/// agent has not measured any round trip yet.
std::optional<ConsulCoordinate> read_consul_coordinate(const JsonReader& self);

/// The same calculation as `consul rtt`. Nothing if the coordinates have different dimensions.
std::optional<Nanoseconds> estimate_round_trip(const ConsulCoordinate& a, const ConsulCoordinate& b);

}  // namespace qw::wire
