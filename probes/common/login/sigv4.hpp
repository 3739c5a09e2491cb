#pragma once
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/base/secret.hpp"
#include "daemon/core/base/time.hpp"
#include "probes/common/login/credential_cache.hpp"

/// AWS Signature Version 4, in the form that every IAM login token has: a presigned `GET /`.
namespace qw::probes {

struct Sigv4Request {
  std::string service;
  std::string region;
  std::string host;                                        ///< with the port, if the service signs it
  std::vector<std::pair<std::string, std::string>> query;  ///< not encoded
  std::chrono::seconds expires = std::chrono::minutes(15);
};

/// The URL without its scheme: "HOST/?QUERY&X-Amz-Signature=HEX".
Secret presign(const Sigv4Request& request, const Credentials& credentials, WallTime now);

/// What to mask in a server's errors. For a presigned URL, that is the key ID, the session token and the
/// signature: masking the rest would remove the host and the user from error messages. Any other password is
/// returned whole.
Secret confidential_part(const Secret& password);

}  // namespace qw::probes
