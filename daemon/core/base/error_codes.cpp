#include "daemon/core/base/error_codes.hpp"

#include "daemon/core/base/text.hpp"

namespace qw::codes {
namespace {

constexpr std::string_view kHttpPrefix = "HTTP_";

}  // namespace

std::string http(unsigned status) {
  return std::string(kHttpPrefix) + std::to_string(status);
}

std::optional<unsigned> http_status(const Error& error) {
  if (!error.code().starts_with(kHttpPrefix)) return std::nullopt;
  const auto status = parse_uint64(std::string_view(error.code()).substr(kHttpPrefix.size()));
  return status ? std::optional(static_cast<unsigned>(*status)) : std::nullopt;
}

bool is_server_full(const Error& error) {
  // PostgreSQL's too_many_connections, and MySQL's ER_CON_COUNT_ERROR and ER_CANT_CREATE_THREAD.
  const auto& code = error.code();
  if (code == kServerFull || code == "53300" || code == "1040" || code == "1135") return true;
  // PostgreSQL has no disk space or no memory to start a session.
  return error.step() == ErrorStep::login && (code == kDiskFull || code == "53200");
}

}  // namespace qw::codes
