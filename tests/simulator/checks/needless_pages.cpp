#include <fmt/format.h>

#include <set>

#include "tests/simulator/checks/audit.hpp"
#include "tests/simulator/checks/expected_consumers.hpp"
#include "tests/simulator/checks/waits.hpp"

namespace qw::sim {
namespace {

/// Checks that one page was justified when it began.
class PageCheck {
 public:
  PageCheck(Audit& audit, const Notice& notice)
      : audit_(&audit),
        notice_(&notice),
        duties_(audit.duties_of(notice)),
        cluster_(cluster_of(notice)),
        daemon_(daemon_of(notice)),
        recently_(notice.began - audit.probe_delay()) {}

  void run() {
    const int began = notice_->began;
    const auto is_justified = [this](int at) { return has_reason(at); };
    const bool remembers = !cluster_ && audit_->allows(Exception::cause_pages_after_repair);
    const int memory = remembers ? kLongestCalm : 0;
    if (!audit_->ever(recently_ - memory, began + 1, is_justified))
      return audit_->add(5, "pages without a reason", *notice_, began);
    if (is_stale())
      return audit_->add(3, "pages after a long downtime for a repaired fault", *notice_, notice_->arrived);
    if (!cluster_ || duties_.empty()) return;

    if (blames_cluster_for_isolation())
      return audit_->add(5, "pages for the daemon's own isolation", *notice_, began);
    if (is_lag_of_dead_member())
      return audit_->add(5, "pages for the lag of a member that is down", *notice_, began);
    if (is_lag_of_returning_member())
      return audit_->add(5, "pages before a returning member has had time to catch up", *notice_, began);
    if (is_about_status() && began < when_expected(audit_->run(), *cluster_, part()).possibly)
      return audit_->add(5, "pages for a consumer that is not expected to run", *notice_, began);
    if (is_about_status() ? has_consumer_waited() : has_waited()) return;
    const bool was_paused = audit_->ever(began - kLongPeriod, began, [this](int at) {
      return audit_->scenario().has(FaultKind::daemon_paused, at, daemon_);
    });
    audit_->add(5,
                was_paused ? "pages before its wait, after a pause of the daemon" : "pages before its wait",
                *notice_, began);
  }

 private:
  /// A daemon that takes over a target continues the alerts of another.
  bool for_any_sender(const auto& test) const {
    for (Index number = 0; number < audit_->scenario().daemons.size(); ++number) {
      if ((number == daemon_ || (cluster_ && audit_->is_shared(*cluster_))) && test(number)) return true;
    }
    return false;
  }
  bool has_reason(int at) const {
    return for_any_sender([&](Index number) { return audit_->has_reason(*notice_, duties_, number, at); });
  }
  bool is_about(Harm harm) const { return duties_.front()->concern.harm == harm; }
  bool is_about_status() const { return is_about(Harm::stopped_consumer) || is_about(Harm::stuck_consumer); }
  Index part() const { return duties_.front()->concern.part; }

  /// Whether the daemon sends a stored alert that has expired in Alertmanager, and that nothing confirms.
  bool is_stale() const {
    if (notice_->alert() == "DivergedWrites" || notice_->notified == kNever) return false;
    const auto is_stopped = [this](int at) {
      return !audit_->daemon(daemon_, at).is_running &&
             !audit_->scenario().has(FaultKind::daemon_paused, at, daemon_);
    };
    for (int start = notice_->arrived; start > notice_->began; --start) {
      if (has_reason(start)) return false;
      if (audit_->daemon(daemon_, start).has_changed &&
          audit_->always(start - kLifetime - 60, start, is_stopped))
        return true;
    }
    return false;
  }

