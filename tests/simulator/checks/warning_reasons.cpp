#include "tests/simulator/checks/warning_reasons.hpp"

#include "tests/simulator/model/environment.hpp"

namespace qw::sim {
namespace {

/// The questions about the subject of one warning. A cause concerns every cluster on its host.
class WarningSubject {
 public:
  WarningSubject(const Audit& audit, const Notice& notice)
      : audit_(&audit),
        notice_(&notice),
        cluster_(cluster_of(notice)),
        member_(member_of(audit.scenario(), notice)),
        consumer_(consumer_of(notice)) {}

  bool is_unreachable(int at) const {
    return for_any_view(at, [&](Index cluster, const Sight& sight) {
      if (!member_) return !sight.is_complete || has_harm(Harm::packet_loss, at);
      return sight.unreachable.test(*member_) ||
             audit_->scenario().has(FaultKind::partial_reply, at, cluster);
    });
  }
  bool is_host_unreachable(int at) const {
    const auto& scenario = audit_->scenario();
    return for_any_view(at, [&](Index cluster, const Sight& sight) {
      const auto& hosts = scenario.clusters[cluster].hosts;
      return sight.has_timeout &&
             std::ranges::count(hosts, notice_->labels.get("host"), &Environment::address_of) > 0;
    });
  }
  bool is_incomplete(int at) const {
    return for_any_view(at, [](Index, const Sight& sight) { return !sight.is_complete; }) ||
           has_harm(Harm::outage, at) || has_harm(Harm::split_brain, at);
  }
  bool lacks_member(int at) const { return is_incomplete(at) || has_fault({FaultKind::partitioned}, at); }
  bool lags(int at) const {
    return has_harm(Harm::replica_lag, at) || audit_->may_count_as_lag(*cluster_, at);
  }
  bool has_lost_link(int at) const { return has_harm(Harm::replica_lag, at) || lacks_member(at); }
  bool has_backlog(int at) const { return has_harm(Harm::consumer_lag, at); }
  bool has_wrong_clock(int at) const {
    return has_fault({FaultKind::clock_step, FaultKind::clock_drift}, at);
  }
  bool has_full_disk(int at) const { return has_fault({FaultKind::disk_full}, at); }
  bool may_have_full_disk(int at) const {
    const bool outlasts = audit_->allows(Exception::full_disk_outlasts_server);
    while (outlasts && at > 0 && !has_full_disk(at) && has_harm(Harm::member_down, at)) --at;
    return has_full_disk(at);
  }
  bool loses_packets(int at) const { return has_harm(Harm::packet_loss, at) || is_incomplete(at); }
  bool loses_many_packets(int at) const { return has_harm(Harm::heavy_packet_loss, at) || is_incomplete(at); }
  bool is_network_down(int at) const {
    using enum FaultKind;
    return has_fault({power_loss, unplugged, partitioned, daemon_cut_off}, at);
  }
  bool has_slow_path(int at) const { return has_harm(Harm::slow_path, at); }
  bool has_bad_path(int at) const { return loses_packets(at) || has_slow_path(at) || lacks_member(at); }
  bool is_disturbed(int at) const {
    return lacks_member(at) ||
           has_fault({FaultKind::switchover, FaultKind::promotion, FaultKind::rolling_restart}, at);
  }
  bool has_lost_group(int at) const { return has_fault({FaultKind::group_deleted}, at); }
  bool has_full_database(int at) const { return has_harm(Harm::database_full, at); }
  bool has_paused(int at) const { return has_fault({FaultKind::daemon_paused}, at); }

 private:
  /// Daemons share their observations of causes, and continue each other's alerts about a shared target.
  bool for_any_view(int at, const auto& test) const {
    const auto& scenario = audit_->scenario();
    for (Index daemon = 0; daemon < scenario.daemons.size(); ++daemon) {
      if (cluster_ && !audit_->is_shared(*cluster_) && daemon != daemon_of(*notice_)) continue;
      for (Index cluster = 0; cluster < scenario.clusters.size(); ++cluster) {
        if (cluster_.value_or(cluster) == cluster && test(cluster, audit_->sight(daemon, cluster, at)))
          return true;
      }
    }
    return false;
  }
  bool has_harm(Harm harm, int at) const {
    const auto named = is_of_consumer(harm) ? consumer_
                       : is_of_member(harm) ? member_
                                            : std::optional<Index>(0);
    for (Index cluster = 0; cluster < audit_->scenario().clusters.size(); ++cluster) {
      const auto& harms = audit_->run().at(at).harms[cluster];
      if (cluster_.value_or(cluster) == cluster && (named ? harms.has(harm, *named) : harms.has_any(harm)))
        return true;
    }
    return false;
  }
  bool has_fault(std::initializer_list<FaultKind> kinds, int at) const {
    return std::ranges::any_of(audit_->scenario().faults, [&](const Fault& fault) {
      return std::ranges::count(kinds, fault.kind) > 0 && fault.is_active(at) &&
             (!fault.is_of_cluster() || cluster_.value_or(fault.subject) == fault.subject);
    });
  }

