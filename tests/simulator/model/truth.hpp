#pragma once
#include <cstdint>
#include <utility>

namespace qw::sim {

/// What is wrong with a cluster. The model knows this independently of any probe.
enum class Harm : std::uint8_t {
  // These must page.
  outage,
  shards_offline,
  shards_degraded,
  split_brain,
  first_consumer_stopped,
  second_consumer_stopped,
  unseen,  ///< no running daemon gets a response from any member
  // These may page.
  isolated_leader,
  no_failover,
  lagging,
  diverged,
};
inline constexpr int kHarms = std::to_underlying(Harm::diverged) + 1;

class Harms {
 public:
  void set(Harm harm, bool is_present = true) { bits_ |= (is_present ? 1U : 0U) << std::to_underlying(harm); }
  void reset(Harm harm) { bits_ &= ~(1U << std::to_underlying(harm)); }
  bool has(Harm harm) const { return ((bits_ >> std::to_underlying(harm)) & 1U) != 0; }
  bool operator==(const Harms&) const = default;

 private:
  unsigned bits_ = 0;
};

/// What one daemon could learn about one cluster.
struct Sight {
  Harms decidable;             ///< the responses show whether the cluster has these
  bool has_response = false;   ///< from any member
  bool misses_member = false;  ///< a probe fails, other than by a refused connection
  bool is_obstructed = false;  ///< a member that clients reach does not respond to the daemon
};

}  // namespace qw::sim
