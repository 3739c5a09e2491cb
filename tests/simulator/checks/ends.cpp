#include "tests/simulator/checks/audit.hpp"
#include "tests/simulator/checks/recurrence.hpp"
#include "tests/simulator/checks/warning_reasons.hpp"
#include "tests/simulator/model/environment.hpp"

namespace qw::sim {
namespace {

/// A new process or probe keeps its alerts until its signals have had time to find the harm again.
constexpr int kWarmUp = 120;
/// docs/limits.md: the alert of a problem that has come back after over a minute stays for two.
constexpr int kLongPause = 60, kCalmAfterLongPause = 120;

/// Whether the daemon, rather than Alertmanager or a new configuration, has ended the alert within the run.
bool was_resolved(const Audit& audit, const Notice& notice) {
  return !notice.has_expired && notice.ended < audit.run().length() &&
         audit.always(
             notice.began, notice.ended + 1, [&](int at) { return audit.is_configured(notice, at); });
}

bool may_be_masked(const Audit& audit, Harm harm) {
  const auto can_mask = [](const Fault& fault) {
    return fault.kind == FaultKind::disk_full || fault.kind == FaultKind::promotion;
  };
  return harm == Harm::outage && audit.allows(Exception::masked_outage_ends) &&
         std::ranges::any_of(audit.scenario().faults, can_mask);
}

/// Whether the alert's member is down. An alert that names no member may depend on any of them.
bool is_member_down(const Audit& audit, const Notice& notice, Index cluster, int at) {
  const auto& unreachable = audit.sight(daemon_of(notice), cluster, at).unreachable;
  const auto member = member_of(audit.scenario(), notice);
  if (member) return unreachable.test(*member);
  // The model withholds the offsets of the consumers by letting the probe of their coordinator time out.
  const auto fails_coordinator = [&](const Fault& fault) {
    return fault.kind == FaultKind::partial_reply && fault.subject == cluster && fault.is_active(at) &&
           fault.part != std::to_underlying(Listing::partitions);
  };
  return unreachable.any() || std::ranges::any_of(audit.scenario().faults, fails_coordinator);
}

/// No request shows whether the writes that this alert reports would be served.
bool is_idle(const Audit& audit, const Notice& notice, int at) {
  const auto cluster = cluster_of(notice);
  return cluster && notice.alert() == "WritesFailing" && !audit.scenario().clusters[*cluster].write_check &&
         audit.scenario().has(FaultKind::clients_gone, at, *cluster);
}

/// A page that ends as a recovery needs a response of its cluster that could have shown one.
void check_evidence_of_recovery(Audit& audit, const Notice& notice) {
  const auto cluster = cluster_of(notice);
  // A report of lost data has no recovery, and another daemon can relieve this one of a shared target.
  if (!cluster || notice.saw_no_recovery || !was_resolved(audit, notice) || audit.is_shared(*cluster) ||
      is_one_of(notice, {"DivergedWrites"}))
    return;
  const int latest = audit.longest_interval() + kLongestCalm + kQuietPeriod;
  const auto shows_service = [&](int at) {
    return audit.sight(daemon_of(notice), *cluster, at).has_response && !is_idle(audit, notice, at) &&
           (notice.alert() != "WritesFailing" || !audit.is_harmed({*cluster, Harm::locked_writes}, at));
  };
  if (!audit.ever(std::max(notice.began, notice.ended - latest), notice.ended + 1, shows_service))
    audit.add(3, "ends as a recovery without evidence", notice, notice.ended);
}

void check_early_end(Audit& audit, const Duty& duty, const Notice& notice) {
  using enum Exception;
  const auto concern = duty.concern;
  if (!cluster_of(notice) || !was_resolved(audit, notice)) return;
  const int end = notice.ended;
  if (concern.harm == Harm::replica_lag && audit.is_harmed({concern.cluster, Harm::split_brain}, end) &&
      audit.allows(lag_ends_in_split_brain))
    return;
  const int replaced_by = end + 10;
  // The page about the lesser harm does not replace the one that says that the harm has become worse.
  const bool is_worsened = !notice.labels.get("worsened").empty();
  const auto is_replaced = [&](int at) {
    return std::ranges::any_of(duty.covering, [&](const Notice* other) {
      const bool is_lesser = is_worsened && other->began < notice.began && other->alert() == notice.alert() &&
                             other->labels.get("worsened").empty();
      return !is_lesser && audit.is_covered_by(duty, *other, at);
    });
  };
  if (!audit.always(notice.began, replaced_by + 10, [&](int at) { return audit.is_harmed(concern, at); }) ||
      audit.ever(end, replaced_by, is_replaced))
    return;

  const auto is_observed = [&](int at) { return audit.observes(concern, daemon_of(notice), at); };
  const auto was_observed_since = [&](int from) {
    return audit.count(from, end - 30, is_observed) > 2 * audit.longest_interval();
  };
  // Otherwise the alert was about the daemon's view, and not about this harm.
  if (!was_observed_since(notice.began - (duty.promise.onset > 0 ? 0 : duty.promise.most))) return;
  // Only the time in which the cluster responds without the member counts towards the 15 minutes.
  const auto counts = [&](int at) {
    return audit.sight(daemon_of(notice), concern.cluster, at).has_response &&
           (is_member_down(audit, notice, concern.cluster, at) || is_idle(audit, notice, at));
  };
  int unconfirmed_since = end;
  for (int responded = 0; unconfirmed_since > 0 && responded < kLongPeriod - 60; --unconfirmed_since)
    responded += counts(unconfirmed_since) ? 1 : 0;
  const bool is_given_up = !was_observed_since(unconfirmed_since);
  if (is_given_up && notice.saw_no_recovery) return;
  if (may_be_masked(audit, concern.harm) && !is_given_up && !audit.always(notice.began, end, is_observed))
    return;
  audit.add(3, is_given_up ? "ends without saying that no recovery was seen" : "ends while the harm lasts",
            notice, end);
}

/// A split brain and lost writes are reported for a fixed period, even if they end at once.
void check_period(Audit& audit, const Notice& notice) {
  if (!is_one_of(notice, {"DivergedWrites", "SplitBrain"}) || !was_resolved(audit, notice)) return;
  const int end = notice.began + (notice.alert() == "SplitBrain" ? 110 : kLongPeriod - 60);
  if (notice.ended >= end) return;
  const bool lasts = std::ranges::any_of(audit.run().notices, [&](const Notice& copy) {
    // A daemon that takes over continues the period of the earlier copy.
    const int due = end - std::max(0, notice.began - copy.began);
    return copy.alert() == notice.alert() && cluster_of(copy) == cluster_of(notice) && copy.arrived <= end &&
           copy.ended >= notice.ended &&
           (copy.has_expired || copy.ended >= std::min(audit.run().length(), due));
  });
  if (!lasts) audit.add(3, "ends before its period", notice, notice.ended);
}

bool may_expire(const Audit& audit, const Notice& notice, int until) {
  const auto cluster = cluster_of(notice);
  return audit.allows(Exception::orphaned_copy_expires) && cluster && audit.is_shared(*cluster) &&
         audit.ever(notice.arrived, until,
                    [&](int at) { return !audit.daemon(daemon_of(notice), at).is_running; });
}

/// Checks that one page ends after the recovery, and is not endless while its member is down.
class LateEndCheck {
 public:
  LateEndCheck(Audit& audit, const Notice& notice)
      : audit_(&audit),
        notice_(&notice),
        duties_(audit.duties_of(notice)),
        cluster_(cluster_of(notice)),
        daemon_(daemon_of(notice)) {}

