#include "daemon/alerting/health/implies.hpp"

#include <algorithm>
#include <initializer_list>

namespace qw::health {
namespace {

class CodeSet {
 public:
  consteval CodeSet(std::initializer_list<ProblemCode> members) {
    for (const auto id : members) contains_.at(std::to_underlying(id)) = true;
  }
  bool contains(const Code& code) const { return contains_.at(std::to_underlying(code.id)); }

 private:
  std::array<bool, kProblemCodes> contains_{};
};

/// Each of the codes in `reported` implies each of those in `others`.
struct Implication {
  CodeSet reported, others;
};

/// A finder drops each of the warnings when it finds one of the worse problems for the same subject.
struct Escalation {
  CodeSet warnings, worse;
};

std::span<const Escalation> escalations() {
  using enum ProblemCode;
  static constexpr CodeSet kMemberRequests = {member_writes_failing, member_reads_failing};
  static constexpr Escalation kEscalations[] = {
      {.warnings = {quorum_at_risk}, .worse = {quorum_lost, failover_quorum_lost, no_leader}},
      {.warnings = kMemberRequests,
       .worse = {alarm_active, quorum_lost, no_leader, commits_hang, writes_failing, reads_failing,
                 locks_unavailable, shard_alarm_active, slots_unserved, partitions_leaderless,
                 shards_leaderless, under_min_isr, ranges_unavailable, member_not_serving}},
      {.warnings = {member_reads_failing}, .worse = {member_writes_failing, link_down}},
      {.warnings = {member_not_serving}, .worse = {link_down}},
      {.warnings = {retention_near}, .worse = {retention_overtakes}},
      {.warnings = {clock_outlier}, .worse = {member_clock_skewed, clocks_apart}},
      {.warnings = {probing_at_risk}, .worse = {probing_blocked}},
      {.warnings = {disk_fault}, .worse = {leader_disk_fault}},
  };
  return kEscalations;
}

/// Whether `other` is about the subject of `problem`, or about something that includes it.
bool includes_subject(const Problem& other, const Problem& problem) {
  if (problem.target.name.empty()) return other.labels == problem.labels;
  return std::ranges::all_of(std::array{"scope", "member", "consumer_group", "topic"}, [&](const char* name) {
    return other.labels.get(name).empty() || other.labels.get(name) == problem.labels.get(name);
  });
}

}  // namespace

bool has_worse_forms(const Code& code) {
  return std::ranges::any_of(escalations(),
                             [&code](const Escalation& row) { return row.warnings.contains(code); });
}

bool is_worse_form(const Problem& worse, const Problem& warning) {
  const auto lists_both = [&](const Escalation& row) {
    return row.warnings.contains(*warning.code) && row.worse.contains(*worse.code);
  };
  return std::ranges::any_of(escalations(), lists_both) && includes_subject(worse, warning);
}

bool implies(const Code& reported, const Code& other) {
  using enum ProblemCode;
  // These take turns during one outage.
  static constexpr CodeSet kSymptoms = {target_down,  quorum_lost,    no_leader,
                                        commits_hang, writes_failing, reads_failing};
  static constexpr CodeSet kOutage = {alarm_active, target_down,    quorum_lost,  no_leader,
                                      commits_hang, writes_failing, reads_failing};
  static constexpr CodeSet kShardsOffline = {slots_unserved, partitions_leaderless, shards_leaderless,
                                             ranges_unavailable};
  static constexpr CodeSet kNoFailover = {failover_quorum_lost, sentinels_unreachable, sentinels_in_tilt};
  static constexpr CodeSet kLateConsumer = {consumer_stopped, consumer_hung, consumer_lag_long};

  static constexpr Implication kImplications[] = {
      {kOutage, kSymptoms},
      {kOutage, {locks_unavailable}},
      {kOutage, kShardsOffline},
      {kOutage, kNoFailover},
      {kOutage,
       {under_min_isr, queue_unavailable, target_unobserved, member_not_serving, member_without_quorum}},
      // An alarm is the reason for failing writes. Beside any other outage, it is a second fault.
      {{writes_failing}, {alarm_active, shard_alarm_active}},

      // The other problems are those of single shards here.
      {kShardsOffline, kSymptoms},
      {kShardsOffline, kNoFailover},
      {kShardsOffline, {under_min_isr}},

      {kNoFailover, kNoFailover},
      {kLateConsumer, kLateConsumer},

      {{split_brain, identity_split}, {isolated_leader}},

      // The two levels of one cause.
      {{probing_blocked, probing_at_risk}, {probing_blocked, probing_at_risk}},
      {{link_failing, link_degraded}, {link_failing, link_degraded}},
      {{monitor_isolated, host_partitioned}, {link_degraded}},
      {{leader_disk_fault, disk_fault}, {leader_disk_fault, disk_fault}},
  };

  return std::ranges::any_of(kImplications, [&](const Implication& row) {
    return row.reported.contains(reported) && row.others.contains(other);
  });
}

bool stands_for(const Problem& reported, const Problem& other) {
  return &reported == &other || implies(*reported.code, *other.code);
}

}  // namespace qw::health
