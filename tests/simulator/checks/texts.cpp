#include <fmt/format.h>

#include "tests/simulator/checks/audit.hpp"
#include "tests/simulator/model/environment.hpp"

namespace qw::sim {
namespace {

/// Whether a daemon at the host's own site measures a clean path to it, which clears the host's link.
bool has_clean_path(const Scenario& scenario, Index host, int at) {
  const auto concerns_host = [&](const Fault& fault) {
    const bool is_of_host =
        fault.kind <= FaultKind::partitioned || (fault.is_of_network() && fault.kind < FaultKind::site_loss);
    return (is_of_host || fault.kind == FaultKind::daemon_cut_off) && fault.at <= at;
  };
  return std::ranges::none_of(scenario.faults, concerns_host) &&
         std::ranges::any_of(scenario.daemons,
                             [host](Index other) { return other != host && other % 2 == host % 2; });
}

bool is_about_unreachable_member(const Run& run, const Notice& notice) {
  const auto member = member_of(run.scenario, notice);
  return member && run.at(notice.began)
                       .daemons[daemon_of(notice)]
                       .sights[*cluster_of(notice)]
                       .unreachable.test(*member);
}

/// Whether the same daemon has been paging for a split brain of the same target.
bool accompanies_split_brain(const Run& run, const Notice& notice) {
  return notice.alert() != "SplitBrain" && notice.alert() != "IsolatedLeader" &&
         std::ranges::any_of(run.notices, [&notice](const Notice& split) {
           return split.alert() == "SplitBrain" && daemon_of(split) == daemon_of(notice) &&
                  split.labels.get("target") == notice.labels.get("target") && split.began < notice.began &&
                  notice.notified + kDelivery < split.ended;
         });
}

/// What is false or missing in the annotations of a notification. Empty if nothing is.
std::string_view find_text_fault(const Run& run, const Notice& notice) {
  using enum FaultKind;
  const auto mentions = [&notice](std::initializer_list<std::string_view> phrases) {
    return std::ranges::any_of(phrases, [&notice](std::string_view phrase) {
      return notice.annotations.get("description").contains(phrase) ||
             notice.annotations.get("cause").contains(phrase);
    });
  };
  const auto follows = [&](std::initializer_list<FaultKind> kinds) {
    return std::ranges::any_of(run.scenario.faults, [&](const Fault& fault) {
      return fault.at <= notice.notified && std::ranges::count(kinds, fault.kind) > 0;
    });
  };

  const bool has_stopped = follows({power_loss, crash, sentinel_crash, rolling_restart});
  if (!has_stopped && mentions({"is not running", "that are down"})) return "calls a running process stopped";
  const bool has_lost_link =
      has_stopped || follows({unplugged, partitioned, daemon_cut_off, hang, promotion, log_reset, demotion});
  const bool has_bad_path = follows({link_loss, link_delay, path_loss, path_delay, site_loss, site_delay});
  for (Index host = 0; has_bad_path && host < kServerHosts; ++host) {
    if (mentions({fmt::format("The network link of host {} ", Environment::address_of(host))}) &&
        has_clean_path(run.scenario, host, notice.notified))
      return "blames a host for a fault between sites";
  }
  if (!has_lost_link && !has_bad_path &&
      mentions({"not exchanging data", "cut off", "The network", "the replication link"}))
    return "blames a working link";
  if (notice.alert() == "NoLeader" && follows({demotion}) && !mentions({kUnknownServer}))
    return "omits what the last leader is now";
  if (mentions({"the measurement is less precise"}) && is_about_unreachable_member(run, notice))
    return "blames the measurement for an unreachable member";
  if (cluster_of(notice) && notice.annotations.get("first_step").empty()) return "has no first step";
  if (accompanies_split_brain(run, notice) &&
      !notice.annotations.get("first_step").contains("split brain, so follow"))
    return "gives its own first step during a split brain";
  return {};
}

/// Whether a replica that a reset log has left behind for minutes raised no alert about its lag.
bool misses_lag_after_reset(const Run& run, const Fault& fault) {
  constexpr int kUntilTicket = 400;
  return fault.kind == FaultKind::log_reset && fault.length >= kUntilTicket &&
         std::ranges::none_of(run.notices, [&fault](const Notice& notice) {
           return notice.alert() == "ReplicationLag" && cluster_of(notice) == fault.subject;
         });
}

}  // namespace

void check_texts(Audit& audit) {
  for (const auto& notice : audit.run().notices) {
    if (notice.notified == kNever) continue;
    if (const auto fault = find_text_fault(audit.run(), notice); !fault.empty())
      audit.add(7, fault, notice, notice.notified);
  }
  for (const auto& fault : audit.scenario().faults) {
    if (misses_lag_after_reset(audit.run(), fault))
      audit.add(7, "a reset log reads as caught up", Concern{fault.subject}, fault.at);
  }
}

}  // namespace qw::sim
