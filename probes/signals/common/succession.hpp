#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "probes/signals/common/scope_samples.hpp"

/// Shared by cluster leaders and lock holders: how often they change, and for how long there is none.
namespace qw::signals {

inline constexpr MetricFamily kLeaders{metric::kLeaders, MetricType::gauge,
                                       "Number of members confirmed to be leader at the same instant. Absent "
                                       "if it is unknown whether there is a leader.",
                                       "scope"};
inline constexpr MetricFamily kEpoch{
    metric::kLeaderEpoch, MetricType::gauge,
    "Latest epoch known to have had a leader, or the token of a lock. Limited to float64 precision.",
    "scope"};
inline constexpr MetricFamily kElections{
    metric::kLeaderElectionsTotal, MetricType::counter,
    "Leader elections since the process started, by cause, counted from epoch changes. cause=\"failed\" "
    "counts epochs in which no leader was observed.",
    "cause scope"};
inline constexpr MetricFamily kRecent{metric::kLeaderElectionsRecent, MetricType::gauge,
                                      "Elections that produced a leader within the window.", "window scope"};
inline constexpr MetricFamily kAbsent{
    metric::kLeaderAbsentSeconds, MetricType::gauge,
    "Time since a leader was last confirmed, by its own claim or by followers in contact with it. Absent if "
    "all members are unreachable, or if the leader is not a configured member and no follower is in contact "
    "with it.",
    "scope"};
inline constexpr MetricFamily kAbsentLimit{
    metric::kLeaderAbsentLimitSeconds, MetricType::gauge,
    "How long having no leader is tolerated: the failover time (30 s if unknown) plus a margin. The margin "
    "is 15 s, or the time for which the leader's absence could not be observed if that is longer.",
    "scope"};

/// Why an election was held. `failed`: no leader was observed in an epoch.
enum class ElectionCause : std::uint8_t { planned, unplanned, unknown, failed };

/// Elections since the process started, and those of the last quarter of an hour.
class ElectionTally {
 public:
  void add(ElectionCause cause, std::uint64_t elections, SteadyTime now);
  void report(SteadyTime now, ScopeSamples& out) const;

 private:
  struct Held {
    SteadyTime at;
    std::uint64_t elections;
  };
  double recent(Nanoseconds window, SteadyTime now) const;

  std::array<std::uint64_t, 4> totals_{};
  std::vector<Held> recent_;
};

/// The time without a leader, and how much of it is by design.
class Absence {
 public:
  /// `absent` is the time since a leader was last confirmed, or 0. `failover_time` is as in Traits. Returns
  /// whether the absence exceeds its limit.
  bool report(Nanoseconds absent, std::optional<Nanoseconds> failover_time, ScopeSamples& out);

 private:
  /// The length of this absence when it was first observed. There may have been a leader during that time.
  Nanoseconds unseen_{};
};

}  // namespace qw::signals
