#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemon/model/request_times.hpp"

/// Facts about the way to a member. facts.hpp says what a fact is.
namespace qw {

/// One measured round trip to a member.
struct RoundTrip {
  std::string member;
  std::string method;  ///< "http", "redis", "stamp", "icmp", "tcp_info"
  RequestTimes asked;
  Nanoseconds value{};
  /// How much of the value may be ours or the peer's rather than the network's; nothing where it is not
  /// known.
  std::optional<Nanoseconds> error;
  /// Which of several ways it took: an address and, where several source ports are used, the port's number
  /// among them ("10.0.0.1#3"). Empty: there is one way.
  std::string path = {};
  /// How long the member itself held the packet (STAMP: T3 - T2); not part of `value`. Nothing: not told.
  std::optional<Nanoseconds> held = std::nullopt;
  /// How much later than planned we sent it.
  std::optional<Nanoseconds> send_lag = std::nullopt;
};

/// What became of the packets that went one way to a member in one look.
struct PacketTrain {
  std::string member;
  std::string method;
  std::string path;    ///< as in RoundTrip
  RequestTimes asked;  ///< the first packet, and the end of waiting for the last
  std::uint64_t sent = 0;
  std::uint64_t received = 0;  ///< of these, each once
  /// Of the lost ones, by direction; nothing where the method cannot tell.
  std::optional<std::uint64_t> lost_forward, lost_backward;
  /// When the lost ones were sent, in that order, so that one interruption is told from many losses; empty
  /// where it is not known.
  std::vector<SteadyTime> lost_at = {};
  SteadyTime last_sent = {};  ///< when the last packet left; nothing is lost after that
  std::uint64_t duplicates = 0;
  std::uint64_t reordered = 0;
  std::uint64_t late = 0;          ///< answers to packets of earlier looks, counted as lost there
  std::uint64_t disturbed = 0;     ///< answers that a clock step or a stall of our own made useless
  bool extra = false;              ///< asked for by a signal (TrainQuestion), not by the schedule
  std::string degraded_from = {};  ///< the better method that was wanted and is not to be had; empty: none
};

/// "Send so many more packets to this member now": a signal has seen something suspicious.
struct TrainQuestion {
  std::string member;
  std::string method;
  std::uint32_t packets = 0;
};

}  // namespace qw
