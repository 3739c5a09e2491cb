#pragma once
#include <deque>
#include <memory>
#include <string_view>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/service/check_result.hpp"

namespace qw::probes {

/// The write check's own connections to the members of an HTTP target.
class HttpWriters {
 public:
  explicit HttpWriters(std::deque<HttpMember> members) : members_(std::move(members)) {}
  /// Returns null unless `enabled` is set.
  static Result<std::shared_ptr<HttpWriters>> make(bool enabled, const ProbeContext& context,
                                                   const Access& access, const HttpMember::Token& token);
  HttpMember& to(std::string_view member);

 private:
  std::deque<HttpMember> members_;
};

/// Classifies an error by its HTTP status, if it has one. `setup` is the fix for a missing permission or
/// object.
CheckResult http_check_failure(const Error& error, std::string_view setup = {});

/// A read check that only needs status 200.
Task<CheckResult> check_http_read(HttpMember* member, std::string path, SteadyTime deadline);

}  // namespace qw::probes
