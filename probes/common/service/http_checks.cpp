#include "probes/common/service/http_checks.hpp"

#include <fmt/format.h>

#include <utility>

#include "daemon/core/base/error_codes.hpp"

namespace qw::probes {

CheckResult http_check_failure(const Error& error, std::string_view setup) {
  const auto status = codes::http_status(error);
  if (!status) return CheckResult::from(error);
  if (*status == 429 || *status == 507) return CheckResult::refused(error.message());
  if (*status >= 500) return CheckResult::unavailable(error.message());
  return CheckResult::impossible(
      *status == 401 || *status == 403 ? GapReason::permission : GapReason::missing,
      fmt::format("{}{}{}", error.message(), setup.empty() ? "" : ": ", setup));
}

Task<CheckResult> check_http_read(HttpMember* member, std::string path, SteadyTime deadline) {
  const auto reply = co_await member->exchange(net::HttpRequest("GET", std::move(path)), deadline);
  if (reply && reply->status == 200) co_return CheckResult::succeeded();
  const auto error = reply ? member->refusal_in(*reply) : reply.error();
  // The rate limit may be the monitoring account's own.
  co_return codes::http_status(error) == 429U ? CheckResult::skipped(error.message())
                                              : http_check_failure(error);
}

Task<Result<void>> check_http_connection(std::shared_ptr<HttpMember> member, std::string path,
                                         SteadyTime deadline) {
  const auto reply = co_await member->exchange(net::HttpRequest("GET", std::move(path)), deadline);
  member->close();
  if (!reply) co_return std::unexpected(reply.error());
  if (reply->status == 429) co_return std::unexpected(member->refusal_in(*reply));
  co_return Result<void>();
}

}  // namespace qw::probes
