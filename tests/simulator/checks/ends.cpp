#include "tests/simulator/checks/audit.hpp"
#include "tests/simulator/model/environment.hpp"

namespace qw::sim {
namespace {

/// A new process or probe keeps its alerts until its signals have had time to find the harm again.
constexpr int kWarmUp = 120;

/// Whether the daemon, rather than Alertmanager or a new configuration, has ended the alert within the run.
bool was_resolved(const Audit& audit, const Notice& notice) {
  return !notice.has_expired && notice.ended < audit.run().length() &&
         audit.always(
             notice.began, notice.ended + 1, [&](int at) { return audit.is_configured(notice, at); });
}

void check_early_end(Audit& audit, const Duty& duty, const Notice& notice) {
  const auto concern = duty.concern;
  if (concern.harm == Harm::unseen || !cluster_of(notice) || !was_resolved(audit, notice)) return;
  const int end = notice.ended;
  const auto daemon = daemon_of(notice);
  // Each side of a split brain measures its replicas against its own leader.
  if (concern.harm == Harm::replica_lag && audit.is_harmed({concern.cluster, Harm::split_brain}, end)) return;
  // No replica can have a link to a leader that is down, and the outage has its own page.
  if (notice.alert() == "ReplicationLinkDown" && audit.is_harmed({concern.cluster, Harm::outage}, end))
    return;
  // A warning may be folded before the alert of its cause fires.
  const bool may_fold =
      !duty.promise.is_page && !is_of_consumer(concern.harm) && audit.scenario().explains(end);
  const int replaced_by = end + (may_fold ? kWaitForCause + kDelivery : 10);
  if (!audit.always(notice.began, replaced_by + 10, [&](int at) { return audit.is_harmed(concern, at); }))
    return;
  // Otherwise the alert was about the daemon's view, or the harm has been unknown for too long.
  const auto is_observed = [&](int at) { return audit.observes(concern, daemon, at); };
  if (audit.count(std::max(notice.began, end - kLongPeriod + 60), end - 30, is_observed) <=
      2 * audit.longest_interval())
    return;
  // A split brain also ends if one side is no longer seen. An outage ends if only a write would show it, or
  // if a replaced primary that accepts writes returns. The others depend on which members are in view.
  const auto can_mask = [](const Fault& fault) {
    return fault.kind == FaultKind::disk_full || fault.kind == FaultKind::promotion;
  };
  const bool needs_sight =
      (concern.harm >= Harm::split_brain && concern.harm <= Harm::member_down) ||
      (concern.harm == Harm::outage && std::ranges::any_of(audit.scenario().faults, can_mask));
  if (needs_sight && !audit.always(notice.began, end, is_observed)) return;
  if (!audit.ever(end, replaced_by, [&](int at) { return audit.is_covered(duty, at); }))
    audit.add(3, "ends while the harm lasts", notice, end);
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

/// A daemon that dies while its target moves leaves its copy of an alert to expire.
bool may_expire(const Audit& audit, const Notice& notice, int until) {
  const auto cluster = cluster_of(notice);
  return cluster && audit.is_shared(*cluster) && audit.ever(notice.arrived, until, [&](int at) {
    return !audit.daemon(daemon_of(notice), at).is_running;
  });
}

/// Checks that one page ends after the recovery, and is not endless while its subject is unknown.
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
    const int calm = duties_.empty() ? kLongestCalm : duties_.front()->promise.ends_within;
    int limit = calm + (3 * audit_->longest_interval()) + 15;
    if (cluster_ && audit_->is_shared(*cluster_)) limit += kWarmUp + kDelivery;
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
      responding += delivers && responds(at) ? 1 : 0;
      if (responding > std::max(calm, kLongPeriod) + kLongestCalm + kDelivery)
        return audit_->add(3, "is endless", *notice_, at);
    }
  }

 private:
  /// A shared target moves whenever one of the daemons starts, stops or loses its network.
  bool has_new_signals(int at) const {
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
    const auto has = [&](Harm harm) { return audit_->is_harmed({*cluster_, harm}, at); };
    const bool is_of_shards = is_one_of(*notice_, {"PartitionsLeaderless", "PartitionsUnderMinIsr"});
    return has(Harm::outage) || has(Harm::split_brain) || has(Harm::database_full) ||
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

  bool responds(int at) const { return for_all_witnesses(at, &Sight::has_response); }
  bool shows_recovery(int at) const {
    // A cause that keeps recurring is reported through its gaps.
    if (!cluster_ || has_growing_backlog(at)) return false;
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
  const bool has_period = !notice.is_page || notice.alert() == "DivergedWrites";
  int recovered = scenario.repaired_at();
  while (cluster && consumer && recovered < audit.run().length() &&
         audit.is_harmed({*cluster, Harm::stuck_consumer, *consumer}, recovered))
    ++recovered;
  int limit =
      recovered + (has_period ? kLongPeriod : 0) + kPostponement + (3 * audit.longest_interval()) + 30;
  // docs/limits.md: a cause is held for twice its gap, which grows with a missed episode or a second fault.
  const auto may_lengthen_gap = [&](const Fault& fault) {
    return fault.off > 0 && (fault.on < 2 * audit.longest_interval() || scenario.faults.size() > 1);
  };
  if (!cluster && std::ranges::any_of(scenario.faults, may_lengthen_gap)) limit += kPostponement;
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
    if (notice.is_page) LateEndCheck(audit, notice).run();
  }
  for (const auto& duty : audit.duties()) {
    for (const auto* notice : duty.stating) {
      if (notice->notified != kNever) check_early_end(audit, duty, *notice);
    }
  }
}

}  // namespace qw::sim
