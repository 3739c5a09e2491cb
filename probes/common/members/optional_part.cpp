#include "probes/common/members/optional_part.hpp"

#include "daemon/core/base/error_codes.hpp"
#include "probes/common/members/optional_requests.hpp"

namespace qw::probes {
namespace {

/// A gap lasts until the next request, which can be minutes later, so one slow reply must not open it.
constexpr unsigned kFailuresOfGap = 3;

}  // namespace

bool is_withheld(const Error& error) {
  // Managed services and proxies deny a path with various client errors. 408 and 429 mean overload.
  if (const auto status = codes::http_status(error))
    return *status >= 400 && *status < 500 && *status != 408 && *status != 429;
  return error.kind() == ErrorKind::rejected;
}

void OptionalPart::failed(const std::string& member, const Error& error) {
  if (is_withheld(error)) {
    failures_.erase(member);
    if (gap_reason(error) == GapReason::permission)
      failures_[member] = {.gap = missing_permission(what_, permission_, member), .is_denied = true};
    return;
  }
  auto& failures = failures_[member];
  if (++failures.count < kFailuresOfGap) return;
  failures.is_denied = false;
  failures.gap = failed_request(part_, what_, error, member);
  // Unlike `unavailable`, these reasons can be permanent, and do not keep the member's other alerts firing.
  if (const auto reason = gap_reason(error); reason == GapReason::unreadable || reason == GapReason::limit)
    failures.gap->reason = reason;
}

bool OptionalPart::is_denied(const std::string& member) const {
  const auto found = failures_.find(member);
  return found != failures_.end() && found->second.is_denied;
}

void OptionalPart::add_gap(const std::string& member, std::vector<Warning>& into) const {
  const auto found = failures_.find(member);
  if (found == failures_.end()) return;
  if (const auto& known = found->second.gap) into.push_back(*known);
}

}  // namespace qw::probes
