#pragma once
#include <memory>
#include <set>
#include <span>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/causes/peer_reach.hpp"
#include "daemon/alerting/health/gauges.hpp"
#include "daemon/alerting/health/lag_bounds.hpp"
#include "daemon/alerting/health/problem_alerts.hpp"

namespace qw::health {

/// Decides which problems each target has, and which alerts they raise. The rounds supply the time.
class Verdict {
 public:
  Verdict();
  ~Verdict();
  Verdict(const Verdict&) = delete;
  Verdict& operator=(const Verdict&) = delete;

  /// Changes apply from the next round.
  Policy& policy();
  const Policy& policy() const;
  /// Call it when the causes change, before on_round() of the round that changed them.
  void on_causes(causes::Causes causes);
  /// The series of the causes, which say what they explain. Call it before on_round(), too.
  void on_symptoms(RoundPtr series);
  /// The round with the lag that was known before its probe was created. Call it before on_round().
  RoundPtr continue_lag(const RoundPtr& round);
  /// In order of time. Returns whether an alert has advanced or ended, or a deferral has changed.
  bool on_round(const Round& round, const causes::ReachedMembers& reached_by_peers = {});
  /// The daemon was suspended. That time is neither failing nor healthy, and a long pause expires the
  /// problems.
  void on_pause(Nanoseconds pause);
  /// The pending and firing alerts that have no problem code. `find` is called if `version` is new.
  void on_alerts(std::uint64_t version, const std::function<std::map<TargetId, PlainAlerts>()>& find);
  /// Ends the problems of the targets that are no longer probed.
  void forget_if(const std::function<bool(const TargetId&)>& is_gone);

  /// The targets whose alerts or gauges may have changed since take_series(). The causes have the empty ID.
  const std::set<TargetId>& changed() const;
  /// Adds all known targets to changed().
  void renew();
  /// The alerts that fire, including those that the policy disables. If two have the same labels, the first
  /// counts.
  std::vector<ProblemAlert> alerts_of(const TargetId& target) const;
  /// The gauges that have changed or need renewal, as one derived round for each target and one for the
  /// causes. A round without samples withdraws its series.
  std::vector<RoundPtr> take_series(SteadyTime now);

  /// Of all targets and causes, worst first.
  Problems problems() const;
  Problems problems_of(const TargetId& target) const;
  /// They also apply to the alerts that have no problem code.
  const Deferrals& deferrals() const;
  /// The consumers that have lost messages, and whether each is in use. Valid until the next round.
  std::span<const ConsumersInUse::value_type> consumers_in_use(const TargetId& target) const;

  /// The first violation of invariants.hpp, or empty. A build with assertions stops at it instead.
  const std::string& broken_invariant() const;

  /// The state to save. It is immutable, so a worker may read it.
  std::vector<std::shared_ptr<const Episodes>> state() const;
  /// Continues the episodes of an earlier run or of another daemon.
  void restore(std::vector<Episode> episodes);
  /// The rest of the state to save and to restore.
  std::map<TargetId, LagBounds>& lag_bounds();
  std::map<TargetId, ConsumerHistories> consumers() const;
  void restore_consumers(const TargetId& target, std::vector<ConsumerHistory> saved);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

std::span<const MetricFamily* const> families();

}  // namespace qw::health
