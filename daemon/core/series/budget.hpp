#pragma once
#include <array>
#include <map>
#include <optional>

#include "daemon/core/series/store.hpp"

namespace qw::store {

/// Divides a limit on series among the targets. The verdict's gauges come first, then the reserved metrics,
/// and then all others. Where the room runs out, the largest targets lose the excess.
class Budget {
 public:
  explicit Budget(std::size_t max_series) : max_series_(max_series) {}

  void reserve(MetricNames names);
  /// The round itself, or a copy that is cut to the target's share. Another target that exceeds its share
  /// from now on is cut in its next round.
  RoundPtr fit(const RoundPtr& round);
  void forget(const TargetId& target);

 private:
  enum class Rank : std::uint8_t { verdict, reserved, other };
  /// A number of series for each rank.
  using Counts = std::array<std::size_t, 3>;
  struct Target {
    RoundPtr offered, fitted;
    std::optional<Counts> wanted;  ///< counted only while the limit is exceeded
  };

  Rank rank_of(const MetricFamily& family) const;
  Counts count(const Round& round) const;
  Counts find_shares();
  RoundPtr cut(const Round& round, const Counts& shares) const;

  std::size_t max_series_;
  MetricNames reserved_;
  std::map<TargetId, Target> targets_;
  std::size_t offered_ = 0;
  std::optional<Counts> shares_;  ///< of any one target; nothing after a change
};

}  // namespace qw::store
