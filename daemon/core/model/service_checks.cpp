#include "daemon/core/model/service_checks.hpp"

namespace qw {

std::string why_unverified(const Facts& facts, Operation operation) {
  std::string reason;
  for (const auto& result : facts.service) {
    if (result.operation != operation || result.reported) continue;
    if (result.outcome != ServiceOutcome::skipped) return {};
    if (reason.empty()) reason = result.member.empty() ? result.reason : result.member + ": " + result.reason;
  }
  return reason;
}

}  // namespace qw
