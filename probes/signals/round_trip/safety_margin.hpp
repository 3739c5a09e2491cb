#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/round_trip/member_round_trips.hpp"

namespace qw::signals {

/// Compares the timeouts of a consensus protocol with the round-trip times between its members. An election
/// timeout should be at least ten round trips, and a heartbeat interval at least one.
class SafetyMargin {
 public:
  void begin();
  void observe(const Facts& facts);
  /// A margin needs both a known timeout and a measured pair. The daemon's own distance from the members
  /// cannot cause an election, so it is never a substitute.
  void report(std::span<const MemberPair> pairs, Samples& out) const;

  static std::span<const MetricFamily* const> families();

 private:
  std::optional<Nanoseconds> election_timeout_, heartbeat_interval_;
  /// The voters that reported their role in this round, with the leader that each follows.
  std::map<std::string, std::string, std::less<>> voters_;
};

}  // namespace qw::signals
