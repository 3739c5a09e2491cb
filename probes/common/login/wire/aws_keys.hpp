#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/secret.hpp"
#include "daemon/core/base/time.hpp"

/// The formats in which AWS credentials arrive. Errors never quote the input.
namespace qw::wire {

struct AwsKeys {
  Secret access_key_id;
  Secret secret_access_key;
  Secret session_token = {};  ///< only for temporary credentials
  std::optional<WallTime> expiration = std::nullopt;
};

/// One profile of a shared credentials file. Empty if the file has no such profile.
Result<std::optional<AwsKeys>> parse_aws_profile(std::string_view file, std::string_view profile);

/// The JSON of the container endpoint and of the instance metadata service.
Result<AwsKeys> parse_aws_metadata_keys(std::string_view body);
/// The first role that the instance metadata service lists.
Result<std::string> parse_aws_role_name(std::string_view body);

/// The XML of AssumeRoleWithWebIdentity.
Result<AwsKeys> parse_sts_keys(std::string_view body);

/// "AccessDenied: Not authorized" from XML or JSON, or empty. The caller must mask and sanitize it.
std::string parse_aws_error(std::string_view body);

}  // namespace qw::wire
