#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/secret.hpp"
#include "daemon/core/base/time.hpp"

/// Replies of an OAuth 2.0 token endpoint (RFC 6749, section 5). Errors never quote the input.
namespace qw::wire {

struct OauthToken {
  Secret access_token;  ///< printable ASCII without spaces
  std::optional<std::chrono::seconds> expires_in;
};

Result<OauthToken> parse_oauth_token(std::string_view body);

/// "invalid_client: Unknown client", or empty. The caller must mask and sanitize it.
std::string parse_oauth_error(std::string_view body);

/// The `exp` claim of a JWT's decoded payload.
std::optional<WallTime> parse_jwt_expiry(std::string_view payload);

}  // namespace qw::wire
