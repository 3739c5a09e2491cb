#include "probes/common/members/quorums.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/model/requirements.hpp"

namespace qw::probes {

Requirement majority_of(std::vector<RequiredMember> voters, std::string scope, std::string_view subject) {
  std::ranges::sort(voters, {}, &RequiredMember::member);
  unsigned votes = 0;
  for (const auto& voter : voters) votes += voter.weight;
  const bool redundant = voters.size() > 1;
  return {
      .risk = redundant ? risk::kQuorum : risk::kSingleCopy,
      .scope = std::move(scope),
      .members = std::move(voters),
      .needed = (votes / 2) + 1,
      .consequence = std::string(subject) + (redundant ? " would lose its quorum" : " would be unavailable"),
      .remedy = "run at least three voting members, each on its own host",
      .takeover = Takeover::lossless,
      .redundant = redundant};
}

Requirement unpredictable(std::string reason) {
  return {.if_unmet = IfUnmet::unknown, .consequence = std::move(reason)};
}

Requirement unverified(const char* risk, std::string reason, std::string remedy, std::string trigger) {
  return {.risk = risk,
          .trigger = std::move(trigger),
          .if_unmet = IfUnmet::unknown,
          .consequence = std::move(reason),
          .remedy = std::move(remedy)};
}

void add_merged(std::vector<Requirement>& list, Requirement requirement) {
  if (list.size() == list.capacity()) {
    merge_requirements(list);
    list.reserve((2 * list.size()) + 16);
  }
  list.push_back(std::move(requirement));
}

void use_member_names(std::vector<Requirement>& list, const std::map<std::string, std::string>& members) {
  for (auto& requirement : list) {
    for (auto& server : requirement.members) {
      if (const auto found = members.find(server.member); found != members.end()) {
        server.member = found->second;
      } else if (server.readiness == Readiness::ready) {
        server.readiness = Readiness::unknown;
      }
    }
  }
}

}  // namespace qw::probes