  const Audit* audit_;
  const Notice* notice_;
  std::optional<Index> cluster_, member_, consumer_;
};

struct WarningRow {
  std::string_view alert;
  bool (WarningSubject::*is_present)(int) const;
  int onset = 0, wait = 0, window = 0;
  bool is_event = false, is_of_verdict = true;
};

// clang-format off
constexpr WarningRow kWarnings[] = {
  {.alert = "MemberUnanswered", .is_present = &WarningSubject::is_unreachable, .wait = 300},
  {.alert = "HostUnreachable", .is_present = &WarningSubject::is_host_unreachable, .wait = 300},
  {.alert = "QuorumAtRisk", .is_present = &WarningSubject::lacks_member, .wait = 300},
  {.alert = "MonitoringIncomplete", .is_present = &WarningSubject::is_incomplete, .wait = 300},
  {.alert = "WritesFailing", .is_present = &WarningSubject::has_full_disk, .wait = 300},
  {.alert = "DiskFault", .is_present = &WarningSubject::may_have_full_disk, .wait = 60},
  {.alert = "ReplicationLinkDown", .is_present = &WarningSubject::has_lost_link, .wait = 60},
  {.alert = "ReplicationLag", .is_present = &WarningSubject::lags, .onset = 30, .wait = 60},
  {.alert = "ConsumerSlow", .is_present = &WarningSubject::has_backlog, .wait = 600},
  {.alert = "ConsumerLagging", .is_present = &WarningSubject::has_backlog, .wait = 300},
  {.alert = "RetentionOvertakes", .is_present = &WarningSubject::has_backlog, .wait = 60},
  {.alert = "ClockOutlier", .is_present = &WarningSubject::has_wrong_clock, .wait = 300},
  {.alert = "OwnClockOutlier", .is_present = &WarningSubject::has_wrong_clock, .wait = 300},
  {.alert = "PacketLoss", .is_present = &WarningSubject::loses_packets, .window = 60},
  {.alert = "HeavyPacketLoss", .is_present = &WarningSubject::loses_many_packets, .window = 60},
  {.alert = "LinkFault", .is_present = &WarningSubject::has_bad_path, .wait = 30, .window = 60},
  {.alert = "HostPartitioned", .is_present = &WarningSubject::is_network_down, .wait = 60},

  {.alert = "RoundTripSlow", .is_present = &WarningSubject::has_slow_path, .wait = 300, .window = 60, .is_of_verdict = false},
  {.alert = "ClockUnproved", .is_present = &WarningSubject::is_unreachable, .wait = 900, .is_of_verdict = false},
  {.alert = "HeadroomLow", .is_present = &WarningSubject::has_full_database, .wait = 300, .window = 180, .is_of_verdict = false},
  {.alert = "ConsumerForgotten", .is_present = &WarningSubject::has_lost_group, .wait = 120, .is_of_verdict = false},
  {.alert = "StaleLeader", .is_present = &WarningSubject::is_disturbed, .wait = 30, .is_of_verdict = false},
  {.alert = "LeaderViewsDisagree", .is_present = &WarningSubject::is_disturbed, .wait = 120, .is_of_verdict = false},
  {.alert = "UnplannedElections", .is_present = &WarningSubject::is_disturbed, .window = kLongPeriod, .is_event = true, .is_of_verdict = false},
  {.alert = "MemberRestarting", .is_present = &WarningSubject::is_disturbed, .window = kLongPeriod, .is_event = true, .is_of_verdict = false},
  {.alert = "MessagesLost", .is_present = &WarningSubject::has_backlog, .window = kLongPeriod, .is_event = true, .is_of_verdict = false},
  {.alert = "ClockStepped", .is_present = &WarningSubject::has_wrong_clock, .wait = 30, .window = 600, .is_event = true, .is_of_verdict = false},
  {.alert = "RoundsMissed", .is_present = &WarningSubject::has_paused, .window = kLongPeriod, .is_event = true, .is_of_verdict = false},
};
// clang-format on

}  // namespace

std::optional<WarningReason> reason_for_warning(const Audit& audit, const Notice& notice) {
  const auto* const row = std::ranges::find(kWarnings, notice.alert(), &WarningRow::alert);
  if (row == std::end(kWarnings)) return std::nullopt;
  return WarningReason{.is_present = std::bind_front(row->is_present, WarningSubject(audit, notice)),
                       .onset = row->onset,
                       .wait = row->wait,
                       .window = row->window,
                       .is_event = row->is_event,
                       .is_of_verdict = row->is_of_verdict};
}

}  // namespace qw::sim
