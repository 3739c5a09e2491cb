#include "probes/common/service/check_result.hpp"

#include <fmt/format.h>

#include <utility>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/service/disk_errors.hpp"

namespace qw::probes {

CheckResult CheckResult::refused(std::string reason) {
  const auto disk = disk_fault_in(reason);
  return {.outcome = ServiceOutcome::refused, .reason = std::move(reason), .disk = disk};
}

CheckResult CheckResult::disk_full(std::string reason) {
  return {.outcome = ServiceOutcome::refused, .reason = std::move(reason), .disk = DiskFault::full};
}

CheckResult CheckResult::unavailable(std::string reason) {
  return {.outcome = ServiceOutcome::unavailable, .reason = std::move(reason)};
}

CheckResult CheckResult::skipped(std::string reason) {
  return {.outcome = ServiceOutcome::skipped, .reason = std::move(reason)};
}

CheckResult CheckResult::not_applicable(std::string reason) {
  return {.outcome = ServiceOutcome::skipped, .reason = std::move(reason), .deliberate = true};
}

CheckResult CheckResult::harmful(std::string_view evidence, std::string_view correction) {
  return impossible(GapReason::unsupported, fmt::format("stopped because {}: {}", evidence, correction));
}

CheckResult CheckResult::impossible(GapReason gap, std::string reason) {
  return {.outcome = ServiceOutcome::skipped, .reason = std::move(reason), .gap = gap};
}

CheckResult CheckResult::from(const Error& error) {
  const auto kind = error.kind();
  if (kind == ErrorKind::canceled || error.code() == codes::kOwnShortage) return skipped(error.message());
  const bool is_transport = kind == ErrorKind::timeout || kind == ErrorKind::refused;
  // The member has just responded to the probe, so a failure before the request concerns only this
  // connection.
  const bool is_request = error.step() == ErrorStep::request || error.step() == ErrorStep::unknown;
  if (is_transport && is_request) return unavailable(error.message());
  return {.outcome = ServiceOutcome::skipped,
          .reason = error.message(),
          .gap = gap_reason(error),
          .of_connection = true};
}

ServiceResult reported_refusal(std::string member, RequestTimes times, Operation operation, bool essential,
                               std::string reason) {
  const auto disk = disk_fault_in(reason);
  return {.member = std::move(member),
          .asked = times,
          .operation = operation,
          .outcome = ServiceOutcome::refused,
          .reported = true,
          .essential = essential,
          .reason = std::move(reason),
          .disk = disk};
}

ServiceResult not_verified(Operation operation, std::string reason, std::string member) {
  return {.member = std::move(member), .operation = operation, .reason = std::move(reason)};
}

}  // namespace qw::probes
