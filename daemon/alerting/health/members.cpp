#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/failed_requests.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/member_states.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::health {
namespace {

/// If all members fail for longer, the problem is the target's.
constexpr std::uint64_t kBriefFailureRounds = 3;
/// A restart or a failover causes a shorter gap in the monitoring.
constexpr double kLastingGap = 60;

bool is_zero_for(Survey& survey, std::string_view name, const Sample* sample) {
  return !survey.select(name, "member", label(sample, "member"), is_zero).empty();
}

std::string step_for_failed_probe(const Survey& survey, const Error* error) {
  if (error != nullptr && error->step() == ErrorStep::resolve)
    return fmt::format("Check that the member's name resolves on {}.", survey.own_host());
  if (error != nullptr && error->kind() != ErrorKind::refused && !is_lost(*error))
    return "Connect to the member with its own client, using the credentials and TLS settings of "
           "quorumwatch, and read its log.";
  if (!survey.profile().is_cluster)
    return "Check whether the member is running and reachable from another host.";
  return "Check whether the member is running and reachable from another host, and read its log. If it was "
         "replaced as the leader or has lost its data, read the runbook before you start it.";
}

void find_unanswered_members(Survey& survey, Memory& memory) {
  memory.failed_rounds = survey.round().success ? 0 : memory.failed_rounds + 1;
  // A target that has failed since the daemon started may have been down for long. Its first round only
  // names the members, for the journal and `once`.
  const bool has_responded = memory.failed_rounds != survey.round().number;
  if (memory.failed_rounds > (has_responded ? kBriefFailureRounds : 1)) return;
  std::map<std::string_view, const Error*> latest;
  for (const auto& failure : survey.round().facts->unanswered)
    latest.try_emplace(failure.member, &failure.error);
  std::optional<std::string> missing_copy;
  for (const auto* sample : survey.select(metric::kMemberUp, is_zero)) {
    const auto member = label(sample, "member");
    auto error = survey.reason("The error is:", metric::kMemberUp, member);
    for (const auto* failures : survey.select(metric::kMemberProbeFailuresTotal, "member", member)) {
      if (error.empty() && label(failures, "reason") == "terminating")
        error = " Its Pod is still terminating.";
    }
    if (error.empty()) error = " The target's status page shows the error.";
    if (!missing_copy) missing_copy = describe_missing_copy(survey);
    auto& problem = survey.add(ProblemCode::member_unanswered, sample,
                               fmt::format("the probes of {} keep failing.{}{}{}", survey.with_host(member),
                                           error, *missing_copy, survey.hints(member)));
    problem.first_step = step_for_failed_probe(survey, latest[member]);
    if (!survey.select(metric::kLeaderLockHolder, "holder", member).empty()) {
      problem.text +=
          " The member still holds the leader lock. A proxy that checks this address may stop sending "
          "clients to the leader.";
      problem.first_step =
          "Check whether clients still reach the leader, and read its log. Restarting this member interrupts "
          "the leader's work.";
    }
    auto& entry = problem.entry;
    entry.statement = "probe failed";
    if (const auto* failure = latest[member]) {
      entry.statement += ": " + shorten(failure->message(), journal::kMaxText);
      entry.evidence = {{"reason", std::string(name(failure->kind()))}};
    }
  }
}

struct GapWords {
  std::string_view reason;
  std::string_view first_step;
};

GapWords describe_gap(std::string_view part, std::string_view reason) {
  if (reason == "permission")
    return {.reason = " The server denies access.",
            .first_step = "Check the credentials and permissions of the monitoring account."};
  if (reason == "timeout")
    return {.reason = " The server does not reply in time.",
            .first_step = "Raise the target's timeout, or reduce the server's load."};
  if (reason == "limit")
    return {.reason = " A size limit was reached.",
            .first_step = "Raise the limit, exclude what you do not need, or split the target."};
  if (reason == "missing" && part == "membership")
    return {.reason = "", .first_step = "Compare the target's members with those of the cluster."};
  if (reason == "missing")
    return {.reason = " Something named in the configuration does not exist.",
            .first_step = "Correct the name in the target's configuration, or remove it."};
  if (reason == "unreadable")
    return {.reason = " The data cannot be read or parsed.",
            .first_step = "Check the server's state, the data's format and the target's configuration."};
  if (reason == "unsupported")
    return {.reason = " The server's settings hide the data.",
            .first_step = "Change the server's setting, or exclude this part from the target."};
  return {.reason = " Requests for it fail.", .first_step = "Check the server's health, and read its log."};
}

void find_monitoring_gaps(Survey& survey) {
  for (const auto* sample : survey.select(metric::kTargetIncomplete, is_positive)) {
    std::string part(label(sample, "part"));
    const auto details = survey.select(metric::kFaultInfo, "part", part);
    std::ranges::replace(part, '_', ' ');
    const auto gap = describe_gap(part, label(sample, "reason"));
    auto& problem =
        survey.add(ProblemCode::monitoring_incomplete, sample,
                   fmt::format("monitoring of {} is incomplete, so related alerts may not fire.", part));
    problem.text +=
        fmt::format("{} {}.", gap.reason,
                    details.empty() ? "The target's status page has the details"
                                    : fmt::format("Details: {}", label(details.front(), "reason")));
    problem.first_step = gap.first_step;
    problem.subject = label(sample, "part");
    problem.entry.delay = kLastingGap;
    if (!details.empty()) problem.entry.statement += fmt::format(": {}", label(details.front(), "reason"));
  }
}

bool has_no_source(const Facts& facts, std::string_view member) {
  const auto claim = std::ranges::find(facts.claims, member, &LeadershipClaim::member);
  if (claim == facts.claims.end() || claim->claim != Claim::not_leader || claim->follows) return false;
  const auto writer = std::ranges::find(facts.writers, member, &WriterState::member);
  if (writer != facts.writers.end()) return writer->channels_known && writer->channels.empty();
  return std::ranges::any_of(facts.positions, [member](const ReplicaPosition& position) {
    return position.member == member && position.role == Role::leader;
  });
}

/// By member, for the replicas of the cluster itself.
std::map<std::string_view, std::string_view> replication_sources(const Facts& facts) {
  std::map<std::string_view, std::string_view> sources;
  for (const auto& position : facts.positions) {
    if (position.scope.empty() && !position.source.empty()) sources[position.member] = position.source;
  }
  return sources;
}

std::string_view step_for_broken_link(Survey& survey, const Sample* link, bool has_leader) {
  if (is_zero_for(survey, metric::kMemberUp, link))
    return "Check whether the replica is running and its host is reachable, and read its log.";
  if (!has_leader)
    return "Check the server that this replica should follow. Do not rebuild the replica, because it may "
           "have the only copy of the data.";
  const auto own = survey.profile().problem(ProblemCode::link_down).first_step;
  return own.empty() ? "Read the replica's log, and check that it can connect to the other members." : own;
}

void find_broken_links(Survey& survey) {
  const auto links = survey.select(metric::kReplicationLinkUp, is_zero);
  if (links.empty()) return;
  std::map<std::string, ReplicaRow> rows;
  for (const auto& row : replicas_of(survey.round().samples))
    rows[name_in_scope(row.member, row.scope)] = row;
  const auto sources = replication_sources(*survey.round().facts);
  const auto missing_copy = describe_missing_copy(survey);
  const auto leader = survey.profile().roles.leader;
  for (const auto* sample : links) {
    const auto member = label(sample, "member");
    const auto scope = label(sample, "scope");
    auto text = fmt::format("the replication link of {} is down, so its data may be stale.",
                            survey.with_host(member));
    const bool is_detached = scope.empty() && has_no_source(*survey.round().facts, member);
    if (is_detached)
      text +=
          " The server has no replication source, and may have writes that the leader lacks. Copy its data "
          "before you make it a replica.";
    text += survey.reason("Reason:", survey.profile().replication_stopped_metric, member);
    text += survey.reason("Its probes fail:", metric::kMemberUp, member);
    if (const auto failures = survey.select(metric::kServiceFailureInfo, "member", member); !failures.empty())
      text += fmt::format(" Its {}s fail: {}.", label(failures.front(), "operation"),
                          label(failures.front(), "reason"));
    if (scope.empty()) text += survey.hints(member);

    const auto leaders = survey.select(metric::kLeaderClaim, "scope", scope, is_positive);
    const auto source = scope.empty() ? sources.find(member) : sources.end();
    if (source != sources.end() &&
        (leaders.size() != 1 || label(leaders.front(), "member") != source->second))
      text += fmt::format(" Its source is {}.", survey.with_host(source->second));
    if (scope.empty() && !missing_copy.empty()) {
      text += missing_copy;
    } else if (leaders.size() == 1 && label(leaders.front(), "member") != member) {
      text +=
          fmt::format(" The current {} is {}.", leader, survey.with_host(label(leaders.front(), "member")));
    }
    if (survey.select(metric::kReplicationFurthestAhead, "scope", scope).size() > 1) {
      const auto ahead = survey.select(metric::kReplicationFurthestAhead, "scope", scope, is_positive);
      text += fmt::format(" No {} is reachable.", leader) + sentence("No replica has applied more than",
                                                                     "No replica has applied more than",
                                                                     survey.names(ahead));
    }
    const auto& row = rows[name_in_scope(member, scope)];
    auto& problem = survey.add(ProblemCode::link_down, sample, std::move(text));
    problem.first_step = is_detached
                             ? "Find out whether a promotion or a repair of this server is unfinished."
                             : step_for_broken_link(survey, sample, !leaders.empty());
    problem.entry = {.kind = journal::Kind::replication,
                     .statement = describe(row),
                     .evidence = journal::evidence_of_replica(row),
                     .size = row.seconds};
  }
}

using NamesByScope = std::map<std::string_view, std::vector<std::string>>;

NamesByScope find_leaderless_voters(const Survey& survey) {
  NamesByScope out;
  for (const auto& claim : survey.round().facts->claims) {
    if (claim.votes && claim.claim == Claim::not_leader && claim.names_leader && !claim.follows &&
        !claim.hears_leader)
      out[claim.scope].push_back(survey.with_host(claim.member));
  }
  return out;
}

void find_quorums_at_risk(Survey& survey) {
  std::optional<NamesByScope> leaderless;
  // One or two voters tolerate no failure by design. Some systems remove a dead voter.
  const auto is_redundant = [](double voters) { return voters > 2; };
  for (const auto* sample : survey.select(metric::kQuorumFailuresTolerated, is_zero)) {
    const auto scope = label(sample, "scope");
    if (survey.select(metric::kQuorumMembers, "scope", scope, is_redundant).empty() &&
        survey.select(metric::kQuorumExpectedMembers, "scope", scope, is_redundant).empty())
      continue;
    const auto unlinked = survey.select(metric::kReplicationLinkUp, "scope", scope, is_zero);
    // A member that is down may not belong to this scope.
    auto missing = scope.empty() ? describe_down_members(survey) : "";
    if (missing.empty() && scope.empty())
      missing = sentence(survey.names(survey.select(metric::kMemberServing, is_zero)),
                         "is not serving clients", "are not serving clients");
    if (missing.empty())
      missing = sentence(survey.names(unlinked), "is not replicating", "are not replicating");
    if (unlinked.empty() && survey.round().facts->unanswered.empty() &&
        survey.select(metric::kMemberServing, is_zero).empty()) {
      if (!leaderless) leaderless = find_leaderless_voters(survey);
      missing = sentence((*leaderless)[scope], "follows no leader", "follow no leader");
      if (missing.empty()) missing = describe_partitions(survey);
    }
    add_quorum_problem(survey, ProblemCode::quorum_at_risk, sample,
                       ", so one more failure would lose the quorum." + missing)
        .first_step =
        "Check why the missing voter is down or disconnected. Do not restart or upgrade another voter until "
        "it is back.";
  }
}

void find_members_out_of_service(Survey& survey) {
  for (const auto* sample : survey.select(metric::kMemberServing, is_zero)) {
    if (!survey.profile().serves_without_leader && is_zero_for(survey, metric::kReplicationLinkUp, sample))
      continue;
    const auto member = label(sample, "member");
    auto& problem =
        survey.add(ProblemCode::member_not_serving, sample,
                   fmt::format("{} responds but is not serving clients.{}", survey.with_host(member),
                               survey.reason("Reason:", metric::kMemberServing, member)));
    problem.entry.statement = std::string(sample->series->family->fault.text) + survey.detail(*sample);
    problem.first_step =
        "Read the member's log, and check its connections to the other members. Do not restart a member that "
        "is loading or synchronizing its data.";
  }
  for (const auto* sample : survey.select(survey.metric_of(ProblemCode::member_without_quorum), is_zero)) {
    auto& problem =
        survey.add(ProblemCode::member_without_quorum, sample,
                   fmt::format("{} is in a partition without quorum and will not start resources.",
                               survey.with_host(label(sample, "member"))));
    problem.entry.statement = std::string(sample->series->family->fault.text) + survey.detail(*sample);
    problem.first_step =
        "Run `corosync-quorumtool` on the node, and check its network links to the other nodes. Do not force "
        "a quorum while the other nodes may be running.";
  }
}

/// Only while other members serve the clients, and no other problem of the member explains the failure.
void find_failing_member_requests(Survey& survey) {
  const auto is_outage = [](const Problem& problem) {
    return problem.impact == Impact::outage && problem.labels.get("scope").empty();
  };
  if (std::ranges::any_of(survey.found(), is_outage)) return;
  for (const auto* sample : survey.select(metric::kServiceUp, is_zero)) {
    const auto member = label(sample, "member");
    const auto operation = label(sample, "operation");
    const bool both_fail = survey.select(metric::kServiceUp, "member", member, is_zero).size() > 1;
    if (is_zero_for(survey, metric::kMemberServing, sample)) continue;
    if (operation == "read" && (both_fail || is_zero_for(survey, metric::kReplicationLinkUp, sample)))
      continue;

    auto text = fmt::format("{}s through {} keep failing", operation, survey.with_host(member));
    const auto failures = survey.select(metric::kServiceFailureInfo, "member", member);
    for (const auto* failure : failures) {
      if (label(failure, "operation") == operation) text += fmt::format(": {}", label(failure, "reason"));
    }
    for (const auto* failure : failures) {
      if (both_fail && !text.contains(label(failure, "reason")))
        text += fmt::format("; also, {}", label(failure, "reason"));
    }
    auto& problem = survey.add(
        operation == "read" ? ProblemCode::member_reads_failing : ProblemCode::member_writes_failing, sample,
        text + ".");
    problem.entry.statement = text;
    note_failed_requests(problem, survey);
    problem.first_step =
        step_for_failing_requests(survey, operation == "read" ? Operation::read : Operation::write, member);
  }
}

}  // namespace

void find_member_problems(Survey& survey, Memory& memory) {
  find_failing_member_requests(survey);
  find_unanswered_members(survey, memory);
  find_monitoring_gaps(survey);
  find_broken_links(survey);
  find_quorums_at_risk(survey);
  find_members_out_of_service(survey);
}

Judgement judge_member_requests(const Problem& open, Survey& survey) {
  return unless_idle(judge_by_sample(open, survey), open, survey);
}

}  // namespace qw::health
