#include "daemon/alerting/health/member_states.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "daemon/core/base/text.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/probe_failure.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::health {
namespace {

/// What is wrong with a member, as the predicate of a sentence.
struct MemberFault {
  std::string one;
  std::string several;
  bool responds = true;

  /// Failed probes sort first.
  bool operator<(const MemberFault& other) const {
    return std::tie(responds, one) < std::tie(other.responds, other.one);
  }
};
/// Healthy members have no fault.
using MemberFaults = std::map<std::string_view, std::optional<MemberFault>>;

MemberFault fault_of_probe(const Error& error) {
  const auto [word, host_responded] = failure_of(error);
  if (error.step() == ErrorStep::resolve)
    return {.one = "has a name that does not resolve",
            .several = "have names that do not resolve",
            .responds = false};
  if (is_lost(error)) return {.one = "is unreachable", .several = "are unreachable", .responds = false};
  if (word == "connection closed")
    return {.one = "closes connections", .several = "close connections", .responds = false};
  if (error.kind() == ErrorKind::refused)
    return {.one = "refuses connections", .several = "refuse connections", .responds = false};
  if (!host_responded) return {.one = "cannot be probed", .several = "cannot be probed", .responds = false};
  // A server can also reject a probe with an error of its own, such as a timeout.
  const auto reason = word == "probe rejected" ? "" : fmt::format(" ({})", word);
  return {.one = "is reachable, but its probe fails" + reason,
          .several = "are reachable, but their probes fail" + reason};
}

MemberFaults read_member_faults(const Survey& survey) {
  MemberFaults members;
  std::map<std::string_view, const Error*> errors;
  for (const auto& failed : survey.round().facts->unanswered) errors[failed.member] = &failed.error;
  for (const auto* sample : survey.select(metric::kMemberUp)) {
    const auto name = label(sample, "member");
    auto& fault = members[name];
    if (sample->value > 0) continue;
    fault = errors.contains(name)
                ? fault_of_probe(*errors[name])
                : MemberFault{.one = "does not respond", .several = "do not respond", .responds = false};
  }

  const auto mark = [&members](std::string_view name, const MemberFault& fault) {
    const auto member = members.find(name);
    if (member != members.end() && !member->second) member->second = fault;
  };
  const MemberFault not_serving{.one = "is not serving clients", .several = "are not serving clients"};
  for (const auto& claim : survey.round().facts->claims) {
    if (claim.refuses_clients) mark(claim.member, not_serving);
  }
  for (const auto* sample : survey.select(metric::kMemberServing, is_zero))
    mark(label(sample, "member"), not_serving);
  for (const auto* sample : survey.select(metric::kReplicationLinkUp, is_zero))
    mark(label(sample, "member"), {.one = "is not replicating", .several = "are not replicating"});
  for (const auto* sample : survey.select(metric::kServiceUp, is_zero)) {
    const auto operation = label(sample, "operation");
    mark(label(sample, "member"),
         {.one = fmt::format("fails {}s", operation), .several = fmt::format("fail {}s", operation)});
  }
  members.erase("");
  return members;
}

std::string count_responding(const MemberFaults& members) {
  const auto count = std::ranges::count_if(
      members, [](const auto& member) { return !member.second || member.second->responds; });
  if (members.size() == 1) return count == 1 ? "The only member responds." : "No member responds.";
  if (count == 0) return fmt::format("None of the {} members responds.", members.size());
  if (count < std::ssize(members))
    return fmt::format("{} of {} members {}.", count, members.size(), count == 1 ? "responds" : "respond");
  return count == 2 ? "Both members respond." : fmt::format("All {} members respond.", count);
}

constexpr std::string_view kCheckRunningMembers =
    "The probed members respond, so read their logs, and check their disks and the network between them.";
constexpr std::string_view kCheckUnlistedNodes = " Also check any node that the target does not list.";

/// The missing voters may be on a node that the target does not list.
std::string step_for_running_members(Survey& survey, std::string_view scope) {
  const auto voters = survey.leadership(scope).voters;
  const bool lists_all = voters && *voters <= static_cast<double>(survey.select(metric::kMemberUp).size());
  return fmt::format("{}{}", kCheckRunningMembers, lists_all ? "" : kCheckUnlistedNodes);
}

/// Neither a refused connection nor a timeout proves that the server has stopped.
std::string step_for(const Survey::Down& down) {
  return fmt::format("{} of {}. If a server has stopped there, start it with its existing data.",
                     down.unreachable.empty() && down.refusing.size() >= down.names.size()
                         ? "the log"
                         : "the host, the network and the log",
                     words::list(down.names));
}

bool enough_voters_respond(Survey& survey, std::string_view scope) {
  const auto& row = survey.leadership(scope);
  // Thousands of scopes can lack a leader, so only the cluster itself searches the facts.
  if (!scope.empty() || !row.voters) return false;
  std::set<std::string_view> voters;
  for (const auto& claim : survey.round().facts->claims) {
    // A peer also reports the role of a server that is down.
    if (claim.scope.empty() && claim.votes &&
        survey.select(metric::kMemberUp, "member", claim.member, is_zero).empty())
      voters.insert(claim.member);
  }
  return static_cast<double>(voters.size()) >= row.needed.value_or(std::floor(*row.voters / 2) + 1);
}

}  // namespace

