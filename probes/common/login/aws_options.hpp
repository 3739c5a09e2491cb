#pragma once
#include <functional>
#include <string>

#include "config/fields.hpp"
#include "config/tls.hpp"

namespace qw::probes {

struct AwsIamOptions {
  bool enabled = false;
  std::string region;
  std::string credentials = "automatic";
  config::SecretFile credentials_file;
  std::string profile;
};

/// Declares the `aws_iam` mapping. `more` declares the keys that only one service has.
void aws_iam_fields(config::Fields& fields, AwsIamOptions& options,
                    const std::function<void(config::Fields&)>& more = {});

/// Whether the server's certificate is verified. Any server that receives a token can log in with it for 15
/// minutes.
inline bool is_verified(const config::TlsOptions& tls) {
  return tls.enabled && !tls.insecure_skip_verify;
}

}  // namespace qw::probes
