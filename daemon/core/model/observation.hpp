#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/time.hpp"

namespace qw {

/// What an observer did, or tried to do, with a member.
enum class Step : std::uint8_t {
  resolve,
  connect,
  login,       ///< includes the TLS handshake
  request,     ///< over a connection that the member's host accepted
  probe,       ///< any of the above: the step is unknown, or the protocol has no connections
  write,       ///< the member stores data
  replicate,   ///< data flows between the reporter and the member
  heartbeat,   ///< the reporter is in contact with the member, or with any peer if there is no member
  echo,        ///< small mesh packets
  large_echo,  ///< mesh packets of the path's MTU
  clock,
  lead,  ///< the member is a leader that is not fenced
};
inline constexpr std::array<std::string_view, 12> kStepNames{
    "resolve",   "connect",   "login", "request",    "probe", "write",
    "replicate", "heartbeat", "echo",  "large_echo", "clock", "lead"};

enum class Outcome : std::uint8_t {
  succeeded,
  timed_out,
  no_route,  ///< for Step::resolve, the name does not exist
  refused,   ///< the port is closed
  rejected,
  one_way,  ///< no reply, although the member's own packets arrive
  lossy,
  slow,
  lost,     ///< the reporter states that its connection is down
  stalled,  ///< work is waiting, and none completes
  disk_full,
  disk_stalled,
  disk_failed,
  skewed,
};
inline constexpr std::array<std::string_view, 14> kOutcomeNames{
    "succeeded", "timed_out", "no_route", "refused",   "rejected",     "one_way",     "lossy",
    "slow",      "lost",      "stalled",  "disk_full", "disk_stalled", "disk_failed", "skewed"};

/// One step between an observer and a member, with the same outcome over a period. daemon/alerting/causes
/// locates faults from these. A probe fills in only `member`, `step`, `outcome`, `value` and `detail`.
struct Observation {
  std::string origin = {};    ///< the host of the daemon that shared it; empty for this daemon's own
  std::string observer = {};  ///< a host; empty for a daemon on a host that is in no target
  std::string reporter = {};  ///< the member that observes; empty if a daemon does
  std::string system = {};
  std::string target = {};
  std::string member = {};
  std::string host = {};  ///< of the member
  Step step = Step::probe;
  Outcome outcome = Outcome::succeeded;
  SteadyTime since = {};  ///< the outcome has held at least since then,
  SteadyTime at = {};     ///< and at least until then
  /// The loss ratio, the round-trip time or the clock offset in seconds, or the size of a packet in bytes.
  double value = 0;
  std::string detail = {};  ///< the server's reason; for Step::lead, the scope and the tenure

  bool failed() const { return outcome != Outcome::succeeded; }
  bool operator==(const Observation&) const = default;
};
using Observations = std::vector<Observation>;

}  // namespace qw
