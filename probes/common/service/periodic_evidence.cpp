#include "probes/common/service/periodic_evidence.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {

Task<void> PeriodicEvidence::run(std::vector<ReadCheck::Member> members, ReadCheck::Read request, Facts& into,
                                 SteadyTime deadline) {
  const auto count = members.size();
  Facts found;
  co_await schedule_.run(std::move(members), std::move(request), found, deadline);
  const auto before = std::exchange(refusing_, {});
  for (const auto& result : found.service) {
    if (result.outcome == ServiceOutcome::succeeded) continue;
    const bool is_refusal = result.outcome == ServiceOutcome::refused;
    if (is_refusal || before.contains(result.member)) refusing_.insert(result.member);
    if (!is_refusal && before.contains(result.member))
      into.warnings.push_back(gap(GapPart::alarms, GapReason::unavailable,
                                  "cannot check whether the member still refuses writes: " + result.reason,
                                  result.member));
  }
  std::erase_if(found.service, [](const auto& result) { return result.outcome != ServiceOutcome::refused; });
  for (const auto& result : found.service) {
    into.service.push_back(reported_refusal(result.member, result.asked, Operation::write,
                                            result.essential || found.service.size() == count,
                                            result.reason));
  }
}

}  // namespace qw::probes