  void run() {
    const int end = std::min(notice_->ended, audit_->run().length() - kDelivery);
    if (may_expire(*audit_, *notice_, end)) return;
    const int calm = std::max({duties_.empty() ? kLongestCalm : duties_.front()->promise.ends_within,
                               has_long_pause() ? kCalmAfterLongPause : 0,
                               may_be_held(*audit_, *notice_) ? kQuietPeriod + window() : 0});
    const int limit = calm + (3 * audit_->longest_interval()) + 15;
    for (int at = notice_->began, recovered = 0, responding = 0, warm_up = 0, warm_until = 0; at < end;
         ++at) {
      if (has_new_signals(at)) {
        recovered = 0;
        warm_until = at + kWarmUp + (duties_.empty() ? 0 : duties_.front()->promise.onset);
        warm_up = warm_until - at;
      }
      if (may_last(at)) {
        recovered = responding = 0;
        warm_up = std::max(0, warm_until - at);
        continue;
      }
      const bool is_gone = !audit_->is_configured(*notice_, at);
      const bool delivers = audit_->delivers(daemon_, at);
      recovered = delivers && (is_gone || shows_recovery(at)) ? recovered + 1 : 0;
      if (recovered > limit + warm_up)
        return audit_->add(3,
                           is_gone          ? "outlasts its target"
                           : is_deleted(at) ? "outlasts its deleted subject"
                                            : "outlasts the recovery",
                           *notice_, at);
      responding += delivers && counts_towards_bound(at) ? 1 : 0;
      if (responding > std::max(calm, kLongPeriod) + kLongestCalm + kDelivery)
        return audit_->add(3, "is endless", *notice_, at);
    }
  }

