#pragma once
#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace qw::sim {

/// What is wrong with a cluster. The model knows this independently of any probe.
enum class Harm : std::uint8_t {
  outage,
  unseen,         ///< no running daemon gets a response from any member
  database_full,  ///< no client is known to be refused, so it only warns
  locked_writes,
  shards_degraded,
  shards_offline,
  more_shards_offline,  ///< at least two
  split_brain,
  lost_writes,
  no_failover,
  clock_offset,  ///< beyond the warning threshold of the system's clock profile
  clock_skew,    ///< beyond the critical one
  packet_loss,
  heavy_packet_loss,
  slow_path,
  // The part is a member.
  member_down,
  replica_lag,
  lost_slot,
  isolated_leader,
  // The part is a consumer group.
  consumer_lag,
  stopped_consumer,
  hung_consumer,
  stuck_consumer,  ///< whatever the fault is, a partition with a backlog makes no progress
  slow_consumer,
};
inline constexpr std::size_t kHarms = std::to_underlying(Harm::slow_consumer) + 1;
inline constexpr std::size_t kMaxParts = 16;

inline bool is_of_network(Harm harm) {
  return harm >= Harm::packet_loss && harm <= Harm::slow_path;
}
inline bool is_of_consumer(Harm harm) {
  return harm >= Harm::consumer_lag;
}
inline bool is_of_member(Harm harm) {
  return harm >= Harm::member_down && !is_of_consumer(harm);
}

/// A harm of the whole cluster has only part 0.
class Harms {
 public:
  void set(Harm harm, bool is_present = true, std::size_t part = 0) {
    parts_.at(std::to_underlying(harm)) |= static_cast<std::uint16_t>((is_present ? 1U : 0U) << part);
  }
  void reset(Harm harm) { parts_.at(std::to_underlying(harm)) = 0; }
  bool has(Harm harm, std::size_t part = 0) const {
    return ((parts_.at(std::to_underlying(harm)) >> part) & 1) != 0;
  }
  bool has_any(Harm harm) const { return parts_.at(std::to_underlying(harm)) != 0; }
  bool operator==(const Harms&) const = default;

 private:
  std::array<std::uint16_t, kHarms> parts_{};
};

/// What one consumer is doing in one second, whether by habit or because of a fault.
struct Activity {
  bool is_connected = false;    ///< the server shows a member
  bool has_left = false;        ///< it has had members, and none is running
  bool has_progressed = false;  ///< on any partition
  bool is_waiting = false;      ///< a partition has a backlog, and has not progressed
  bool is_single_step = false;  ///< its only progress is the message that it handles before it hangs again
};

/// What one daemon could learn about one cluster.
struct Sight {
  Harms decidable;                          ///< if the cluster has one of these, the responses show it
  std::bitset<kMaxParts> unreachable = {};  ///< the members whose probes fail
  bool is_probed = false;                   ///< a probe round begins in this second
  bool has_response = false;                ///< from any member
  bool is_complete = false;                 ///< every member responds, and no reply lacks a part
  bool misses_member = false;               ///< a probe fails, other than by a refused connection
  bool has_timeout = false;                 ///< a probe fails in the way that a dead host causes
  bool is_obstructed = false;               ///< a member that clients reach does not respond to the daemon
  bool has_wrong_clock = false;  ///< the daemon's own clock is skewed, which makes the members' seem so
};

}  // namespace qw::sim
