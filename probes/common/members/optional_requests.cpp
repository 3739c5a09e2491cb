#include "probes/common/members/optional_requests.hpp"

#include <fmt/format.h>

#include <utility>

namespace qw::probes {

void OptionalRequests::failed(GapPart part, std::string_view what, const Error& error) {
  gaps_->push_back(failed_request(part, what, error, member_));
}

Warning failed_request(GapPart part, std::string_view what, const Error& error, std::string member) {
  return gap(part, error.kind() == ErrorKind::timeout ? GapReason::timeout : GapReason::unavailable,
             fmt::format("the member responds, but the request for {} failed: {}", what, error.message()),
             std::move(member));
}

}  // namespace qw::probes