 private:
  /// The loss ratio shows a recovery only after a minute.
  int window() const { return is_one_of(*notice_, {"HeavyPacketLoss", "LinkFault"}) ? 60 : 0; }

  /// Whether the harm has come back after a pause that the probes may have measured as over a minute.
  bool has_long_pause() const {
    std::optional<int> last;
    const int end = std::min(notice_->ended, audit_->run().length());
    for (int at = std::max(0, notice_->began - kRecurrencePeriod); at < end; ++at) {
      if (!audit_->has_reason(*notice_, duties_, daemon_, at)) continue;
      const int pause = at - std::exchange(last, at).value_or(at);
      if (pause > kLongPause - audit_->probe_delay() && pause <= kQuietPeriod) return true;
    }
    return false;
  }

  /// A shared target moves whenever one of the daemons starts, stops or loses its network.
  bool has_new_signals(int at) const {
    if (!audit_->allows(Exception::new_probes_warm_up)) return false;
    const bool is_shared = cluster_ && audit_->is_shared(*cluster_);
    for (Index number = 0; number < audit_->scenario().daemons.size(); ++number) {
      const auto& daemon = audit_->daemon(number, at);
      if (daemon.has_changed && (number == daemon_ || is_shared)) return true;
      if (is_shared && at > 0 && daemon.is_isolated != audit_->daemon(number, at - 1).is_isolated)
        return true;
    }
    return false;
  }

  /// An outage keeps its first name, and a wider harm hides whether a narrower one has ended.
  bool may_last(int at) const {
    if (audit_->has_reason(*notice_, duties_, daemon_, at)) return true;
    if (!cluster_ || !audit_->is_configured(*notice_, at)) return false;
    // A consumer's page keeps its first name while any of its pages applies.
    const auto is_late = [&, consumer = consumer_of(*notice_)](const Duty& duty) {
      return duty.promise.is_page && is_of_consumer(duty.concern.harm) && duty.concern.cluster == cluster_ &&
             duty.concern.part == consumer && audit_->is_harmed(duty.concern, at);
    };
    if (std::ranges::any_of(audit_->duties(), is_late)) return true;
    const auto has = [&](Harm harm) { return audit_->is_harmed({*cluster_, harm}, at); };
    const bool is_wider = has(Harm::outage) || has(Harm::split_brain);
    const bool is_of_shards = is_one_of(*notice_, {"PartitionsLeaderless", "PartitionsUnderMinIsr"});
    return (is_wider && audit_->allows(Exception::wider_harm_prolongs_page)) ||
           (is_of_shards && (has(Harm::shards_degraded) || has(Harm::shards_offline)));
  }