bool shows_members(const Code& code, bool are_all_healthy) {
  using enum ProblemCode;
  if (code.alert.empty()) return false;
  if (code.is_measured())
    return !are_all_healthy && !code.metric.starts_with(metric::kClockPrefix) &&
           !code.metric.starts_with(metric::kRttPrefix);
  if (code.impact == Impact::outage || code.group == Group::failover) return true;
  return code.id == target_unobserved || code.id == isolated_leader || code.id == quorum_at_risk ||
         code.id == link_down || code.id == member_unanswered;
}

MemberStates describe_members(const Survey& survey) {
  const auto members = read_member_faults(survey);
  if (members.empty()) return {};
  std::map<MemberFault, std::vector<std::string>> by_fault;
  for (const auto& [name, fault] : members) {
    if (fault) by_fault[*fault].push_back(survey.with_host(name));
  }

  if (members.size() == 1 && by_fault.empty() &&
      describe_unlisted_voters(survey.round().facts->warnings).empty())
    return {};

  MemberStates out{.text = count_responding(members), .are_all_healthy = by_fault.empty()};
  for (auto& [fault, names] : by_fault) out.text += sentence(std::move(names), fault.one, fault.several);
  if (const auto unlisted = describe_unlisted_voters(survey.round().facts->warnings); !unlisted.empty())
    out.text += fmt::format(" Note: {}.", unlisted);
  return out;
}

std::string describe_down_members(Survey& survey) {
  const auto& down = survey.down();
  return sentence(down.refusing, "refuses connections", "refuse connections") +
         sentence(down.unreachable, "is unreachable", "are unreachable");
}

std::string describe_unavailable_brokers(Survey& survey) {
  auto brokers = survey.names(survey.select(survey.profile().broker_up_metric, is_zero));
  std::erase_if(brokers, [&survey](const std::string& broker) {
    return std::ranges::count(survey.down().refusing, broker) +
               std::ranges::count(survey.down().unreachable, broker) >
           0;
  });
  return sentence(std::move(brokers), "is not available as a broker", "are not available as brokers");
}

std::string describe_missing_copy(Survey& survey) {
  if (survey.profile().roles.leader != "primary") return "";
  const auto leaders = survey.select(metric::kLeaderClaim, "scope", "", is_positive);
  if (leaders.size() != 1 || !survey.select(metric::kReplicationLinkUp, is_positive).empty()) return "";
  const auto primary = label(leaders.front(), "member");
  const auto& facts = *survey.round().facts;
  // The primary also reports the replicas that the daemon does not reach or probe.
  if (std::ranges::count(facts.positions, Link::up, &ReplicaPosition::link) > 0) return "";
  bool is_certain = false;
  for (const auto& claim : facts.claims) {
    if (claim.member == primary) {
      is_certain = is_certain || claim.lists_replicas;
    } else if (claim.may_lead && claim.claim == Claim::not_leader &&
               survey.select(metric::kReplicationLinkUp, "member", claim.member).empty() &&
               survey.select(metric::kMemberUp, "member", claim.member, is_zero).empty()) {
      return "";
    }
  }
  return fmt::format(" The primary {} has no working replica left{}, so its newest data {} only one copy.",
                     survey.with_host(primary), is_certain ? "" : " in this target",
                     is_certain ? "has" : "may have");
}

std::string step_to_restore_quorum(Survey& survey, std::string_view scope) {
  const auto& down = survey.down();
  if (down.names.empty()) return step_for_running_members(survey, scope);
  if (enough_voters_respond(survey, scope))
    return "Enough voters for a quorum respond, so read their logs, and check their disks and the network "
           "between them.";
  return scope.empty() ? "Check " + step_for(down) : step_to_restore_data(survey);
}

std::string step_to_restore_data(Survey& survey) {
  const auto& down = survey.down();
  if (down.names.empty()) return fmt::format("{}{}", kCheckRunningMembers, kCheckUnlistedNodes);
  return "If the affected data is on a member that does not respond, check " + step_for(down);
}

void advise_first(Problem& problem, const std::string& step) {
  problem.first_step = problem.first_step.empty() ? step : fmt::format("{} {}", step, problem.first_step);
}

std::size_t hash_members_out_of_service(Survey& survey) {
  std::set<std::string_view> members;
  for (const auto name : {metric::kMemberUp, metric::kMemberServing, metric::kReplicationLinkUp,
                          survey.profile().broker_up_metric}) {
    for (const auto* sample : survey.select(name, is_zero)) members.insert(label(sample, "member"));
  }
  std::size_t hash = 0;
  for (const auto member : members) hash += stable_hash(member);
  return hash;
}

}  // namespace qw::health
