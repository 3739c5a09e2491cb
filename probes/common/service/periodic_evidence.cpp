#include "probes/common/service/periodic_evidence.hpp"

#include <algorithm>

namespace qw::probes {

Task<void> PeriodicEvidence::run(std::vector<ReadCheck::Member> members, ReadCheck::Read request, Facts& into,
                                 SteadyTime deadline) {
  const auto count = members.size();
  Facts found;
  co_await schedule_.run(std::move(members), std::move(request), found, deadline);
  std::erase_if(found.service, [](const auto& one) { return one.outcome != ServiceOutcome::refused; });
  for (const auto& one : found.service) {
    into.service.push_back(reported_refusal(one.member, one.asked, Operation::write,
                                            one.essential || found.service.size() == count, one.reason));
  }
}

}  // namespace qw::probes
