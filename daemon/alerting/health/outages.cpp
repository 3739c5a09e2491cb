#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>

#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/failed_requests.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/member_states.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::health {
namespace {

constexpr std::size_t kMaxLeadersKept = 1024;

/// Clients get such an error too. The others concern the daemon's account, settings or host.
bool is_connection_failure(const Unanswered& failure) {
  return failure.error.step() != ErrorStep::resolve &&
         (failure.error.kind() == ErrorKind::refused || is_lost(failure.error));
}

std::string_view explain_failure(ErrorKind kind) {
  if (kind == ErrorKind::protocol)
    return " The responses are not the expected ones. Check the port and the TLS settings.";
  if (kind == ErrorKind::credentials)
    return " quorumwatch cannot obtain an OAuth token or AWS credentials, so it has not contacted the "
           "members.";
  return kind == ErrorKind::rejected
             ? " The login or a certificate is rejected, or the servers accept no more clients."
             : "";
}

/// A server's own error comes first, because it says more than a timeout. A Cassandra node, for example,
/// rejects logins because the other nodes are down.
std::string quote_errors(Survey& survey) {
  constexpr std::size_t kMaxErrors = 2;
  std::set<std::string_view> responding;
  for (const auto& failure : survey.round().facts->unanswered) {
    if (!is_connection_failure(failure)) responding.insert(failure.member);
  }
  auto infos = survey.select(metric::kFaultInfo, "what", "member_up");
  std::ranges::sort(infos, {}, [&responding](const Sample* info) {
    const auto member = label(info, "member");
    return std::pair(!responding.contains(member), member);
  });

  std::vector<std::string> errors;
  for (const auto* info : infos) {
    auto error = words::quoted(label(info, "reason"));
    if (errors.size() < kMaxErrors && std::ranges::count(errors, error) == 0)
      errors.push_back(std::move(error));
  }
  if (errors.empty()) return "";
  return errors.size() == 1 ? fmt::format(" The error is {}.", errors.front())
                            : fmt::format(" The errors are {} and {}.", errors.front(), errors.back());
}

/// The main clause, which names the members.
std::string describe_failed_probes(const Survey& survey) {
  const auto members = survey.names(survey.select(metric::kMemberUp, is_zero));
  if (members.empty()) return "all probes fail.";
  if (members.size() == 1) return fmt::format("all probes of the only member, {}, fail.", members.front());
  return fmt::format("all probes of {} members fail ({}).",
                     members.size() == 2 ? "both" : fmt::format("the {}", members.size()),
                     words::list(members));
}

/// A daemon that has just started cannot tell a wrong address from an outage that began earlier.
bool has_never_succeeded(const Survey& survey, const Memory& memory) {
  // `failed_rounds` does not count this round yet. A single round, as in `once`, is no history.
  return survey.round().number > 1 && memory.failed_rounds + 1 >= survey.round().number;
}

void find_target_down(Survey& survey, const Memory& memory) {
  const auto rejects_all = [&survey](const Unanswered& failure) {
    return std::ranges::count(survey.profile().not_ready_errors, failure.error.code()) > 0;
  };
  const auto also_hits_clients = [&rejects_all](const Unanswered& failure) {
    return rejects_all(failure) || is_connection_failure(failure);
  };
  for (const auto* sample : survey.select(metric::kProbeSuccess, is_zero)) {
    const auto& failures = survey.round().facts->unanswered;
    const bool is_unreachable = 2 * std::ranges::count_if(failures, also_hits_clients) > std::ssize(failures);
    const bool is_down = is_unreachable && survey.profile().has_clients;
    const bool is_not_ready = std::ranges::any_of(failures, rejects_all);
    const bool may_be_wrong_address = is_unreachable && !is_not_ready && has_never_succeeded(survey, memory);

    auto text = describe_failed_probes(survey) + quote_errors(survey);
    if (!failures.empty() && !is_not_ready && !is_unreachable)
      text += explain_failure(failures.front().error.kind());
    if (failures.empty())
      text +=
          fmt::format(" The reason is {}.", words::quoted(shorten(survey.round().reason, journal::kMaxText)));
    if (may_be_wrong_address) {
      text +=
          " No probe has succeeded since the daemon started or loaded this target, so either the addresses "
          "are wrong or the target was already unreachable.";
    } else {
      text += is_down ? " Clients that use these addresses probably fail too."
                      : " The state of the target is unknown.";
    }

    auto& problem = survey.add(is_down ? ProblemCode::target_down : ProblemCode::target_unobserved, sample,
                               std::move(text));
    problem.entry.statement = "all probes failed: " + shorten(survey.round().reason, journal::kMaxText);
    if (failures.empty()) {
      problem.first_step = fmt::format(
          "Read the log of quorumwatch, and check the memory and the load of {}.", survey.own_host());
    } else if (!is_unreachable) {
      problem.first_step = fmt::format(
          "Connect with the system's own client from {}. If that works, compare its address, credentials and "
          "TLS settings with those of quorumwatch.",
          survey.own_host());
    } else if (is_not_ready) {
      problem.first_step =
          "Read the server's log for the progress of its start, recovery or shutdown. Do not restart a "
          "server that is recovering.";
    } else if (survey.is_refused()) {
      problem.first_step = fmt::format(
          "Check whether the servers are running. If they are not, read their logs and start them with their "
          "existing data. Do not start a {} that was replaced or has lost its data.",
          survey.profile().roles.leader == "primary" ? "primary" : "server");
    } else {
      problem.first_step = fmt::format(
          "Connect with the system's own client from another host. If that works, check the network of {}. "
          "Otherwise, check the servers and their hosts.",
          survey.own_host());
    }
    if (may_be_wrong_address)
      advise_first(problem,
                   "Check the target's addresses and ports, and whether its servers listen on them.");
  }
}

void find_lost_quorum(Survey& survey) {
  for (const auto* sample :
       survey.select(metric::kQuorumFailuresTolerated, [](double spare) { return spare < 0; })) {
    const bool still_serves = survey.profile().serves_without_quorum;
    const auto* const work = survey.profile().has_clients ? "commit writes" : "start resources";
    const auto harm = survey.leadership(label(sample, "scope")).voters
                          ? fmt::format("the cluster cannot {}", still_serves ? "fail over" : work)
                          : "requests that need that quorum fail";
    const auto text = survey.round().facts->unanswered.empty()
                          ? fmt::format(", so {}.", harm)
                          : fmt::format(". Unless the others are running and have a majority, {}.{}", harm,
                                        describe_down_members(survey));
    const auto step = step_to_restore_quorum(survey, label(sample, "scope"));
    auto& problem = add_quorum_problem(
        survey, still_serves ? ProblemCode::failover_quorum_lost : ProblemCode::quorum_lost, sample, text);
    advise(problem, "Do not force a recovery unless a majority is permanently gone.");
    advise_first(problem, step);
  }
}

std::string step_without_leader(Survey& survey, std::string_view scope) {
  // The candidates for a lock, or for a proxy's backend, are not members of the target.
  if (!scope.empty() && !survey.leadership(scope).voters)
    return fmt::format("Check whether the processes that can lead {} are running, and read their logs.",
                       words::quoted(scope));
  return step_to_restore_quorum(survey, scope);
}

struct FormerLeader {
  std::string state;       ///< a predicate; empty if unknown
  std::string first_step;  ///< empty if the general step fits
};

FormerLeader describe_former_leader(Survey& survey, const std::string& member, const LeadershipRow& row) {
  if (row.held) return {};
  const bool responds = !survey.select(metric::kMemberUp, "member", member, is_positive).empty();
  const auto own = std::ranges::find(row.claims, member, &LeadershipRow::Claim::member);
  if (own == row.claims.end()) {
    if (!survey.select(metric::kLeaderLockHolder, "holder", member).empty())
      return {.state = "is still the holder of the leader lock",
              .first_step =
                  fmt::format("Check whether {} is still doing the leader's work before you restart it.",
                              survey.with_host(member))};
    return {.state = responds ? "responds but reports no role" : "", .first_step = {}};
  }
  // A proxy or a peer also reports the role of a server that is down.
  if (own->leads || !responds) return {};

  const auto& roles = survey.profile().roles;
  FormerLeader out{.state = fmt::format("is running but no longer acts as the {}", roles.leader),
                   .first_step = {}};
  // Thousands of scopes can lack a leader, so only the cluster itself searches the facts.
  if (!row.scope.empty()) return out;
  const auto& claims = survey.round().facts->claims;
  const auto claim = std::ranges::find_if(
      claims, [&member](const LeadershipClaim& any) { return any.member == member && any.scope.empty(); });
  if (claim == claims.end() || claim->votes) return out;

  if (const auto& source = claim->follows) {
    out.state = fmt::format("is running and is now a {} of {}{}", roles.follower, survey.with_host(*source),
                            survey.is_member(*source) ? "" : " (not a member of this target)");
  }
  out.first_step = fmt::format(
      "Read the log of {} to find out who or what changed its role. Before you restore that role, make sure "
      "that no other server has taken it over.",
      survey.with_host(member));
  return out;
}

/// The hints about members, which may explain why none of them takes over.
std::string describe_candidates(const Survey& survey) {
  constexpr std::size_t kMaxHints = 2;
  std::map<std::string_view, std::vector<std::string>> members_by_hint;
  for (const auto& warning : survey.round().facts->warnings) {
    if (warning.reason == GapReason::none && warning.part.empty() && !warning.member.empty())
      members_by_hint[warning.text].push_back(survey.with_host(warning.member));
  }
  std::string out;
  for (const auto& [text, members] : members_by_hint | std::views::take(kMaxHints))
    out += fmt::format(" Note on {}: {}.", words::list(members), text);
  return out;
}

constexpr std::string_view kMayStillRun = "is unreachable, but may still be running";

/// How the probe of a member has failed, as a predicate. Empty if it has not.
std::string_view describe_silence(const Survey& survey, std::string_view member) {
  const auto& failures = survey.round().facts->unanswered;
  const auto failure = std::ranges::find(failures, member, &Unanswered::member);
  if (failure == failures.end()) return "";
  if (failure->error.kind() == ErrorKind::refused) return "refuses connections";
  return is_lost(failure->error) ? kMayStillRun : "cannot be probed";
}

std::string describe_absence(Survey& survey, const LeadershipRow& row, std::string_view duration) {
  if (row.held) return fmt::format("the lock has had no live holder for {}.", duration);
  const auto leader = survey.profile().roles.leader;
  const bool stops_writes = row.scope.empty() && survey.profile().has_clients &&
                            (leader == "primary" || row.voters) && !survey.has_completed("write");
  const auto* const harm = stops_writes ? ", so writes probably fail" : "";
  return survey.round().facts->unanswered.empty()
             ? fmt::format("there has been no {} for {}{}.", leader, duration, harm)
             : fmt::format("no {} has responded for {}{}.", leader, duration, harm);
}

void find_missing_leaders(Survey& survey, Memory& memory) {
  if (memory.last_leaders.size() > kMaxLeadersKept) memory.last_leaders.clear();
  for (const auto* claim : survey.select(metric::kLeaderClaim, is_positive))
    memory.last_leaders[std::string(label(claim, "scope"))] = label(claim, "member");

  for (const auto* sample : survey.select(metric::kLeaderAbsentSeconds, is_positive)) {
    const auto scope = label(sample, "scope");
    const auto& row = survey.leadership(scope);
    const auto duration = words::duration(sample->value < 1 ? sample->value : std::floor(sample->value));
    auto text = describe_absence(survey, row, duration);
    auto statement = "no known leader" + (sample->value < 1 ? "" : " for " + spoken_duration(sample->value));
    FormerLeader former;
    if (const auto last = memory.last_leaders.find(scope); last != memory.last_leaders.end()) {
      former = describe_former_leader(survey, last->second, row);
      const auto member = survey.with_host(last->second);
      const auto state =
          former.state.empty() ? describe_silence(survey, last->second) : std::string_view(former.state);
      text += state.empty() ? fmt::format(" The last one was {}.", member)
                            : fmt::format(" The last one, {}, {}.", member, state);
      text += survey.reason("It is not serving clients:", metric::kMemberServing, last->second);
      statement +=
          fmt::format("; last leader: {}{}{}", member, former.state.empty() ? "" : ", which ", former.state);
    } else if (scope.empty()) {
      text += describe_down_members(survey);
    }
    if (!row.unchecked.empty() && row.leaders != 0.0) {
      if (!text.contains(kMayStillRun))
        text += fmt::format(" A member that does not respond may still be the {}.",
                            survey.profile().roles.leader);
      statement += "; a member that does not respond may still be the leader";
    }
    if (scope.empty()) text += describe_candidates(survey);
    if (row.held == 0.0)
      text += " If the lock is free on purpose, as between the runs of a job, remove it from the target.";
    auto& problem =
        survey.add(row.held ? ProblemCode::lock_not_held : ProblemCode::no_leader, sample, std::move(text));
    problem.figures = {duration};
    problem.entry = {.kind = journal::Kind::election,
                     .statement = std::move(statement),
                     .evidence = journal::evidence_of_leaders(row),
                     .size = sample->value,
                     .may_be_routine = true};
    journal::add_evidence(problem.entry.evidence, problem.metric, sample->value);
    if (!former.first_step.empty()) problem.first_step = std::move(former.first_step);
    advise(problem, step_without_leader(survey, scope));
    problem.lasted = sample->value;
  }
}

void find_hanging_commits(Survey& survey) {
  for (const auto name : {survey.metric_of(ProblemCode::commits_hang), metric::kCommitsHanging}) {
    for (const auto* sample : survey.select(name, is_positive)) {
      const auto member = label(sample, "member");
      const auto unlinked =
          survey.select(metric::kReplicationLinkUp, "scope", label(sample, "scope"), is_zero);
      const auto text =
          fmt::format("on {}, {}.{}{}", survey.with_host(member), sample->series->family->fault.text,
                      survey.reason("Reason:", name, member),
                      sentence(survey.names(unlinked), "is not replicating", "are not replicating"));
      auto& problem = survey.add(ProblemCode::commits_hang, sample, text);
      note_hanging_commits(problem, survey);
      advise(problem,
             unlinked.empty() && survey.down().names.empty()
                 ? "Check the disks of the primary and the other members, and whether a backup locks them."
                 : "Bring back the members that are not replicating, or end a backup that locks them.");
    }
  }
}

AlarmProfile describe_alarm(const SystemProfile& profile, std::string_view alarm) {
  const auto known = std::ranges::find(profile.alarms, alarm, &AlarmProfile::name);
  if (known != profile.alarms.end()) return *known;
  return {.name = alarm,
          .effect = "Writes may fail.",
          .first_step = "Read the log of the member that raised the alarm."};
}

void find_alarms(Survey& survey) {
  for (const auto* sample : survey.select(metric::kAlarmActive, is_positive)) {
    const auto alarm = label(sample, "alarm");
    const auto members = survey.names(survey.select(metric::kAlarmActive, "alarm", alarm, is_positive));
    const auto known = describe_alarm(survey.profile(), alarm);
    auto& problem =
        survey.add(known.is_partial ? ProblemCode::shard_alarm_active : ProblemCode::alarm_active, sample,
                   fmt::format("the {} alarm is active{}{}.", alarm, members.empty() ? "" : " on ",
                               words::list(members)),
                   {"member"});
    problem.text += fmt::format(" {}", known.effect);
    problem.first_step = known.first_step;
  }
}

/// The main clause. `number` is `count` in digits.
std::string describe_lost_shards(ProblemCode code, double count, std::string_view number) {
  const auto form = [count](std::string_view one, std::string_view several) {
    return words::agree(count, one, several);
  };
  switch (code) {
    case ProblemCode::slots_unserved:
      return fmt::format("{} of the 16,384 hash slots {} unavailable because no live master serves {}.",
                         number, form("is", "are"), form("it", "them"));
    case ProblemCode::partitions_leaderless:
      return fmt::format(
          "{} {} no live leader.", number,
          form("partition is offline because it has", "partitions are offline because they have"));
    case ProblemCode::under_min_isr:
      return fmt::format("{} {} acks=all writes because the ISR is below min.insync.replicas.", number,
                         form("partition rejects", "partitions reject"));
    case ProblemCode::ranges_unavailable:
      return fmt::format(
          "at least {} {} no quorum or no leaseholder.", number,
          form("range is unavailable because it has", "ranges are unavailable because they have"));
    default:
      return fmt::format("{} {} no active primary.", number,
                         form("shard is offline because it has", "shards are offline because they have"));
  }
}

/// The profile's first step says only what to avoid.
void find_unavailable_shards(Survey& survey) {
  for (const auto& shards : survey.profile().problems) {
    if (code_of(shards.code).group != Group::shards) continue;
    const auto samples = survey.select(shards.metric, is_positive);
    if (samples.empty()) continue;
    std::vector<std::string> scopes;
    for (const auto* absent : survey.select(metric::kLeaderAbsentSeconds, is_positive)) {
      const auto scope = label(absent, "scope");
      if (!scope.empty() && !survey.leadership(scope).held) scopes.push_back(words::quoted(scope));
    }
    const double count = std::ranges::max(samples, {}, &Sample::value)->value;
    const auto number = words::exact(count);
    auto text = describe_lost_shards(shards.code, count, number) +
                sentence("There is no leader for", "There is no leader for", std::move(scopes)) +
                sentence(survey.names(samples), "reports this", "report this") +
                survey.reason("This affects", shards.metric) + describe_down_members(survey) +
                describe_unavailable_brokers(survey);
    if (shards.code == ProblemCode::partitions_leaderless || shards.code == ProblemCode::shards_leaderless)
      text += " A planned restart also causes this if the data has only one copy.";
    auto& problem = survey.add(shards.code, samples.front(), text, {"member"});
    problem.value = count;
    problem.figures = {number};
    problem.entry.statement =
        std::string(samples.front()->series->family->fault.text) + survey.detail(*samples.front());
    advise_first(problem, step_to_restore_data(survey));
  }
}

/// One sentence for each different error.
std::string quote_request_errors(Survey& survey, std::string_view operation) {
  constexpr std::size_t kMaxErrors = 3;
  std::map<std::string_view, Survey::Selection> by_error;
  for (const auto* failure : survey.select(metric::kServiceFailureInfo, "operation", operation))
    by_error[label(failure, "reason")].push_back(failure);
  std::string out;
  for (const auto& [error, failures] : by_error | std::views::take(kMaxErrors)) {
    const auto members = words::list(survey.names(failures));
    out += fmt::format(" The error{}{} is: {}.", members.empty() ? "" : " on ", members, error);
  }
  return out;
}

void find_failing_requests(Survey& survey, std::string_view operation) {
  const bool is_write = operation == "write";
  for (const auto* sample : survey.select(metric::kServiceOutageSeconds, "operation", operation)) {
    const auto duration = words::duration(std::max(1.0, std::floor(sample->value)));
    auto text = fmt::format("{}s have been failing for {}.{}", operation, duration,
                            quote_request_errors(survey, operation));
    auto& problem = survey.add(is_write ? ProblemCode::writes_failing : ProblemCode::reads_failing, sample,
                               std::move(text));
    problem.first_step = step_for_failing_requests(survey, is_write ? Operation::write : Operation::read);
    problem.figures = {duration};
    problem.entry.statement = fmt::format("{}s fail{}", operation, survey.detail(*sample));
    problem.lasted = sample->value;
    note_failed_requests(problem, survey);
  }
}

void find_unavailable_locks(Survey& survey) {
  for (const auto* sample : survey.select(metric::kLockUnreadable)) {
    if (label(sample, "reason") != "timeout" && label(sample, "reason") != "unavailable") continue;
    if (!survey.select(metric::kLockInUse).empty() ||
        !survey.select(survey.metric_of(ProblemCode::slots_unserved), is_positive).empty())
      return;
    auto& problem =
        survey.add(ProblemCode::locks_unavailable, sample,
                   "no lock is readable, because of timeouts or server errors.", {"scope", "reason"});
    problem.text += " Holders that use the same server as the daemon probably cannot renew their locks.";
    if (const auto details = survey.select(metric::kFaultInfo, "part", "locks"); !details.empty())
      problem.text += fmt::format(" Details: {}.", label(details.front(), "reason"));
    problem.subject.clear();
    problem.entry.may_be_routine = true;
    advise(problem, "Read a lock with the system's own client, and check the load on the servers.");
    return;
  }
}

/// Only if all failover managers have the problem.
void find_idle_managers(Survey& survey, ProblemCode code, Survey::Test is_idle, std::string_view one,
                        std::string_view several) {
  const auto shown = survey.profile().problem(code);
  const auto idle = survey.select(shown.metric, is_idle);
  if (idle.empty() || idle.size() < survey.select(shown.metric).size()) return;
  survey.add(code, idle.front(), "no Sentinel would replace a failed primary.", {"member"}).text +=
      sentence(survey.names(idle), one, several);
}

}  // namespace

