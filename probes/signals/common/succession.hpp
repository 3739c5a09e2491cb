#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "daemon/base/time.hpp"
#include "daemon/model/metric_names.hpp"
#include "probes/signals/common/scope_samples.hpp"

/// What the leaders of a cluster and the holders of a lock have in common: how often one follows another, and
/// how long there is none.
namespace qw::signals {

inline constexpr MetricFamily kLeaders{
    metric::kLeaders, MetricType::gauge,
    "Members proven to lead at the same instant; absent when it cannot be known whether anybody leads.",
    "scope"};
inline constexpr MetricFamily kEpoch{
    metric::kLeaderEpoch, MetricType::gauge,
    "Newest epoch that is known to have had a leader, or the token of a lock, as far as a double carries it.",
    "scope"};
inline constexpr MetricFamily kElections{
    metric::kLeaderElectionsTotal, MetricType::counter,
    "Elections by cause since the process started, from differences of epochs; "
    "failed: epochs in which nobody was seen to lead.",
    "cause scope"};
inline constexpr MetricFamily kRecent{"quorumwatch_leader_elections_recent", MetricType::gauge,
                                      "Elections that gave a leader within the window.", "window scope"};
inline constexpr MetricFamily kAbsent{
    metric::kLeaderAbsentSeconds, MetricType::gauge,
    "Time since somebody was last known to lead, by its own claim or because those "
    "that follow it hear from it; absent when nobody answers, or when the leader "
    "is no member and nobody hears from it.",
    "scope"};
inline constexpr MetricFamily kAbsentLimit{
    metric::kLeaderAbsentLimitSeconds, MetricType::gauge,
    "How long there may be no leader by design: what a fail-over takes (30 s where that is not known), and "
    "15 s or the time in which the loss could not be seen.",
    "scope"};

/// Why an election was held. `failed`: an epoch passed without anybody being seen to lead.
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
  /// `absent`: since somebody was last known to lead, 0 while somebody does. `failover_time`: as in Traits.
  /// Returns whether the absence is longer than its limit.
  bool report(Nanoseconds absent, std::optional<Nanoseconds> failover_time, ScopeSamples& out);

 private:
  /// How long this absence was when a look first met it. Somebody may have led through all of that.
  Nanoseconds unseen_{};
};

}  // namespace qw::signals
