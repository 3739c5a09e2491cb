#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/risk_facts.hpp"
#include "daemon/core/model/risk_names.hpp"

/// The requirements that systems with a quorum share.
namespace qw::probes {

/// `voters` includes those that are down. `subject` starts the consequence.
Requirement majority_of(std::vector<RequiredMember> voters, std::string scope = {},
                        std::string_view subject = "the cluster");
/// No stop can be predicted at the moment.
Requirement unpredictable(std::string reason);
/// The evidence for `risk` is missing. `remedy` is empty if waiting may help, as after a timeout. With a
/// `trigger`, only the loss of that member has an unknown result.
Requirement unverified(const char* risk, std::string reason, std::string remedy, std::string trigger = {});

/// Appends a requirement, and merges equal ones before the list would grow.
void add_merged(std::vector<Requirement>& list, Requirement requirement);
/// Replaces the servers' own names. A server that is not in `members` may be on any host, so it cannot count.
void use_member_names(std::vector<Requirement>& list, const std::map<std::string, std::string>& members);

}  // namespace qw::probes
