#pragma once
#include <map>
#include <string_view>
#include <utility>

#include "daemon/alerting/health/consumer_history.hpp"
#include "daemon/alerting/health/deferral.hpp"
#include "daemon/alerting/health/episode.hpp"
#include "daemon/alerting/health/figures.hpp"

namespace qw::health {

/// The values of quorumwatch_health, by impact.
using Levels = std::array<double, 4>;

/// Limits the sides of a split brain. shorten() alone would replace the line breaks.
std::string shorten_lines(std::string_view text);

/// The series through which Prometheus and plain rules see the verdict of one target, or the causes.
class Gauges {
 public:
  /// `labels` are the target's. Without them, there is no quorumwatch_health. `levels` are those of the
  /// alerts that have no problem code.
  RoundPtr make(const TargetId& target, const std::optional<Labels>& labels, const Episodes& episodes,
                Levels levels, const Policy& policy, const Deferrals& deferrals, SteadyTime now,
                WallTime wall);

  /// For quorumwatch_consumer_in_use. Returns whether the values have changed.
  bool set_consumers(ConsumersInUse consumers) {
    consumers_.swap(consumers);
    return consumers_ != consumers;
  }
  const ConsumersInUse& consumers() const { return consumers_; }

 private:
  ConsumersInUse consumers_;
  std::map<Labels, StableText> texts_;                               ///< of the previous call
  std::map<std::pair<std::string_view, Labels>, SeriesPtr> series_;  ///< of the previous call
  PageLayoutPtr layout_;
  std::uint64_t rounds_ = 0;
};

}  // namespace qw::health
