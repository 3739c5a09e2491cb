#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/request_times.hpp"

/// Facts about the network path to a member (see facts.hpp).
namespace qw {

/// One measured round trip to a member.
struct RoundTrip {
  std::string member;
  std::string method;  ///< "http", "redis", "stamp", "icmp", "tcp_info"
  RequestTimes asked;
  Nanoseconds value{};
  /// How much of the value may be caused by the two hosts rather than the network. Unset if unknown.
  std::optional<Nanoseconds> error;
  /// The address and, if several source ports are used, the index of the port ("10.0.0.1#3"). Empty if there
  /// is only one path.
  std::string path = {};
  /// The member's processing time (STAMP: T3 - T2), which is not part of `value`. Unset if unknown.
  std::optional<Nanoseconds> held = std::nullopt;
  /// How much later than planned the packet was sent.
  std::optional<Nanoseconds> send_lag = std::nullopt;
};

/// The round-trip time between two members of a cluster. It is reported once for each measurement, which is
/// less often than once per probe round for most sources.
struct MemberRoundTrip {
  std::string member;  ///< the end that measured it
  std::string peer;
  std::string source;  ///< a fixed word for the way it was measured, such as "heartbeat"
  Nanoseconds value{};
};
/// The source of a time that was measured between the hosts of two members.
inline constexpr std::string_view kMeshSource = "mesh";

/// The outcome of the packets that were sent on one path to a member in one poll.
struct PacketTrain {
  std::string member;
  std::string method;
  std::string path;    ///< as in RoundTrip
  RequestTimes asked;  ///< the first packet, and the end of waiting for the last
  std::uint64_t sent = 0;
  std::uint64_t received = 0;  ///< without duplicates
  /// Lost packets by direction. Unset if the method cannot determine it.
  std::optional<std::uint64_t> lost_forward, lost_backward;
  /// When each lost packet was sent, in order, to distinguish one interruption from scattered losses. Empty
  /// if unknown.
  std::vector<SteadyTime> lost_at = {};
  SteadyTime last_sent = {};  ///< when the last packet was sent
  std::uint64_t duplicates = 0;
  std::uint64_t reordered = 0;
  std::uint64_t late = 0;          ///< replies to packets that earlier polls counted as lost
  std::uint64_t disturbed = 0;     ///< replies that a local clock step or stall made useless
  bool extra = false;              ///< requested by a signal (TrainQuestion), not scheduled
  std::string degraded_from = {};  ///< the preferred method, if it is unavailable
};

/// A signal's request to send more packets to a member at once, because it suspects packet loss.
struct TrainQuestion {
  std::string member;
  std::string method;
  std::uint32_t packets = 0;
};

}  // namespace qw
