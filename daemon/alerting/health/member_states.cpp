#include "daemon/alerting/health/member_states.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/probe_failure.hpp"
#include "daemon/core/model/unlisted_voters.hpp"

namespace qw::health {
namespace {

/// More members in the same state are counted.
constexpr std::size_t kNamedMembers = 3;

struct MemberLine {
  bool responds = false;
  std::string_view failure = {};
  std::string_view role = {};
  std::string_view fault = {};
};
using MemberLines = std::map<std::string_view, MemberLine>;

/// A member of one shard has the role that it has there. The roles in many queues say nothing about a server.
void read_member_roles(const Survey& survey, MemberLines& members) {
  struct Roles {
    const LeadershipClaim* whole = nullptr;
    const LeadershipClaim* shard = nullptr;
    bool has_several = false;
  };
  std::map<std::string_view, Roles> all;
  for (const auto& claim : survey.round().facts->claims) {
    auto& roles = all[claim.member];
    if (claim.scope.empty()) {
      roles.whole = &claim;
    } else {
      roles.has_several = roles.has_several || (roles.shard != nullptr && roles.shard->scope != claim.scope);
      roles.shard = &claim;
    }
  }
  for (const auto& [name, roles] : all) {
    const auto member = members.find(name);
    const auto* const claim = roles.whole != nullptr || roles.has_several ? roles.whole : roles.shard;
    if (member == members.end() || claim == nullptr) continue;
    member->second.role = role_of(*claim, survey.profile().roles);
    if (claim->refuses_clients) member->second.fault = "not serving";
  }
}

MemberLines read_member_lines(const Survey& survey) {
  MemberLines members;
  for (const auto* sample : survey.select(metric::kMemberUp)) {
    const bool is_up = sample->value > 0;
    members[label(sample, "member")] = {.responds = is_up, .failure = is_up ? "" : ProbeFailure().word};
  }
  for (const auto& failed : survey.round().facts->unanswered) {
    const auto member = members.find(failed.member);
    if (member == members.end() || member->second.failure.empty()) continue;
    const auto failure = failure_of(failed.error);
    member->second = {.responds = failure.host_responded && failed.error.kind() != ErrorKind::refused,
                      .failure = failure.word};
  }
  read_member_roles(survey, members);

  const auto mark = [&members](const Sample* sample, std::string_view fault) {
    const auto member = members.find(label(sample, "member"));
    if (member != members.end() && member->second.fault.empty()) member->second.fault = fault;
  };
  for (const auto* sample : survey.select(metric::kMemberServing, is_zero)) mark(sample, "not serving");
  for (const auto* sample : survey.select(metric::kReplicationLinkUp, is_zero)) mark(sample, "link down");
  for (const auto* sample : survey.select(metric::kServiceUp, is_zero))
    mark(sample, label(sample, "operation") == "read" ? "reads fail" : "writes fail");
  members.erase("");
  return members;
}

/// Failed probes sort first, and healthy members last.
std::pair<int, std::string> state_of(const MemberLine& member) {
  if (!member.failure.empty()) return {0, std::string(member.failure)};
  if (member.fault.empty()) return {2, std::string(member.role.empty() ? "up" : member.role)};
  return {1, fmt::format("{}{}{}", member.role, member.role.empty() ? "" : ", ", member.fault)};
}

std::string count_responding(const MemberLines& members) {
  const auto count =
      std::ranges::count_if(members, [](const auto& member) { return member.second.responds; });
  if (count < std::ssize(members)) return fmt::format("{} of {} respond", count, members.size());
  return count == 1 ? "the only member responds" : fmt::format("all {} respond", count);
}

constexpr std::string_view kCheckRunningMembers =
    "The probed members respond, so check whether the cluster lacks another node. Then read the members' "
    "logs, and check their disks and the network between them.";

/// Neither a refused connection nor a timeout proves that the server has stopped.
std::string step_for(const Survey::Down& down) {
  return fmt::format("{} of {}. If a server has stopped there, start it with its existing data.",
                     down.all_refuse ? "the log" : "the host, the network and the log",
                     name_some(down.names, kNamedMembers));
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

bool shows_members(const Code& code) {
  using enum ProblemCode;
  if (code.alert.empty()) return false;
  if (code.impact == Impact::outage || code.group == Group::failover) return true;
  if (code.is_measured())
    return !code.metric.starts_with(metric::kClockPrefix) && !code.metric.starts_with(metric::kRttPrefix);
  return code.id == target_unobserved || code.id == isolated_leader || code.id == quorum_at_risk ||
         code.id == link_down || code.id == member_unanswered;
}

std::string describe_members(const Survey& survey) {
  const auto members = read_member_lines(survey);
  if (members.empty()) return "";
  std::map<std::pair<int, std::string>, std::vector<std::string_view>> by_state;
  for (const auto& [name, member] : members) by_state[state_of(member)].push_back(name);

  auto out = "Members: " + count_responding(members);
  for (auto& [state, names] : by_state) {
    const bool is_healthy = state.first == 2;
    if (state.second == "up" && by_state.size() == 1) break;
    if (is_healthy && names.size() > kNamedMembers) {
      out += fmt::format("; {}: {} members", state.second, names.size());
      continue;
    }
    std::vector<std::string> shown;
    shown.reserve(names.size());
    for (const auto name : names) shown.push_back(survey.with_host(name));
    std::ranges::sort(shown, NumericLess());
    out += fmt::format("; {}: {}", state.second, name_some(shown, kNamedMembers));
  }
  if (const auto unlisted = describe_unlisted_voters(survey.round().facts->warnings); !unlisted.empty())
    out += fmt::format("; {}", unlisted);
  return out + ".";
}

std::string step_to_restore_quorum(Survey& survey, std::string_view scope) {
  const auto& down = survey.down();
  if (down.names.empty()) return std::string(kCheckRunningMembers);
  if (enough_voters_respond(survey, scope))
    return "Enough voters for a quorum respond, so read their logs, and check their disks and the network "
           "between them.";
  return scope.empty() ? "Check " + step_for(down) : step_to_restore_data(survey);
}

std::string step_to_restore_data(Survey& survey) {
  const auto& down = survey.down();
  if (down.names.empty()) return std::string(kCheckRunningMembers);
  return "If the affected data is on a member that does not respond, check " + step_for(down);
}

void advise_first(Problem& problem, const std::string& step) {
  problem.first_step = problem.first_step.empty() ? step : fmt::format("{} {}", step, problem.first_step);
}

}  // namespace qw::health