  /// The clusters that can show the state of the alert's subject.
  bool is_witness(Index cluster) const {
    if (cluster_) return cluster == *cluster_;
    const auto host = notice_->labels.get("host");
    return host.empty() || is_about_blindness(*notice_) ||
           std::ranges::count(audit_->scenario().clusters[cluster].hosts, host, &Environment::address_of) > 0;
  }
  bool for_all_witnesses(int at, bool Sight::* property) const {
    const auto& sights = audit_->daemon(daemon_, at).sights;
    for (Index cluster = 0; cluster < sights.size(); ++cluster) {
      if (is_witness(cluster) && !(sights[cluster].*property) &&
          !audit_->scenario().target_name(cluster, at).empty())
        return false;
    }
    return true;
  }

  /// A partial reply is no evidence, however long it lasts.
  bool counts_towards_bound(int at) const {
    if (!for_all_witnesses(at, &Sight::has_response)) return false;
    return !cluster_ || for_all_witnesses(at, &Sight::is_complete) ||
           is_member_down(*audit_, *notice_, *cluster_, at);
  }
  bool shows_recovery(int at) const {
    if ((!cluster_ && audit_->allows(Exception::cause_ends_late)) || has_growing_backlog(at) ||
        is_idle(*audit_, *notice_, at))
      return false;
    if (for_all_witnesses(at, &Sight::is_complete)) return true;
    return std::ranges::any_of(duties_, [&](const Duty* duty) {
      const auto [cluster, harm, part] = duty->concern;
      return is_of_consumer(harm) && audit_->sight(daemon_, cluster, at).decidable.has(harm, part);
    });
  }
  /// docs/limits.md: a stalled consumer has recovered only when its backlog shrinks.
  bool has_growing_backlog(int at) const {
    return notice_->alert() == "ConsumerStalled" && std::ranges::any_of(duties_, [&](const Duty* duty) {
             return audit_->is_harmed({duty->concern.cluster, Harm::consumer_lag, duty->concern.part}, at);
           });
  }
  bool is_deleted(int at) const {
    return !notice_->labels.get("consumer_group").empty() &&
           audit_->scenario().has(FaultKind::group_deleted, at, *cluster_);
  }

  Audit* audit_;
  const Notice* notice_;
  std::vector<const Duty*> duties_;
  std::optional<Index> cluster_;
  Index daemon_;
};

/// Once everything is repaired, all alerts end. Warnings about events have periods of up to 15 minutes.
void check_final_recovery(Audit& audit, const Notice& notice) {
  const auto& scenario = audit.scenario();
  if (std::ranges::count(scenario.faults, kForever, &Fault::length) > 0) return;
  // A habit can raise a warning without any fault.
  const auto cluster = cluster_of(notice), consumer = consumer_of(notice);
  if (!notice.is_page && cluster && consumer && scenario.clusters[*cluster].consumers()[*consumer].rests > 0)
    return;
  const auto reason = audit.is_page_by_default(notice) ? std::nullopt : reason_for_warning(audit, notice);
  const int period = notice.alert() == "DivergedWrites" ? kLongPeriod : reason ? reason->window : 0;
  int recovered = scenario.repaired_at();
  while (cluster && consumer && recovered < audit.run().length() &&
         audit.is_harmed({*cluster, Harm::stuck_consumer, *consumer}, recovered))
    ++recovered;
  int limit = recovered + period + kPostponement + (3 * audit.longest_interval()) + 30;
  if (may_be_held(audit, notice)) limit += kQuietPeriod - kLongestCalm;
  if (may_expire(audit, notice, limit)) limit += kLifetime;
  if (notice.ended > limit && limit + kDelivery < audit.run().length())
    audit.add(5, "outlasts all faults", notice, limit);
}

}  // namespace

void check_ends(Audit& audit) {
  for (const auto& notice : audit.run().notices) {
    if (notice.notified == kNever) continue;
    check_period(audit, notice);
    check_final_recovery(audit, notice);
    if (notice.is_page) check_evidence_of_recovery(audit, notice);
    if (notice.is_page) LateEndCheck(audit, notice).run();
  }
  for (const auto& duty : audit.duties()) {
    for (const auto* notice : duty.stating) {
      if (notice->notified != kNever) check_early_end(audit, duty, *notice);
    }
  }
}

}  // namespace qw::sim
