#include <fmt/format.h>

#include "tests/simulator/checks/audit.hpp"

namespace qw::sim {
namespace {

/// The longest that a repeated isolation of the daemon may add to the wait of a page.
constexpr int kLongestIsolationWait = 300;

/// When the whole installation must have paged for what a daemon with one target pages for in this notice.
int deadline_with_more_targets(const Audit& audit, const Notice& notice) {
  const int limit = notice.arrived + kPostponement + kDelivery;
  if (!audit.allows(Exception::repeated_isolation) || audit.scenario().clusters.size() == 1) return limit;
  const auto is_all_unseen = [&](int at) {
    return std::ranges::all_of(audit.run().at(at).harms,
                               [](const auto& harms) { return harms.has(Harm::unseen); });
  };
  if (audit.count(notice.began, limit, is_all_unseen) < kIntermittentMargin) return limit;

  // Clusters that vanish together look like the daemon's isolation, which must page when it has added up to
  // twice its wait. An isolation that is too rare for that must not postpone the cluster's page for ever.
  constexpr int kIsolationWait = 60 + kIntermittentMargin;
  const int latest = std::min(limit + kLongestIsolationWait, audit.run().length());
  int due = std::max(0, notice.began - kIsolationWait);
  for (int isolated = 0; due < latest && isolated < 2 * kIsolationWait; ++due)
    isolated += is_all_unseen(due) ? 1 : 0;
  return std::max(limit, due + kDelivery);
}

}  // namespace

void check_less_monitoring(Audit& audit, std::optional<Run>& alone) {
  auto smaller = audit.scenario();
  if (smaller.clusters.size() + smaller.daemons.size() == 2) return;
  smaller.clusters.resize(1);
  smaller.daemons.resize(1);
  smaller.tail = 1;

  for (const auto& duty : audit.duties()) {
    const auto concern = duty.concern;
    if (concern.cluster != 0 || !duty.promise.is_page || concern.harm == Harm::unseen) continue;
    const auto is_covered = [&](int at) { return audit.is_covered(duty, at); };
    const auto is_observed = [&](int at) { return audit.observes(concern, 0, at); };
    const auto is_unreported = [&](int at) { return is_observed(at) && !is_covered(at); };
    const int wait = duty.promise.onset + duty.promise.unbroken + duty.promise.least;
    if (audit.count(0, audit.run().length(), is_unreported) < 60 + wait) continue;
    if (!alone) alone = simulate(smaller);
    for (const auto& notice : alone->notices) {
      const int limit = deadline_with_more_targets(audit, notice);
      if (!states(*alone, notice, concern, duty.promise) || !cluster_of(notice) || notice.ended < limit)
        continue;
      const bool is_real =
          audit.count(notice.arrived, limit, is_observed) >= 60 && audit.ever(limit - 30, limit, is_observed);
      if (is_real && audit.always(notice.arrived, limit, [&](int at) { return audit.delivers(0, at); }) &&
          !audit.ever(notice.began, limit, is_covered))
        audit.add(4, fmt::format("more monitoring silenced {}", name_of(concern.harm)), concern,
                  notice.arrived);
    }
  }
}

}  // namespace qw::sim