std::string step_for_failing_requests(Survey& survey, Operation operation, std::string_view member) {
  const auto disks = member.empty() ? survey.select(metric::kMemberDiskFault)
                                    : survey.select(metric::kMemberDiskFault, "member", member);
  if (!disks.empty()) {
    const auto where = survey.with_host(label(disks.front(), "member"));
    return label(disks.front(), "kind") == "full"
               ? fmt::format("Free or add disk space for {}. Never delete a WAL or transaction log manually.",
                             where)
               : fmt::format(
                     "Check the disk and the kernel log of {}. Do not restart the server on a faulty disk.",
                     where);
  }
  if (operation == Operation::read)
    return "Check the failing member's log and connection limit, then its disk and its firewall. "
           "Do not restart a server that is loading its data.";
  const auto own = survey.profile().problem(ProblemCode::writes_failing).first_step;
  if (!own.empty()) return std::string(own);
  return "Read the log of the failing member, and check its disk and its connections to the other members. "
         "Never delete a WAL or transaction log manually.";
}

Problem& add_quorum_problem(Survey& survey, ProblemCode code, const Sample* sample, std::string_view rest) {
  const auto& row = survey.leadership(label(sample, "scope"));
  const double voters = row.voters.value_or(0);
  const double spare = sample->value;
  const auto* const shortfall = row.needed ? ", fewer than the quorum" : ", fewer than a majority";
  const double available = row.needed.value_or(std::floor(voters / 2) + 1) + spare;
  const auto clause = row.voters
                          ? fmt::format("{:.0f} of {:.0f} voters {} available{}", available, voters,
                                        words::agree(available, "is", "are"), spare < 0 ? shortfall : "")
                          : "some data has fewer available replicas than its quorum";
  auto& problem = survey.add(code, sample, fmt::format("{}{}", clause, rest));
  problem.entry.statement = spare < 0 ? clause : clause + "; one more failure loses quorum";
  problem.entry.kind = journal::Kind::quorum;
  problem.entry.size = -spare;
  journal::add_evidence(problem.entry.evidence, metric::kQuorumMembers, row.voters);
  return problem;
}