  /// docs/causes.md: a daemon that cannot reach the network pages about itself instead of the clusters.
  bool blames_cluster_for_isolation() const {
    const auto& scenario = audit_->scenario();
    const int began = notice_->began;
    if (!is_about(Harm::outage) || scenario.change != Override::none || audit_->is_shared(*cluster_) ||
        scenario.daemons[daemon_] < kServerHosts)
      return false;
    // The diagnosis needs two targets and two hosts.
    std::set<Index> hosts;
    Index targets = 0;
    for (Index cluster = 0; cluster < scenario.clusters.size(); ++cluster) {
      if (audit_->is_shared(cluster) || scenario.target_name(cluster, began).empty()) continue;
      ++targets;
      hosts.insert(scenario.clusters[cluster].hosts.begin(), scenario.clusters[cluster].hosts.end());
    }
    const auto is_only_isolated = [this](int at) {
      const bool is_isolated = audit_->daemon(daemon_, at).is_isolated;
      return !audit_->is_harmed({*cluster_, Harm::outage}, at) && (is_isolated || !has_reason(at));
    };
    return targets > 1 && hosts.size() > 1 &&
           audit_->always(std::max(0, began - kLongPeriod), began, is_only_isolated);
  }

  /// The warning about the member replaces the page about its lag.
  bool is_lag_of_dead_member() const {
    const auto member = member_of(audit_->scenario(), *notice_);
    return is_about(Harm::replica_lag) && member &&
           audit_->always(notice_->began - 90, notice_->began, [&](int at) {
             return audit_->is_harmed({*cluster_, Harm::member_down, *member}, at) &&
                    !audit_->sight(daemon_, *cluster_, at).is_obstructed &&
                    !audit_->sight(daemon_, *cluster_, at).decidable.has(Harm::replica_lag, *member);
           });
  }

  /// The time for which a member is down does not count towards the wait of the page about its lag.
  bool is_lag_of_returning_member() const {
    const auto member = member_of(audit_->scenario(), *notice_);
    if (!is_about(Harm::replica_lag) || !member || audit_->scenario().change != Override::none) return false;
    const auto& promise = duties_.front()->promise;
    const int began = notice_->began, returned = began - promise.least + audit_->interval(*cluster_) + 2;
    // Without earlier lag, no part of the wait can have passed before the member went down.
    const auto is_down = [&](int at) {
      return audit_->is_harmed({*cluster_, Harm::member_down, *member}, at);
    };
    const auto lags_while_up = [&](int at) {
      return !is_down(at) && audit_->is_harmed({*cluster_, Harm::replica_lag, *member}, at);
    };
    return !is_down(began) && !audit_->ever(0, returned, lags_while_up);
  }

  bool has_consumer_waited() const {
    const auto& run = audit_->run();
    const auto is_due = [&](int at) { return is_overdue(run, *cluster_, part(), at); };
    return audit_->ever(recently_, notice_->began + 1, is_due);
  }

  /// The symptoms of an outage share one clock, and so do those of the shards.
  bool adds_to_wait(int at) const {
    const auto has = [&](Harm harm) { return audit_->is_harmed({*cluster_, harm}, at); };
    if (has_reason(at)) return true;
    if (is_about(Harm::replica_lag)) return audit_->may_count_as_lag(*cluster_, at);
    // A server reports the age of a backlog, whatever the name of its target was.
    if (is_about(Harm::consumer_lag)) return audit_->is_harmed(duties_.front()->concern, at);
    if (is_about(Harm::outage) || is_about(Harm::locked_writes))
      return has(Harm::outage) || has(Harm::locked_writes);
    return (is_about(Harm::shards_degraded) || is_about(Harm::shards_offline)) &&
           (has(Harm::shards_degraded) || has(Harm::shards_offline));
  }

  /// Whether the harm has lasted for the shortest wait, or the probes have seen enough of it in separate
  /// parts.
  bool has_waited() const {
    constexpr int kRounding = 2;
    const auto& scenario = audit_->scenario();
    const auto& promise = duties_.front()->promise;
    const bool is_delayed = scenario.change == Override::delayed && notice_->alert() == scenario.overridden;
    const int interval = audit_->interval(*cluster_);
    // A missing leader, like lag, counts from the last probe that found nothing wrong.
    const int slack = kRounding + (is_delayed || promise.onset > 0 ? interval : 0);
    const int wait = promise.onset + (is_delayed ? kOverriddenWait : promise.least) - slack;

    std::vector<Observed> history;
    auto latest = Observed::unknown;
    for (int at = 0, lasted = 0, last_probe = 0; at <= notice_->began; ++at) {
      const bool has_harm = adds_to_wait(at);
      if (for_any_sender([&](Index number) { return audit_->sight(number, *cluster_, at).is_probed; })) {
        last_probe = at;
        const bool is_complete = audit_->sight(daemon_, *cluster_, at).is_complete;
        latest = has_harm ? Observed::failing : is_complete ? Observed::healthy : Observed::unknown;
      }
      lasted = has_harm ? lasted + 1 : 0;
      // A probe says nothing about a later pause of the daemon.
      history.push_back(at - last_probe <= (2 * interval) + kRounding ? latest : Observed::unknown);
      if (at >= recently_ && (lasted >= wait || has_lasted(history, wait))) return true;
    }
    return false;
  }

