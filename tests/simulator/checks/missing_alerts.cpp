#include <fmt/format.h>

#include <functional>

#include "tests/simulator/checks/audit.hpp"
#include "tests/simulator/checks/worse_harm.hpp"

namespace qw::sim {
namespace {

/// A daemon that has just started waits before it trusts its view.
constexpr int kStartup = 50;
/// For which a signal must have seen the healthy state to know what is usual.
constexpr int kHistory = 30;

/// Checks that one daemon fulfils one duty.
class DutyCheck {
 public:
  DutyCheck(Audit& audit, const Duty& duty, Index daemon)
      : audit_(&audit),
        duty_(&duty),
        concern_(duty.concern),
        daemon_(daemon),
        interval_(audit.interval(concern_.cluster)) {}

  void run() {
    const auto& scenario = audit_->scenario();
    const bool is_muted = scenario.change == Override::disabled || scenario.change == Override::informational;
    if (is_muted && is_overridden()) return;
    const auto* const alert = duty_->promise.is_page ? "page" : "warning";
    const auto harm = name_of(concern_.harm);
    if (const auto at = find_overdue([this](int t) { return audit_->is_covered(*duty_, t); })) {
      const bool comes = audit_->ever(*at, *at + kLongPeriod, [&](int t) {
        return audit_->is_covered(*duty_, t) &&
               audit_->always(*at, t, [this](int u) { return audit_->is_harmed(concern_, u); });
      });
      const auto* const hiding = find_page_of_part(*at);
      return audit_->add(hiding == nullptr ? 1 : 2,
                         fmt::format("{} {} for {}{}", comes ? "late" : "no", alert, harm,
                                     hiding == nullptr ? "" : fmt::format(" after {}", hiding->alert())),
                         concern_, *at);
    }
    if (const auto at = find_unreported_recurrence())
      return audit_->add(1, fmt::format("no {} for recurring {}", alert, harm), concern_, *at);
    const bool is_lowered = scenario.change == Override::lowered && is_overridden();
    if (WorseHarm::applies_to(*duty_) && !is_lowered) check_worse_harm();
  }

 private:
  void check_worse_harm() {
    const WorseHarm worse(*audit_, *duty_);
    const auto find_late = [&](bool (WorseHarm::*has_rung)(int) const) {
      const auto test = std::bind_front(has_rung, &worse);
      const auto due = find_overdue(test);
      return due ? find_overdue(test, worse.extra_wait(*due)) : due;
    };
    const auto harm = name_of(concern_.harm);
    if (const auto at = find_late(&WorseHarm::has_own_incident))
      return audit_->add(2, fmt::format("{} joins the group of an earlier page", harm), concern_, *at);
    if (const auto at = find_late(&WorseHarm::passes_silences))
      audit_->add(2, fmt::format("the silence of an earlier page mutes {}", harm), concern_, *at);
  }

  bool is_overridden() const {
    const auto& alert = audit_->scenario().overridden;
    // The symptoms of a cause must be reported in any case.
    return alert != "LinkFault" && std::ranges::count(duty_->promise.alerts, alert) > 0;
  }
  bool is_delayed() const { return audit_->scenario().change == Override::delayed && is_overridden(); }
  bool can_report(int at) const {
    return at >= duty_->promise.from && audit_->observes(concern_, daemon_, at) &&
           audit_->delivers(daemon_, at);
  }
  /// Whether the signals of the target begin again, without their history.
  bool has_changed(int at) const { return audit_->daemon(daemon_, at).has_changed; }

  /// For how long the circumstances of this second allow the daemon to postpone the alert.
  int postponement(int at) const {
    const auto& daemon = audit_->daemon(daemon_, at);
    if (!duty_->promise.is_page && !is_of_consumer(concern_.harm) &&
        audit_->allows(Exception::warning_waits_for_cause))
      return kWaitForCause + kDelivery;
    if (!daemon.is_running || daemon.loses_requests) return kPostponement + kDelivery;
    if (audit_->is_shared(concern_.cluster)) return kPostponement;
    // Lost members may mean blindness, and an outage may come to include the harm.
    const bool is_in_doubt =
        std::ranges::any_of(daemon.sights, &Sight::misses_member) ||
        (concern_.harm != Harm::outage && audit_->is_harmed({concern_.cluster, Harm::outage}, at));
    const bool is_new = audit_->ever(at - kStartup, at + 1, [this](int t) { return has_changed(t); });
    // Two leaders and their lost writes page at once in any case.
    const bool is_of_data = concern_.harm == Harm::split_brain || concern_.harm == Harm::lost_writes;
    return (is_in_doubt || is_new) && !is_of_data ? kPostponement : 0;
  }

