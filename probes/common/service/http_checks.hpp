#pragma once
#include <string>
#include <string_view>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/service/check_result.hpp"

namespace qw::probes {

/// Classifies an error by its HTTP status, if it has one. `setup` is the fix for a missing permission or
/// object.
CheckResult http_check_failure(const Error& error, std::string_view setup = {});

/// A read check that only needs status 200.
Task<CheckResult> check_http_read(HttpMember* member, std::string path, SteadyTime deadline);

/// A ConnectionCheck::Attempt. `path` should cost the server little. Any status but 429 is a success.
Task<Result<void>> check_http_connection(std::shared_ptr<HttpMember> member, std::string path,
                                         SteadyTime deadline);

}  // namespace qw::probes
