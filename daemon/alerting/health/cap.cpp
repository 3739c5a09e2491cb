#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/health/episode.hpp"
#include "daemon/core/base/words.hpp"

namespace qw::health {
namespace {

struct Quota {
  std::size_t kept = 0, dropped = 0;
};

/// The labels that do not name the subject may route the alert to another team.
std::pair<const Code*, std::string> quota_key(const Problem& problem) {
  // Leftovers must not use up the quota of the consumers that are in use.
  std::string team = problem.is_expected ? "expected\n" : "";
  for (const auto& [name, value] : problem.labels) {
    if (name != "host" && std::ranges::count(kIdentityLabels, name) == 0)
      team.append(name).append("=").append(value).append("\n");
  }
  return {problem.code, std::move(team)};
}

}  // namespace

void cap_problems(Problems& found, const Episodes& known, const Policy& policy) {
  if (found.size() <= kMaxProblemsOfCode) return;
  std::map<std::pair<const Code*, std::string>, Quota> quotas;
  std::set<std::pair<const Code*, std::string_view>> tracked;
  for (const auto& [key, episode] : known) {
    for (const auto& problem : episode.problems) tracked.emplace(problem.code, problem.subject);
  }
  // Routes often select a team by the name of its consumer group.
  std::set<std::pair<const Code*, std::string>> paging_groups;
  const auto is_first_page_of_group = [&](const Problem& problem) {
    const auto group = problem.labels.get("consumer_group");
    return policy.severity_of(*problem.code) == Severity::critical && !group.empty() &&
           paging_groups.emplace(problem.code, group).second;
  };
  for (const auto& problem : found) {
    if (!tracked.contains({problem.code, problem.subject})) continue;
    ++quotas[quota_key(problem)].kept;
    is_first_page_of_group(problem);
  }
  std::erase_if(found, [&](const Problem& problem) {
    if (tracked.contains({problem.code, problem.subject})) return false;
    auto& quota = quotas[quota_key(problem)];
    const bool is_full = !is_first_page_of_group(problem) && quota.kept >= kMaxProblemsOfCode;
    ++(is_full ? quota.dropped : quota.kept);
    return is_full;
  });
  for (auto& problem : found) {
    if (const auto dropped = std::exchange(quotas[quota_key(problem)].dropped, 0); dropped > 0)
      problem.text +=
          fmt::format(" {} no separate alert.",
                      words::count(static_cast<double>(dropped), "further problem of this kind has",
                                   "further problems of this kind have"));
  }
}

}  // namespace qw::health
