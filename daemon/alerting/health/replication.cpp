#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "daemon/alerting/causes/symptoms.hpp"
#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/member_states.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::health {
namespace {

/// Change capture on quiet tables stays connected and confirms no unrelated WAL.
constexpr double kRetainedWhileActive = 1U << 30U;
/// In seconds. A consumer that confirms its position in batches does so more often.
constexpr double kStalledSlot = 60;
/// A consumer that keeps crashing is connected in most rounds.
constexpr Nanoseconds kRecentlyInactive = std::chrono::minutes(2);

struct LagPlace {
  std::string sentence;
  std::string_view first_step;
};

LagPlace locate_lag(Survey& survey, const ReplicaRow& row, bool is_down) {
  bool is_unreceived = false, is_unapplied = false;
  for (const auto* place : survey.select(metric::kReplicationLagLocation, "member", row.member)) {
    if (label(place, "scope") == row.scope)
      (label(place, "part") == "unreceived" ? is_unreceived : is_unapplied) = true;
  }
  if (is_down) return {.sentence = "", .first_step = "Check whether the replica is running and reachable."};
  if (auto reason = survey.reason("The replica is not serving:", metric::kMemberServing, row.member);
      !reason.empty())
    return {.sentence = std::move(reason), .first_step = "Read the replica's log, and restore its service."};
  if (is_unreceived && is_unapplied)
    return {
        .sentence = " It has not received the newest data, and has not applied all that it has received.",
        .first_step =
            "Check what blocks or slows the replay on the replica, and then its connection to its source."};
  if (is_unreceived)
    return {.sentence = " It has not received the data.",
            .first_step =
                "Check the replica's connection to its source, the bandwidth between them and the replica's "
                "disk."};
  if (is_unapplied)
    return {.sentence = " It has received the data, but has not applied it.",
            .first_step =
                "Check what blocks or slows the replay on the replica: a lock, a long query or its disk."};
  return {.sentence = "",
          .first_step =
              "Check whether the replica's lag is falling. If its replay is paused or blocked, find out why "
              "before you resume it."};
}

/// The replica has lost nothing, and catches up when its replay continues.
bool is_only_paused(Survey& survey, const ReplicaRow& row) {
  const auto is_unreceived = [&row](const Sample* place) {
    return label(place, "scope") == row.scope && label(place, "part") == "unreceived";
  };
  return std::ranges::any_of(survey.round().facts->positions,
                             [&row](const ReplicaPosition& position) {
                               return position.is_paused && position.member == row.member &&
                                      position.scope == row.scope;
                             }) &&
         std::ranges::none_of(survey.select(metric::kReplicationLagLocation, "member", row.member),
                              is_unreceived);
}

void add_lag(Survey& survey, ProblemCode code, const Sample* sample, const ReplicaRow& row) {
  const bool is_down = !survey.select(metric::kMemberUp, "member", row.member, is_zero).empty();
  const bool is_paused =
      !survey.select(metric::kPostgresReplayPaused, "member", row.member, is_positive).empty();
  auto place = locate_lag(survey, row, is_down);
  if (is_paused || is_only_paused(survey, row))
    place.first_step = "Find out why the replay was paused before you resume it.";
  const std::string precision = row.lower_bound == 1.0 ? "at least" : "about";
  const auto lag = fmt::format("{} {}", precision, words::duration(sample->value));
  auto& problem =
      survey.add(code, sample,
                 fmt::format("{} is {}{} behind its {}{}.{}", survey.with_host(row.member),
                             is_down ? "unreachable, and is " : "", lag, survey.profile().roles.leader,
                             is_paused ? ", and its WAL replay is paused" : "", place.sentence));
  problem.figures = {lag};
  problem.value = sample->value;
  problem.precision = precision;
  problem.symptom = name(causes::Symptom::redundancy);
  problem.entry = {.kind = journal::Kind::replication,
                   .statement = describe(row),
                   .evidence = journal::evidence_of_replica(row),
                   .size = sample->value};
  advise(problem, fmt::format("{} Make sure that the {} keeps the log that the replica needs, and do not "
                              "fail over to the replica.",
                              place.first_step, survey.profile().roles.leader));
}

double threshold_of_replica(const Survey& survey, ProblemCode code) {
  return threshold_of(survey.round().tuning.get(), code == ProblemCode::replication_lag
                                                       ? Threshold::replication_lag
                                                       : Threshold::replication_lag_critical);
}

void find_lagging_replicas(Survey& survey) {
  const double warning = threshold_of_replica(survey, ProblemCode::replication_lag);
  const double critical = threshold_of_replica(survey, ProblemCode::replication_lag_long);
  const auto& tuning = survey.round().tuning;
  const bool is_configured = tuning && tuning->thresholds[Threshold::replication_lag_critical];
  std::map<std::string, ReplicaRow> rows;
  for (const auto* sample : survey.select(metric::kReplicationLagSeconds)) {
    if (sample->value <= std::min(warning, critical)) continue;
    if (rows.empty()) {
      for (const auto& row : replicas_of(survey.round().samples))
        rows[name_in_scope(row.member, row.scope)] = row;
    }
    const auto& row = rows[name_in_scope(label(sample, "member"), label(sample, "scope"))];
    if (sample->value > critical && (is_configured || !is_only_paused(survey, row)))
      add_lag(survey, ProblemCode::replication_lag_long, sample, row);
    if (sample->value > warning) add_lag(survey, ProblemCode::replication_lag, sample, row);
  }
}

void find_under_replicated_partitions(Survey& survey) {
  for (const auto* sample : survey.select(metric::kKafkaPartitionsUnderReplicated, is_positive)) {
    const auto down = survey.select(metric::kKafkaBrokerUp, is_zero);
    const auto count = words::count(sample->value, "partition is", "partitions are");
    auto& problem = survey.add(ProblemCode::under_replicated, sample,
                               count + " under-replicated." +
                                   survey.reason("This affects", metric::kKafkaPartitionsUnderReplicated) +
                                   describe_down_members(survey) + describe_unavailable_brokers(survey));
    problem.figures = {count};
    problem.entry.statement = "partitions are under-replicated" + survey.detail(*sample);
    problem.value = sample->value;
    problem.symptom = name(causes::Symptom::redundancy);
    problem.first_step = fmt::format(
        "{} Do not restart another broker in the meantime.",
        down.empty() ? "Check the disk and the network of the broker that is out of sync."
                     : "Read the logs of the unavailable brokers, and start those that are down.");
  }
}

std::string name_slot(const Survey& survey, const Sample* sample) {
  return fmt::format("the replication slot {} on {}", words::quoted(label(sample, "slot")),
                     survey.with_host(label(sample, "member")));
}

/// Like Survey::detail(), which cannot distinguish the slots of a metric that declares no fault.
std::string slot_detail(const Survey& survey, const Sample* sample) {
  const auto subject = fmt::format("{} {}", label(sample, "member"), label(sample, "slot"));
  for (const auto& reading : survey.round().facts->readings) {
    if (reading.family == sample->series->family && !reading.detail.empty() &&
        journal_subject(reading) == subject)
      return ": " + reading.detail;
  }
  return "";
}

void find_lost_slots(Survey& survey) {
  for (const auto* sample : survey.select(metric::kPostgresSlotLost, is_positive)) {
    auto& problem = survey.add(
        ProblemCode::slot_lost, sample,
        fmt::format("{} has been invalidated{}. No standby or subscriber can use the slot any more. "
                    "If the slot is left over from a consumer that was removed, drop it.",
                    name_slot(survey, sample), survey.detail(*sample)));
    problem.entry.statement = sample->series->family->fault.text;
    problem.first_step = fmt::format(
        "Find the standby or subscriber that uses the slot {}. A standby can continue with a new slot if the "
        "server or an archive still has the WAL that it needs. Any other consumer must be rebuilt.",
        words::quoted(label(sample, "slot")));
  }
}

std::string_view step_for_slot(bool is_active, bool waits_for_standby) {
  if (waits_for_standby)
    return "Start or repair the standby that the slot waits for. If that standby is gone for good, remove "
           "its "
           "slot from synchronized_standby_slots on the primary. Do not drop the waiting slot.";
  if (is_active)
    return "Check the server's free disk space, and read the log of the slot's consumer. A consumer whose "
           "slot "
           "is dropped must be rebuilt.";
  return "Check the server's free disk space. If the slot's consumer is still needed, start or repair it. If "
         "it "
         "is gone for good, drop the slot. A consumer whose slot is dropped must be rebuilt.";
}

void find_slots_holding_log(Survey& survey, Memory& memory) {
  const auto now = survey.round().finished;
  const auto& tuning = survey.round().tuning;
  const bool is_configured = tuning && tuning->thresholds[Threshold::slot_retained_bytes];
  std::erase_if(memory.inactive_slots,
                [now](const auto& slot) { return now - slot.second > kRecentlyInactive; });
  for (const auto* sample : survey.select(metric::kPostgresSlotRetainedBytes)) {
    const Labels slot{{"member", std::string(label(sample, "member"))},
                      {"slot", std::string(label(sample, "slot"))}};
    const auto* const active = survey.find(metric::kPostgresSlotActive, slot);
    // The probe describes a slot only if it is a standby's copy. The original on the primary is judged.
    if (active == nullptr || !slot_detail(survey, active).empty()) continue;
    if (active->value == 0) memory.inactive_slots[journal_subject(slot)] = now;

    const bool is_large = (is_configured || active->value == 0) &&
                          sample->value > threshold_of(tuning.get(), Threshold::slot_retained_bytes);
    const auto* const stalled = survey.find(metric::kPostgresSlotStalledSeconds, slot);
    const bool stands_still = stalled != nullptr && stalled->value > kStalledSlot;
    // The probe gives a reason only if the server itself withholds the changes, which matters at any size.
    const auto withheld = stands_still ? slot_detail(survey, stalled) : "";
    const bool is_stalled =
        !is_configured && stands_still &&
        (sample->value >= kRetainedWhileActive || memory.inactive_slots.contains(journal_subject(slot)));
    if (!is_large && !is_stalled && withheld.empty()) continue;

    std::string_view state = stands_still ? "is not advancing" : "is in use, but exceeds slot_retained_bytes";
    if (active->value == 0) state = "is inactive";
    const auto retained = words::bytes(sample->value);
    auto& problem = survey.add(ProblemCode::slot_holds_log, sample,
                               fmt::format("{} {}{}. It retains {} of WAL, which can fill the disk.",
                                           name_slot(survey, sample), state, withheld, retained));
    problem.figures = {retained};
    problem.value = problem.entry.size = sample->value;
    problem.entry.kind = journal::Kind::replication;
    problem.entry.statement = fmt::format("the slot {}, and retains {}", state, retained);
    // A slot retains WAL until the disk is full, so no cause excuses its size. The alert about a lost standby
    // does not imply that logical replication has stopped.
    if (!is_large && withheld.empty()) problem.symptom = name(causes::Symptom::redundancy);
    problem.first_step = step_for_slot(active->value > 0, !withheld.empty());
  }
}

/// A service that has no leaders does not miss one.
bool is_leader_missing(Survey& survey, std::string_view scope) {
  if (!survey.select(metric::kLeaderClaim, "scope", scope, is_positive).empty()) return false;
  return !survey.select(metric::kLeaderClaim, "scope", scope).empty() ||
         !survey.select(metric::kLeaderAbsentSeconds, "scope", scope).empty();
}

}  // namespace

