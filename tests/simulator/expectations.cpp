#include "tests/simulator/expectations.hpp"

#include <algorithm>

#include "tests/simulator/model/environment.hpp"

namespace qw::sim {
namespace {

bool is_one_of(std::string_view alert, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, alert) != names.end();
}

bool is_alert_for(std::string_view alert, Harm harm, System system) {
  switch (harm) {
    case Harm::outage:
    case Harm::unseen:
      return is_one_of(alert, {"TargetDown", "NoLeader", "WritesFailing"}) ||
             (alert == "QuorumLost" && system != System::redis);
    case Harm::shards_offline:
      return alert == "PartitionsLeaderless";
    case Harm::shards_degraded:
      return alert == "PartitionsUnderMinIsr";
    case Harm::split_brain:
      return alert == "SplitBrain";
    case Harm::first_consumer_stopped:
    case Harm::second_consumer_stopped:
      return is_one_of(alert, {"ConsumerStopped", "ConsumerLagLong"});
    case Harm::isolated_leader:
      return alert == "IsolatedLeader";
    case Harm::no_failover:
      return system == System::redis && is_one_of(alert, {"QuorumLost", "NoFailOver"});
    case Harm::lagging:
      return alert == "ReplicationLagLong";
    case Harm::diverged:
      return alert == "DivergedWrites";
  }
  return false;
}

bool is_about_blindness(std::string_view alert) {
  return is_one_of(alert, {"MonitorIsolated", "ProbingBlocked"});
}

}  // namespace

Index daemon_of(const Notice& notice) {
  return static_cast<Index>(notice.labels.get("daemon").back() - '0');
}

std::optional<Index> cluster_of(const Notice& notice) {
  const auto target = notice.labels.get("target");
  return target.empty() ? std::nullopt : std::optional(static_cast<Index>(target.back() - '0'));
}

std::optional<int> wait_for(const Scenario& scenario, Concern concern) {
  const auto& cluster = scenario.clusters[concern.cluster];
  const int rounds = 3 * cluster.interval;
  // Sentinel may take 15 s to demote a former primary.
  if (concern.harm == Harm::split_brain) return rounds + (cluster.system == System::redis ? 15 : 0);
  if (is_alert_for(scenario.overridden, concern.harm, cluster.system)) {
    if (scenario.change == Override::disabled) return std::nullopt;
    if (scenario.change == Override::delayed) return rounds + kOverriddenWait + kPostponement;
  }
  return rounds + kPostponement + (concern.harm <= Harm::shards_degraded ? 45 : 60);
}

bool states(const Run& run, const Notice& notice, Concern concern) {
  const auto group = notice.labels.get("consumer_group");
  if (!group.empty() && (group == "g0") != (concern.harm == Harm::first_consumer_stopped)) return false;
  return cluster_of(notice) == concern.cluster &&
         (notice.is_page || notice.alert() == run.scenario.overridden) &&
         is_alert_for(notice.alert(), concern.harm, run.scenario.clusters[concern.cluster].system);
}

bool covers(const Run& run, const Notice& notice, Concern concern, int at) {
  const auto states_wider = [&](Harm wider) { return states(run, notice, {concern.cluster, wider}); };
  if (states(run, notice, concern)) return true;
  if (concern.harm == Harm::shards_degraded && states_wider(Harm::shards_offline)) return true;
  if (concern.harm == Harm::shards_degraded || concern.harm == Harm::shards_offline)
    return states_wider(Harm::outage);
  // No daemon can tell dead hosts from its own isolation.
  return (concern.harm == Harm::outage || concern.harm == Harm::unseen) && notice.is_page &&
         is_about_blindness(notice.alert()) &&
         run.at(at).daemons[daemon_of(notice)].sights[concern.cluster].misses_member;
}

bool has_reason(const Run& run, const Notice& notice, int at) {
  const auto alert = notice.alert();
  const auto& sights = run.at(at).daemons[daemon_of(notice)].sights;
  if (is_about_blindness(alert)) return std::ranges::any_of(sights, &Sight::misses_member);
  if (is_one_of(alert, {"HostPartitioned", "LinkFault"})) {
    return std::ranges::any_of(run.scenario.faults, [at](const Fault& fault) {
      return (fault.kind <= FaultKind::partitioned || fault.kind == FaultKind::daemon_cut_off) &&
             fault.is_active(at);
    });
  }
  if (alert == "DiskFault") {
    return std::ranges::any_of(run.scenario.faults, [&](const Fault& fault) {
      return fault.kind == FaultKind::disk_full && fault.is_active(at) &&
             std::ranges::count(run.scenario.clusters[fault.subject].hosts, notice.labels.get("host"),
                                &Environment::address_of) > 0;
    });
  }
  const auto cluster = cluster_of(notice);
  for (int number = 0; cluster && number < kHarms; ++number) {
    const auto harm = static_cast<Harm>(number);
    if (!states(run, notice, {*cluster, harm})) continue;
    if (run.at(at).harms[*cluster].has(harm)) return true;
    // Members that a daemon cannot reach look like members that are down.
    const bool is_inferred =
        harm == Harm::outage || harm == Harm::no_failover || harm == Harm::isolated_leader;
    if (is_inferred && sights[*cluster].is_obstructed) return true;
  }
  return false;
}

}  // namespace qw::sim
