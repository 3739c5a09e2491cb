#include "tests/simulator/checks/audit.hpp"

#include <fmt/format.h>

#include "tests/simulator/model/environment.hpp"

namespace qw::sim {
namespace {

Index count_parts(const ClusterPlan& cluster, Harm harm) {
  return is_of_member(harm) ? cluster.hosts.size() : 1;
}

bool is_disk_full(const Scenario& scenario, std::string_view host, int at) {
  for (Index cluster = 0; cluster < scenario.clusters.size(); ++cluster) {
    if (scenario.has(FaultKind::disk_full, at, cluster) &&
        std::ranges::count(scenario.clusters[cluster].hosts, host, &Environment::address_of) > 0)
      return true;
  }
  return false;
}

}  // namespace

Audit::Audit(const Run& run, Exceptions allowed) : run_(&run), allowed_(allowed) {
  for (Index cluster = 0; cluster < scenario().clusters.size(); ++cluster) {
    for (const auto& promise : promises_for(scenario(), cluster)) {
      for (Index part = 0; part < count_parts(scenario().clusters[cluster], promise.harm); ++part)
        duties_.push_back({.concern = {cluster, promise.harm, part}, .promise = promise});
    }
    for (Index consumer = 0; consumer < run.activities[cluster].size(); ++consumer) {
      for (const auto& promise : promises_for_consumer(run, cluster, consumer))
        duties_.push_back({.concern = {cluster, promise.harm, consumer}, .promise = promise});
    }
  }
  for (auto& duty : duties_) {
    for (const auto& notice : run.notices) {
      const bool is_stating = states(run, notice, duty.concern, duty.promise);
      if (is_stating) duty.stating.push_back(&notice);
      if (is_stating || replaces(run, notice, duty.concern, duty.promise)) duty.covering.push_back(&notice);
    }
  }
}

std::vector<const Duty*> Audit::duties_of(const Notice& notice) const {
  std::vector<const Duty*> out;
  for (const auto& duty : duties_) {
    if (duty.promise.is_page == is_page_by_default(notice) && std::ranges::count(duty.stating, &notice) > 0)
      out.push_back(&duty);
  }
  return out;
}

int Audit::longest_interval() const {
  return std::ranges::max(scenario().clusters, {}, &ClusterPlan::interval).interval;
}

bool Audit::is_page_by_default(const Notice& notice) const {
  return notice.is_page ||
         (scenario().change == Override::lowered && notice.alert() == scenario().overridden);
}

bool Audit::may_count_as_lag(Index cluster, int at) const {
  const auto may_disconnect = [at](const Fault& fault) {
    return (fault.kind <= FaultKind::partitioned || fault.kind == FaultKind::daemon_paused) &&
           fault.is_active(at);
  };
  return allows(Exception::lag_includes_outage) && is_harmed({cluster, Harm::outage}, at) &&
         std::ranges::any_of(scenario().faults, may_disconnect);
}

bool Audit::observes(Concern concern, Index number, int at) const {
  return is_harmed(concern, at) && daemon(number, at).is_running &&
         sight(number, concern.cluster, at).decidable.has(concern.harm, concern.part);
}

bool Audit::is_covered_by(const Duty& duty, const Notice& notice, int at) const {
  if (at < notice.arrived || at >= notice.ended) return false;
  // No daemon can tell dead hosts from its own isolation.
  return !duty.promise.is_page || !is_about_blindness(notice) ||
         sight(daemon_of(notice), duty.concern.cluster, at).misses_member;
}

bool Audit::is_covered(const Duty& duty, int at) const {
  return std::ranges::any_of(duty.covering,
                             [&](const Notice* notice) { return is_covered_by(duty, *notice, at); });
}

bool Audit::is_configured(const Notice& notice, int at) const {
  const auto cluster = cluster_of(notice);
  return !cluster || scenario().target_name(*cluster, at) == notice.labels.get("target");
}

bool Audit::has_reason(const Notice& notice, const std::vector<const Duty*>& duties, Index number,
                       int at) const {
  if (!is_configured(notice, at)) return false;
  if (is_about_blindness(notice))
    return std::ranges::any_of(daemon(number, at).sights, &Sight::misses_member);
  if (notice.alert() == "DiskFault") return is_disk_full(scenario(), notice.labels.get("host"), at);
  return std::ranges::any_of(duties, [&](const Duty* duty) {
    using enum Harm;
    const auto harm = duty->concern.harm;
    const auto& view = sight(number, duty->concern.cluster, at);
    // Members that a daemon cannot reach look like members that are down.
    const bool is_inferred = harm == outage || harm == no_failover || harm == isolated_leader;
    return is_harmed(duty->concern, at) || (is_inferred && view.is_obstructed) ||
           (harm == clock_skew && view.has_wrong_clock);
  });
}

void Audit::add(int property, std::string what, std::string where, int at) {
  if (scenario().max_series > 0) what += ", with a full store";
  if (std::ranges::count(found_, what, &Violation::what) == 0)
    found_.push_back({property, std::move(what), std::move(where), at});
}

void Audit::add(int property, std::string_view what, const Notice& notice, int at) {
  add(property, fmt::format("{} {}", notice.alert(), what),
      fmt::format("{} daemon {}", notice.labels.get("target"), daemon_of(notice)), at);
}

void Audit::add(int property, std::string what, Concern concern, int at) {
  add(property, std::move(what), fmt::format("c{} part {}", concern.cluster, concern.part), at);
}

}  // namespace qw::sim