void find_outages(Survey& survey, Memory& memory) {
  find_lost_quorum(survey);
  find_missing_leaders(survey, memory);
  find_target_down(survey, memory);
  find_alarms(survey);
  find_hanging_commits(survey);
  find_unavailable_shards(survey);
  if (!survey.select(metric::kServiceOutageSeconds).empty()) {
    for (const auto* operation : {"write", "read"}) find_failing_requests(survey, operation);
  }
  find_unavailable_locks(survey);
  find_idle_managers(survey, ProblemCode::sentinels_unreachable, is_zero, "cannot reach a quorum",
                     "cannot reach a quorum");
  find_idle_managers(survey, ProblemCode::sentinels_in_tilt, is_positive, "is in TILT mode",
                     "are in TILT mode");
}

bool has_working_leader(const Problem& problem, Survey& survey) {
  const auto scope = problem.labels.get("scope");
  if (scope.empty() && survey.has_completed("write")) return true;
  if (!survey.select(metric::kLeaderClaim, "scope", scope, is_positive).empty()) return true;
  // In a cluster without leaders, any member that responds can serve the requests.
  return problem.metric == metric::kServiceOutageSeconds && survey.select(metric::kLeaderClaim).empty() &&
         survey.select(metric::kLeaderAbsentSeconds).empty();
}

Judgement judge_outage(const Problem& open, Survey& survey) {
  const bool is_served = survey.has_completed(open.labels.get("operation") == "read" ? "read" : "write");
  if (lacks_history(open, survey) && (open.impact != Impact::outage || !is_served)) return {State::unknown};
  // The write check pauses while there are two leaders.
  if (open.code->id == ProblemCode::writes_failing && !is_served &&
      survey.select(metric::kLeaderClaim, "scope", "", is_positive).size() > 1)
    return {State::unknown};
  if (!is_served && has_lost_permission(open, survey) && survey.select(open.metric).empty())
    return {State::unknown};
  return unless_idle({has_working_leader(open, survey) ? State::healthy : state_of_subject(open, survey)},
                     open, survey);
}

}  // namespace qw::health
