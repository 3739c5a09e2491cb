#include "tests/simulator/text_checks.hpp"

#include <algorithm>

#include "tests/simulator/expectations.hpp"
#include "tests/simulator/model/environment.hpp"

namespace qw::sim {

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
  if (!has_lost_link && mentions({"not exchanging data", "cut off", "The network", "link is down"}))
    return "blames a working link";
  if (notice.alert() == "NoLeader" && follows({demotion}) && !mentions({kUnknownServer}))
    return "omits what the last leader is now";
  // The description of a gap has the advice.
  if (cluster_of(notice) && notice.alert() != "MonitoringIncomplete" &&
      notice.annotations.get("first_step").empty())
    return "has no first step";
  return {};
}

bool misses_lag_after_reset(const Run& run, const Fault& fault) {
  constexpr int kUntilTicket = 400;
  return fault.kind == FaultKind::log_reset && fault.length >= kUntilTicket &&
         std::ranges::none_of(run.notices, [&fault](const Notice& notice) {
           return notice.alert() == "ReplicationLag" && cluster_of(notice) == fault.subject;
         });
}

}  // namespace qw::sim
