#include "probes/common/service/periodic_evidence.hpp"

#include <algorithm>

namespace qw::probes {

Task<void> PeriodicEvidence::run(std::vector<ReadCheck::Member> members, ReadCheck::Read request, Facts& into,
                                 SteadyTime deadline) {
  const auto count = members.size();
  Facts found;
  co_await schedule_.run(std::move(members), std::move(request), found, deadline);
  std::erase_if(found.service, [](const auto& result) { return result.outcome != ServiceOutcome::refused; });
  for (const auto& result : found.service) {
    into.service.push_back(reported_refusal(result.member, result.asked, Operation::write,
                                            result.essential || found.service.size() == count,
                                            result.reason));
  }
}

}  // namespace qw::probes