void find_replication_problems(Survey& survey, Memory& memory) {
  find_lagging_replicas(survey);
  find_under_replicated_partitions(survey);
  find_lost_slots(survey);
  find_slots_holding_log(survey, memory);
}

Judgement judge_replica_lag(const Problem& open, Survey& survey) {
  const double threshold = threshold_of_replica(survey, open.code->id);
  const auto* const lag = survey.find(metric::kReplicationLagSeconds, open.labels);
  const bool is_measured = lag != nullptr;
  // A pause starts no page, but it is no recovery either.
  if (is_measured && lag->value > threshold)
    return {open.stage == Stage::reported ? State::unknown : State::healthy};
  const auto* const bound = survey.find(metric::kReplicationLagIsLowerBound, open.labels);
  const bool is_lower_bound = bound != nullptr && bound->value > 0 && !std::isinf(threshold);
  // If the leader is missing, the lag is absent or only a lower bound, and depends on the other members.
  auto subject = open.labels;
  const bool lacks_leader = is_leader_missing(survey, subject.get("scope"));
  if (lacks_leader) subject.set("member", "");
  if (survey.is_unknown(subject, is_measured && !(lacks_leader && is_lower_bound)) ||
      (!is_measured && has_lost_permission(open, survey)))
    return {State::unknown};
  // The bound of a new probe starts at 0, so a stuck replica passes the threshold only after that time.
  if (is_lower_bound) return healthy_after_warm_up(open, threshold + kSignalWindow);
  return healthy_after_warm_up(open, is_measured ? 0 : kSignalWindow);
}

}  // namespace qw::health
