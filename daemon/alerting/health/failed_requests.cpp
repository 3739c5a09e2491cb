#include "daemon/alerting/health/failed_requests.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

bool has_lost_leadership(Survey& survey, std::string_view member) {
  return !survey.select(metric::kLeaderClaim, is_positive).empty() &&
         survey.select(metric::kLeaderClaim, "member", member, is_positive).empty();
}

/// After a failover, the work of a member that no longer reports it is done by another one.
Observed observe_counter(const Survey& survey, std::string_view member, std::string_view kind) {
  auto elsewhere = Observed::nothing;
  for (const auto& requests : survey.round().requests) {
    if (requests.kind != kind) continue;
    if (requests.member == member) return requests.observed;
    if (requests.observed == Observed::service) elsewhere = Observed::service;
  }
  return elsewhere;
}

bool shows_nothing(Survey& survey, std::string_view member, std::string_view kind, bool is_read) {
  // The member was removed from the target.
  if (!member.empty() && !survey.is_member(member)) return false;
  if (kind == kOwnCheck)
    return !member.empty() &&
           (is_read ? !survey.has_completed("read") : !has_lost_leadership(survey, member));
  // The request that would have repeated the statement may be the one that failed.
  if (kind == kStatement) return !is_read && survey.coverage().incomplete.contains(member);
  return observe_counter(survey, member, kind) == Observed::nothing;
}

}  // namespace

void note_failed_requests(Problem& problem, const Survey& survey) {
  const auto member = problem.labels.get("member");
  const auto operation = problem.labels.get("operation") == "read" ? Operation::read : Operation::write;
  for (const auto& requests : survey.round().requests) {
    const bool is_of_subject = member.empty() ? !requests.limited : requests.member == member;
    if (requests.observed == Observed::harm && requests.operation == operation && is_of_subject)
      problem.failed_requests.emplace(requests.member, requests.kind);
  }
}

void note_hanging_commits(Problem& problem, const Survey& survey) {
  for (const auto& requests : survey.round().requests) {
    if (requests.kind == kSynchronousCommits && requests.member == problem.labels.get("member"))
      problem.failed_requests.emplace(requests.member, requests.kind);
  }
}

Judgement unless_idle(Judgement judgement, const Problem& open, Survey& survey) {
  if (judgement.state != State::healthy) return judgement;
  // A read check does not use the connections or the queues that fail other reads.
  const bool is_read = open.labels.get("operation") == "read";
  if (!is_read && survey.has_completed("write")) return judgement;
  const bool is_idle = std::ranges::any_of(open.failed_requests, [&](const auto& requests) {
    return shows_nothing(survey, requests.first, requests.second, is_read);
  });
  return is_idle ? Judgement{State::unknown, Doubt::idle} : judgement;
}

}  // namespace qw::health
