#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "daemon/core/async/worker.hpp"
#include "daemon/core/base/secret.hpp"
#include "probes/common/login/aws_options.hpp"
#include "probes/common/login/login_tokens.hpp"
#include "probes/common/login/oauth.hpp"

namespace qw::probes {

/// The `sasl` mapping.
struct KafkaSaslOptions {
  bool enabled = false;
  std::string mechanism;
  std::string username;
  config::SecretFile password;
  config::Path token_file;
  OauthOptions oauth;
  AwsIamOptions aws_iam;
  std::map<std::string, std::string> extensions;
};

void kafka_sasl_fields(config::Fields& fields, KafkaSaslOptions& sasl, const config::TlsOptions& tls);

/// How to log in; the same for every broker and controller of a target.
struct KafkaLogin {
  static Result<std::shared_ptr<const KafkaLogin>> make(const ProbeContext& context,
                                                        const KafkaSaslOptions& sasl);

  bool uses_token() const { return mechanism == "OAUTHBEARER"; }
  /// The bearer token for the next login.
  Task<Result<Secret>> token(const Clock& clock, SteadyTime deadline) const;
  /// The same for the canary's thread. The function may outlive this object.
  std::function<Result<Secret>()> token_reader() const;

  std::string mechanism;  ///< "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"; empty: no SASL
  std::string username;
  Secret password;
  std::string token_file;               ///< read at each login, since tokens are short-lived
  std::shared_ptr<LoginTokens> tokens;  ///< null with `token_file`
  std::map<std::string, std::string> extensions;
  async::WorkerPool* pool = nullptr;  ///< as in ProbeContext
  async::WorkerPool* disk = nullptr;
};

}  // namespace qw::probes
