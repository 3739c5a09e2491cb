#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/split_advice.hpp"
#include "daemon/core/model/unlisted_voters.hpp"

namespace qw::health {
namespace {

/// The sides of a split brain, as quorumwatch_split_brain_side_info describes them.
Survey::Selection sides_in(Survey& survey, std::string_view scope,
                           std::initializer_list<std::string_view> states) {
  auto sides = survey.select(metric::kSplitBrainSideInfo, "scope", scope);
  std::erase_if(
      sides, [states](const Sample* side) { return std::ranges::count(states, label(side, "state")) == 0; });
  return sides;
}

/// The network may be healthy, so only the alert's cause mentions it.
std::string step_for_split(Survey& survey, std::string_view scope) {
  const auto keep = sides_in(survey, scope, {"keep"});
  const auto other = sides_in(survey, scope, {"stop", "save"});
  if (other.size() == 1) {
    const auto member = survey.with_host(label(other[0], "member"));
    if (keep.size() != 1)
      return fmt::format(
          "Copy the data of {} before it becomes a replica. It is no longer a leader, but may have "
          "writes that the other side lacks.",
          member);
    if (label(other[0], "state") == "save")
      return fmt::format("Keep {}. Copy the data of {} before it becomes a replica.",
                         survey.with_host(label(keep[0], "member")), member);
    return fmt::format(
        "Keep {0}, which has all the data of {1}. Block the writes on {1} as the runbook describes, and copy "
        "its data before it becomes a replica.",
        survey.with_host(label(keep[0], "member")), member);
  }
  if (const auto unreachable = sides_in(survey, scope, {"unreachable"}); !unreachable.empty())
    return fmt::format(
        "Find out whether {} is running and serving clients. Leave the other side in service, and copy the "
        "data before you reconnect the two.",
        survey.with_host(label(unreachable[0], "member")));
  return "The evidence does not show which side to keep, so you must choose. Until then, block the writes on "
         "one side as the runbook describes, and compare the sides. Do not stop or reconnect any server yet.";
}

/// Empty unless the order of both leaders is known.
std::string describe_order(const Survey& survey, Survey::Selection order) {
  if (order.size() != 2) return "";
  std::ranges::sort(order, {}, &Sample::value);
  return fmt::format(" The old leader is {}. The new leader is {}.",
                     survey.with_host(label(order[0], "member")),
                     survey.with_host(label(order[1], "member")));
}

/// A side that is held for the repair refuses writes.
bool accept_writes(Survey& survey, const std::vector<std::string>& leaders) {
  return std::ranges::none_of(leaders, [&survey](const std::string& leader) {
    return std::ranges::any_of(survey.select(metric::kServiceUp, "member", leader, is_zero),
                               [](const Sample* up) { return label(up, "operation") == "write"; });
  });
}

/// `former` has both sides of the overlap, of which fewer than two may be among the current `leaders`.
std::string describe_split(const LeadershipRow& row, const std::vector<std::string>& leaders,
                           const std::vector<std::string>& former, bool are_writable) {
  if (leaders.size() > 1)
    return fmt::format("split brain: {} are leaders at the same time{}", words::list(leaders, 4),
                       are_writable ? " and accept writes" : ", but not all of them accept writes");
  if (!row.overlap_lower_seconds)
    return "split brain: the cluster is partitioned, and each partition can accept writes";
  return fmt::format("split brain: {} were leaders at the same time",
                     former.size() > 1 ? words::list(former) : "two members");
}

/// An equal state decides nothing, except that it may show whether data is at stake.
bool helps_to_choose(const SideComparison::Row& row) {
  if (row.states.front() != row.states.back()) return true;
  return (row.aspect == "writes" || row.aspect == "unshared data") && row.states.front() != "unknown" &&
         !row.states.front().starts_with("may ");
}

/// One line for each side. Empty if nothing distinguishes them.
std::string describe_comparison(const Survey& survey, const SideComparison& sides) {
  if (std::ranges::none_of(sides.rows, helps_to_choose)) return "";
  std::string out;
  for (std::size_t side = 0; side < sides.members.size(); ++side) {
    std::string_view role;
    std::vector<std::string> facts;
    for (const auto& row : sides.rows | std::views::filter(helps_to_choose)) {
      const auto state = row.states.at(side);
      if (row.aspect == "promoted") {
        role = side == 0 ? ", the old leader" : ", the new leader";
      } else if (row.aspect == "followers" && state != "unknown") {
        facts.push_back(fmt::format("{} {}", state, state == "1" ? "follower" : "followers"));
      } else {
        facts.push_back(row.aspect == "writes" ? std::string(state)
                                               : fmt::format("{}: {}", row.aspect, state));
      }
    }
    out += fmt::format("{}{}{}{}{}.", side == 0 ? "" : "\n", survey.with_host(sides.members.at(side)), role,
                       facts.empty() ? "" : ": ", fmt::join(facts, "; "));
  }
  return out;
}

/// The warning that the comparison omits, because it applies to both sides.
std::string_view describe_shared_risk(const SideComparison& sides) {
  const auto manager = std::ranges::find(sides.rows, "failover manager", &SideComparison::Row::aspect);
  return manager != sides.rows.end() && !helps_to_choose(*manager) &&
                 manager->states.front().contains("demote")
             ? " A failover manager may demote either side, which can discard its writes."
             : "";
}

/// For sides that cannot be compared, because there are more than two or one is no longer a leader.
std::string describe_each_side(Survey& survey, std::string_view scope) {
  std::string out;
  for (const auto* side : sides_in(survey, scope, {"undecided", "unreachable", "keep", "stop", "save"})) {
    const auto member = survey.with_host(label(side, "member"));
    const bool refuses =
        label(side, "state") == "unreachable" && std::ranges::count(survey.down().refusing, member) > 0;
    out +=
        fmt::format(" {} {}.", member,
                    refuses ? "now refuses connections, so it is probably stopped" : label(side, "reason"));
  }
  return out;
}

/// Thousands of scopes can be split, so this uses the survey's indexes.
std::optional<SideComparison> comparison_in(Survey& survey, std::string_view scope) {
  std::vector<Sample> samples;
  for (const auto name : {metric::kSplitBrainComparisonInfo, metric::kSplitBrainLeaderOrder}) {
    for (const auto* sample : survey.select(name, "scope", scope)) samples.push_back(*sample);
  }
  return compare_sides(samples, scope);
}

/// After a manual failover, Sentinel demotes the old primary only about 10 seconds later.
std::string_view mention_manual_failover(Survey& survey) {
  const bool is_possible = !survey.select(metric::kSentinelQuorumReachable).empty() &&
                           survey.select(metric::kSentinelQuorumReachable, is_zero).empty();
  return is_possible ? " A manual SENTINEL FAILOVER also causes this." : "";
}

void add_split_brain(Survey& survey, const Sample* sample) {
  const auto scope = label(sample, "scope");
  const auto& row = survey.leadership(scope);
  auto order = survey.select(metric::kSplitBrainLeaderOrder, "scope", scope, is_positive);
  std::vector<std::string> leaders;
  for (const auto& claim : row.claims) {
    if (claim.leads) {
      leaders.push_back(claim.member);
    } else {
      std::erase_if(order,
                    [&claim](const Sample* leader) { return label(leader, "member") == claim.member; });
    }
  }

  const auto former = survey.select(metric::kSplitBrainLeaderOrder, "scope", scope);
  std::vector<std::string> named, former_addresses;
  named.reserve(leaders.size());
  former_addresses.reserve(former.size());
  for (const auto& leader : leaders) named.push_back(survey.with_host(leader));
  for (const auto* leader : former) former_addresses.emplace_back(label(leader, "member"));

  const bool are_writable = accept_writes(survey, leaders);
  auto text = describe_split(row, named, survey.names(former), are_writable);
  const auto sides = comparison_in(survey, scope);
  if (leaders.size() > 1 || !row.overlap_lower_seconds) {
    text += ". If both sides take writes, the writes of one side will be lost.";
  } else {
    text += ", and the end of that is not confirmed. Each side may have writes that the other lacks.";
  }
  text += describe_order(survey, order);
  text += sides ? std::string(describe_shared_risk(*sides)) : describe_each_side(survey, scope);
  if (leaders.size() < 2) text += describe_partitions(survey);
  // Without a known promotion, the leaders may never have belonged to one cluster.
  if (scope.empty() && leaders.size() > 1 && order.empty())
    text += " If the servers are independent on purpose, give each its own target.";
  auto& problem = survey.add(ProblemCode::split_brain, sample, std::move(text));
  if (sides) problem.sides = describe_comparison(survey, *sides);
  if (!scope.empty() || problem.first_step.empty()) problem.first_step = step_for_split(survey, scope);
  problem.text += mention_manual_failover(survey);
  if (leaders.size() > 1) problem.witnesses.insert(leaders.begin(), leaders.end());
  problem.entry = {.kind = journal::Kind::split_brain,
                   .statement = describe_split(row, leaders, former_addresses, are_writable) +
                                journal::describe_overlap(row),
                   .evidence = journal::evidence_of_split(row),
                   .size = row.overlap_lower_seconds};
}

/// " One cluster has a and c. Another has b." Empty unless the members' own claims show the difference.
std::string describe_clusters(const Survey& survey, std::string_view scope) {
  constexpr std::size_t kMaxClusters = 3;
  // Thousands of scopes can be split, so only the cluster itself searches the facts.
  if (!scope.empty()) return "";
  std::map<std::string_view, std::set<std::string>> members_by_lineage;
  for (const auto& claim : survey.round().facts->claims) {
    if (claim.scope.empty() && !claim.tenure.lineage.empty())
      members_by_lineage[claim.tenure.lineage].insert(survey.with_host(claim.member));
  }
  if (members_by_lineage.size() < 2) return "";
  std::vector<std::string> clusters;
  clusters.reserve(members_by_lineage.size());
  for (const auto& [lineage, members] : members_by_lineage)
    clusters.push_back(words::list(std::vector(members.begin(), members.end())));
  std::ranges::sort(clusters);
  std::string out;
  for (const auto& cluster : clusters | std::views::take(kMaxClusters))
    out += fmt::format(" {} has {}.", out.empty() ? "One cluster" : "Another", cluster);
  return out;
}

void find_splits(Survey& survey) {
  for (const auto* sample : survey.select(metric::kSplitBrain, is_positive)) {
    if (label(sample, "kind") == "unfenced") add_split_brain(survey, sample);
    if (label(sample, "kind") != "identity") continue;
    const auto leaders = survey.select(metric::kLeaderClaim, "scope", label(sample, "scope"), is_positive);
    auto& problem =
        survey.add(ProblemCode::identity_split, sample,
                   "members belong to different clusters, each of which may elect its own leader.");
    problem.text += describe_clusters(survey, label(sample, "scope")) +
                    sentence("The current leader is", "The current leaders are", survey.names(leaders));
    problem.entry.kind = journal::Kind::split_brain;
    problem.entry.evidence = journal::evidence_of_split(survey.leadership(label(sample, "scope")));
    problem.first_step =
        "Check the members' addresses, and find out which cluster the clients use. Do not empty a data "
        "directory, because it may hold the only copy of the data.";
  }
}

void find_isolated_leaders(Survey& survey) {
  for (const auto* sample : survey.select(metric::kLeaderIsolated, is_positive)) {
    const auto member = label(sample, "member");
    // A leader whose commits hang acknowledges no writes.
    if (!survey.select(survey.metric_of(ProblemCode::commits_hang), "member", member, is_positive).empty())
      continue;
    const auto text =
        fmt::format("the {} {} accepts writes while cut off from the majority, so they may be lost.",
                    survey.profile().roles.leader, survey.with_host(member));
    auto& problem = survey.add(ProblemCode::isolated_leader, sample, text);
    problem.entry.kind = journal::Kind::split_brain;
    problem.entry.statement =
        "the leader accepts writes while cut off from the majority, so they may be lost";
    problem.entry.evidence = journal::evidence_of_leaders(survey.leadership(label(sample, "scope")));
    problem.first_step = fmt::format(
        "Check from another host whether the other members have a leader. If they do, choose the side to "
        "keep before you stop or reconnect {}.",
        survey.with_host(member));
  }
}

std::string describe_diverged_writes(Survey& survey, std::string_view scope) {
  if (const auto former = sides_in(survey, scope, {"save", "rejoined"}); former.size() == 1) {
    auto text = fmt::format("some writes went only to {}, which is no longer a leader.",
                            survey.with_host(label(former[0], "member")));
    for (const auto* kept : sides_in(survey, scope, {"undecided", "keep", "kept"}))
      text += fmt::format(" {} does not have them.", survey.with_host(label(kept, "member")));
    return text;
  }
  const auto order =
      describe_order(survey, survey.select(metric::kSplitBrainLeaderOrder, "scope", scope, is_positive));
  if (order.empty())
    return "some writes went only to one of two leaders, so clients of the other do not see them." +
           sentence("One of them was", "The leaders were",
                    survey.names(survey.select(metric::kSplitBrainLeaderOrder, "scope", scope)));
  return "some writes went only to the older of two leaders, so clients of the new leader do not see them." +
         order;
}

void find_lost_data(Survey& survey) {
  for (const auto* sample : survey.select(metric::kSplitBrainDivergedBytes, is_positive)) {
    const auto scope = label(sample, "scope");
    const auto size = words::bytes(sample->value);
    auto& problem = survey.add(
        ProblemCode::diverged_writes, sample,
        fmt::format(
            "{} The difference is {} of the replication stream, which may also contain internal traffic. A "
            "member discards such writes when it becomes a replica.",
            describe_diverged_writes(survey, scope), size));
    problem.figures = {size};
    problem.entry.statement = "some writes went only to one of two leaders";
    for (const auto* side : sides_in(survey, scope, {"save", "rejoined"})) {
      problem.entry.statement =
          fmt::format("some writes went only to {}, {}", label(side, "member"),
                      label(side, "state") == "save" ? "which is no longer a leader"
                                                     : "which discarded them when it became a replica");
    }
    problem.value = sample->value;
    problem.text += mention_manual_failover(survey);
    // The period begins when the split brain ends.
    if (!survey.select(metric::kSplitBrain, "scope", scope, is_positive).empty()) problem.lasted = 1;
    problem.first_step = step_for_split(survey, scope);
    for (const auto* side : sides_in(survey, scope, {"rejoined"}))
      problem.first_step = fmt::format(
          "{} has rejoined the cluster, so no server needs a repair. The discarded writes remain only in a "
          "copy, if one was made.",
          survey.with_host(label(side, "member")));
  }
  for (const auto* sample : survey.select(metric::kDiscardedWrites, is_positive)) {
    const auto text =
        fmt::format("{} {}.", survey.with_host(label(sample, "member")), label(sample, "reason"));
    survey.add(ProblemCode::diverged_writes, sample, text, {"member", "reason"}).first_step =
        "Find out which writes are missing, and repeat them from the application or from a copy of the "
        "member's data.";
  }
  for (const auto* sample : survey.select(metric::kClusterReset, is_positive)) {
    const std::string change = label(sample, "reason") == "identity"
                                   ? "the members report a different cluster identity than before."
                                   : "the cluster's log or data set is less than half as large as before.";
    auto& problem = survey.add(ProblemCode::cluster_reset, sample, change);
    problem.text += " Unless the cluster was rebuilt or restored on purpose, its data is missing.";
    problem.first_step =
        "Unless the reset was intended, stop the applications that write to the cluster, and pause the jobs "
        "that overwrite or expire backups. Copy the old data directories before you start a server on them.";
  }
  for (const auto* sample : survey.select(metric::kMemberDiverged, is_positive)) {
    const auto member = label(sample, "member");
    auto& problem = survey.add(
        ProblemCode::member_diverged, sample,
        fmt::format("{} has applied the same log as its peers, but its revision differs from theirs.",
                    survey.with_host(member)));
    problem.text += " Clients get different results depending on the member that they use." +
                    survey.reason("Observed:", metric::kMemberDiverged, member);
    problem.first_step = fmt::format(
        "Check that the other members agree with each other and form a quorum without {}. Save a snapshot "
        "from one of them before you remove any member.",
        survey.with_host(member));
  }
}

/// A new probe needs several rounds to find a split, but one round can prove that there is none.
bool may_miss_split(const Problem& open, Survey& survey) {
  const auto& facts = *survey.round().facts;
  return lacks_history(open, survey) &&
         (!facts.unanswered.empty() || !describe_unlisted_voters(facts.warnings).empty() ||
          survey.select(metric::kLeaderClaim, "scope", open.labels.get("scope"), is_positive).size() != 1);
}

}  // namespace

std::string describe_partitions(Survey& survey) {
  auto views = survey.select(metric::kFaultInfo, "what", "members_unseen");
  if (views.size() > 3) views.resize(3);
  std::string text;
  for (const auto* view : views)
    text +=
        fmt::format(" {} cannot reach {}.", survey.with_host(label(view, "member")), label(view, "reason"));
  std::map<double, Survey::Selection> by_size;
  for (const auto* size : survey.select(survey.profile().partition_size_metric))
    by_size[size->value].push_back(size);
  std::string sizes;
  for (const auto& [size, members] : by_size) {
    const auto nodes = words::count(size, "node");
    sizes += sentence(survey.names(members), "is in a partition of " + nodes,
                      "are each in a partition of " + nodes);
  }
  return sizes + text;
}

void describe_ended_split(Problem& problem) {
  const std::vector<std::string> leaders(problem.witnesses.begin(), problem.witnesses.end());
  problem.text = "the split is no longer observed." + sentence("One leader was", "The leaders were", leaders);
  problem.sides.clear();
  problem.first_step =
      "Check whether both sides accepted writes. If one side is stopped or unreachable, copy its data before "
      "it rejoins.";
}

void find_data_risks(Survey& survey) {
  find_splits(survey);
  find_isolated_leaders(survey);
  find_lost_data(survey);
}

Judgement judge_split(const Problem& open, Survey& survey) {
  return {may_miss_split(open, survey) ? State::unknown : State::healthy};
}

Judgement judge_isolated_leader(const Problem& open, Survey& survey) {
  if (may_miss_split(open, survey)) return {State::unknown};
  return {has_working_leader(open, survey) ? State::healthy : state_of_subject(open, survey)};
}

}  // namespace qw::health
