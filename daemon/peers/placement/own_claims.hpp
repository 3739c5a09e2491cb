#pragma once
#include <map>
#include <optional>

#include "daemon/core/model/round.hpp"
#include "daemon/peers/placement/placement.hpp"

namespace qw::placement {

/// What this daemon reports to its peers about the placed targets that it probes.
class OwnClaims {
 public:
  explicit OwnClaims(Placement& placement) : placement_(&placement) {}

  void on_move(const Move& move, SteadyTime now);
  /// After Placement::set_targets().
  void forget_unplaced();
  void on_round(const Round& round, bool is_delivery_failing, SteadyTime now);

  bool contains(const TargetId& target) const { return targets_.contains(target); }
  /// Whether this daemon cannot reach the target, and another daemon reaches it and delivers its alerts.
  bool is_relieved(const TargetId& target) const;
  Claims claims(SteadyTime now) const;

 private:
  struct Probed {
    std::uint64_t rounds = 0;
    SteadyTime taken;
    SteadyTime last;
    bool is_blind = false;  ///< in the last round
    Nanoseconds behind{};   ///< how much longer the daemon that joined this one has seen the target
    std::optional<SteadyTime> returned =
        std::nullopt;  ///< after it fell behind, until no earlier backlog waits
  };

  Placement* placement_;
  std::map<TargetId, Probed> targets_;
};

}  // namespace qw::placement