  Audit* audit_;
  const Notice* notice_;
  std::vector<const Duty*> duties_;
  std::optional<Index> cluster_;
  Index daemon_;
  int recently_;  ///< the earliest probe that can have raised the page
};

/// How often the pager may ring during one spell of harm. Without exceptions, that is once for each fault.
Index allowed_incidents(const Audit& audit, const Duty& duty, int from, int to) {
  using enum Exception;
  const auto& scenario = audit.scenario();
  const bool is_unshared =
      scenario.clusters[duty.concern.cluster].unshared && audit.allows(unshared_views_differ);
  Index faults = 0;
  bool is_intermittent = false;
  // A split brain can begin with the repair of its fault.
  const auto overlaps = [from, to](const Fault& fault) { return fault.overlaps(from - 1, to); };
  const bool has_several = std::ranges::count_if(scenario.faults, overlaps) > 1;
  for (const auto& fault : scenario.faults) {
    if (!overlaps(fault)) continue;
    // Without the observations of the others, each daemon knows only its own paths. They then describe a
    // host's link differently, and so they do faults that overlap.
    const bool is_of_host = fault.kind == FaultKind::link_loss || fault.kind == FaultKind::link_delay;
    const bool views_differ = is_of_host || (has_several && fault.is_of_network());
    faults += views_differ && is_unshared ? scenario.daemons.size() : 1;
    // A target that gets its first name back is new for a second time.
    if (fault.kind == FaultKind::target_renamed && !fault.is_active(to)) ++faults;
    is_intermittent |= fault.off > 0;
  }
  return faults + (is_intermittent && audit.allows(intermittent_fault_pages_twice) ? 1 : 0);
}

void check_spell(Audit& audit, const Duty& duty, int from, int to) {
  std::set<Index> incidents;
  for (const auto* notice : duty.stating) {
    if (notice->is_page == duty.promise.is_page && notice->notified != kNever && notice->arrived >= from &&
        notice->arrived <= to)
      incidents.insert(notice->incident);
  }
  if (incidents.size() > allowed_incidents(audit, duty, from, to))
    audit.add(5,
              fmt::format("too many {} for one {}", duty.promise.is_page ? "pages" : "warnings",
                          name_of(duty.concern.harm)),
              duty.concern, to);
}

/// A spell is a series of occurrences that the probes cannot miss, with gaps too short to end a page.
void check_repetitions(Audit& audit, const Duty& duty) {
  const int interval = audit.interval(duty.concern.cluster);
  std::optional<int> first;
  for (int at = 0, streak = 0, last = 0; at < audit.run().length(); ++at) {
    streak = audit.is_harmed(duty.concern, at) ? streak + 1 : 0;
    if (streak > duty.promise.onset + interval) {
      first = first.value_or(at - streak + 1);
      last = at;
    }
    if (first && (at - last > kLongestCalm - interval - 10 || at + 1 == audit.run().length())) {
      check_spell(audit, duty, *first, last);
      first.reset();
    }
  }
}

}  // namespace

void check_needless_pages(Audit& audit) {
  for (const auto& notice : audit.run().notices) {
    if (audit.is_page_by_default(notice) && notice.notified != kNever) PageCheck(audit, notice).run();
  }
  for (const auto& duty : audit.duties()) {
    if ((duty.promise.is_page || is_of_network(duty.concern.harm)) && duty.stating.size() > 1)
      check_repetitions(audit, duty);
  }
}

}  // namespace qw::sim