  /// When the daemon has observed the unbroken harm for longer than the promise allows.
  std::optional<int> find_overdue(const std::function<bool(int)>& is_reported, int extra = 0) const {
    const auto& promise = duty_->promise;
    const int limit = promise.onset + promise.unbroken + (is_delayed() ? kOverriddenWait : promise.most) +
                      kProcessing + extra;
    const bool needs_history = promise.needs_history && audit_->allows(Exception::slow_path_needs_history);
    for (int at = 0, observed = 0, streak = 0, postponed = 0, history = 0;
         at < audit_->run().length() - kDelivery; ++at) {
      if (has_changed(at)) history = 0;
      if (!audit_->is_harmed(concern_, at)) {
        const bool sees_health = audit_->daemon(daemon_, at).is_running &&
                                 audit_->sight(daemon_, concern_.cluster, at).is_complete;
        history += sees_health ? 1 : 0;
        observed = streak = postponed = 0;
        continue;
      }
      postponed = std::max(postponed, postponement(at));
      streak = can_report(at) ? streak + 1 : 0;
      // A target with a new name has nothing in common with the old one.
      if (is_reported(at) || has_new_name(at)) observed = streak = 0;
      // Probes find the harm up to one interval after it begins, and confirm a wait up to one after its end.
      if (streak > 2 * interval_) ++observed;
      if (observed > limit + postponed && (!needs_history || history >= kHistory)) return at;
    }
    return std::nullopt;
  }

  bool has_new_name(int at) const {
    const auto& scenario = audit_->scenario();
    return at > 0 &&
           scenario.target_name(concern_.cluster, at) != scenario.target_name(concern_.cluster, at - 1);
  }

  /// Harm that is present for a third of the time must be reported. Elections and glimpses do not count.
  std::optional<int> find_unreported_recurrence() const {
    const auto& promise = duty_->promise;
    if (promise.unbroken > 0 || (promise.needs_history && audit_->allows(Exception::slow_path_needs_history)))
      return std::nullopt;
    // The alert is due within four times its wait.
    const int wait = is_delayed() ? kOverriddenWait : promise.most;
    const int window = std::max(450, (4 * (wait + kIntermittentMargin)) + kPostponement + 30);
    const int shortest = std::max(10, 2 * interval_);
    std::vector<int> failing;
    for (int at = 0, streak = 0, since = 0; at < audit_->run().length() - kDelivery; ++at) {
      streak = audit_->observes(concern_, daemon_, at) ? streak + 1 : 0;
      const int beyond = streak - promise.onset;
      failing.push_back((at == 0 ? 0 : failing.back()) + (beyond == shortest  ? shortest
                                                          : beyond > shortest ? 1
                                                                              : 0));
      if (!audit_->delivers(daemon_, at) || has_new_name(at) || is_notified(at)) since = at;
      if (at - since < window || streak == 0) continue;
      // Both halves, so that one long failure is left to find_overdue().
      const auto half = [&](int end) {
        return failing[static_cast<Index>(end)] - failing[static_cast<Index>(end - (window / 2))];
      };
      if (streak < window / 2 && std::min(half(at), half(at - (window / 2))) >= window / 6) return at;
    }
    return std::nullopt;
  }

  bool is_notified(int at) const {
    return std::ranges::any_of(duty_->covering, [&](const Notice* notice) {
      return notice->notified != kNever && audit_->is_covered_by(*duty_, *notice, at);
    });
  }

  /// A page about a part of the cluster, which must not stand for an outage of the whole.
  const Notice* find_page_of_part(int at) const {
    if (concern_.harm != Harm::outage && concern_.harm != Harm::unseen) return nullptr;
    const auto& notices = audit_->run().notices;
    const auto found = std::ranges::find_if(notices, [&](const Notice& notice) {
      return notice.is_page && cluster_of(notice) == concern_.cluster && notice.arrived <= at &&
             at < notice.ended &&
             is_one_of(notice, {"ReadsFailing", "PartitionsLeaderless", "PartitionsUnderMinIsr"});
    });
    return found == notices.end() ? nullptr : &*found;
  }

  Audit* audit_;
  const Duty* duty_;
  Concern concern_;
  Index daemon_;
  int interval_;
};

}  // namespace

void check_missing_alerts(Audit& audit) {
  for (const auto& duty : audit.duties()) {
    if (!audit.ever(0, audit.run().length(), [&](int at) { return audit.is_harmed(duty.concern, at); }))
      continue;
    for (Index daemon = 0; daemon < audit.scenario().daemons.size(); ++daemon)
      DutyCheck(audit, duty, daemon).run();
  }
}

}  // namespace qw::sim
