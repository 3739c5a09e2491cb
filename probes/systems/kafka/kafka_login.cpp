#include "probes/systems/kafka/kafka_login.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/login/aws_tokens.hpp"
#include "probes/common/login/token_file.hpp"

namespace qw::probes {
namespace {

Result<Secret> read_bearer_token(const std::string& path) {
  auto token = read_token_file(path);
  if (!token) return std::unexpected(token.error().within("token_file"));
  return token;
}

/// RFC 7628, section 3.1.
void check_extensions(config::Fields& fields, const KafkaSaslOptions& sasl) {
  for (const auto& [key, value] : sasl.extensions) {
    fields.check("extensions", !key.empty() && key != "auth" && std::ranges::all_of(key, is_ascii_letter),
                 fmt::format("'{}' is not a valid name: use only letters, and not 'auth'", sanitize(key)));
    fields.check("extensions",
                 !value.empty() && std::ranges::all_of(value, [](char c) { return c >= ' ' && c <= '~'; }),
                 fmt::format("the value of '{}' must be printable ASCII and not empty", sanitize(key)));
  }
}

void check_sasl(config::Fields& fields, const KafkaSaslOptions& sasl) {
  const bool bearer = sasl.mechanism == "OAUTHBEARER";
  const bool by_password = !sasl.mechanism.empty() && !bearer;
  const bool from_file = !sasl.token_file.value.empty();
  fields.check("token_file", !bearer || from_file || sasl.oauth.enabled || sasl.aws_iam.enabled,
               "is required for OAUTHBEARER, unless 'oauth' or 'aws_iam' is set");
  fields.check("username", !by_password || !sasl.username.empty(), "is required for this mechanism");
  fields.check("password_file", !by_password || !sasl.password.source.empty(),
               "is required for this mechanism");
  constexpr std::string_view kNeedsBearer = "requires 'mechanism: OAUTHBEARER'";
  fields.check("oauth", !by_password || !sasl.oauth.enabled, kNeedsBearer);
  fields.check("aws_iam", !by_password || !sasl.aws_iam.enabled, kNeedsBearer);
  fields.check("extensions", !by_password || sasl.extensions.empty(), kNeedsBearer);
  fields.check("oauth", !sasl.oauth.enabled || !from_file, "cannot be combined with 'token_file'");
  fields.check("aws_iam", !sasl.aws_iam.enabled || (!from_file && !sasl.oauth.enabled),
               "cannot be combined with 'token_file' or 'oauth'");
  check_extensions(fields, sasl);
}

}  // namespace

void kafka_sasl_fields(config::Fields& fields, KafkaSaslOptions& sasl, const config::TlsOptions& tls) {
  sasl.enabled =
      fields.object("sasl", "SASL authentication for brokers and controllers.", [&](config::Fields& inner) {
        inner.optional(
            "mechanism",
            config::Choice{&sasl.mechanism, {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"}},
            "SASL mechanism. Required. Without TLS, PLAIN and OAUTHBEARER send the secret in clear text. "
            "OAUTHBEARER needs one of `token_file`, `oauth` and `aws_iam`.");
        inner.optional("username", &sasl.username, "User name for PLAIN and SCRAM.");
        inner.optional("password_file", &sasl.password,
                       "File that contains the password for PLAIN and SCRAM.");
        inner.optional("token_file", &sasl.token_file,
                       "File that contains the bearer token for OAUTHBEARER. It is read at each login, so a "
                       "renewed token needs no reload.");
        oauth_fields(inner, sasl.oauth);
        aws_iam_fields(inner, sasl.aws_iam);
        inner.optional("extensions", &sasl.extensions,
                       "SASL extensions for OAUTHBEARER, such as Confluent Cloud's `logicalCluster` and "
                       "`identityPoolId`.");
        check_sasl(inner, sasl);
        inner.check("aws_iam", !sasl.aws_iam.enabled || is_verified(tls),
                    "requires 'tls' without insecure_skip_verify");
      });
  fields.check("sasl", !sasl.enabled || !sasl.mechanism.empty(), "requires 'mechanism'");
}

Result<std::shared_ptr<const KafkaLogin>> KafkaLogin::make(const ProbeContext& context,
                                                           const KafkaSaslOptions& sasl) {
  auto login = std::make_shared<KafkaLogin>();
  login->mechanism = sasl.mechanism;
  login->username = sasl.username;
  login->password = sasl.password.value;
  login->token_file = sasl.token_file.value;
  login->extensions = sasl.extensions;
  login->pool = context.pool;
  login->disk = context.disk;
  login->tokens = make_aws_tokens(context, sasl.aws_iam, msk_signer(sasl.aws_iam.region));
  if (sasl.oauth.enabled) {
    auto tokens = make_oauth_tokens(context, sasl.oauth);
    if (!tokens) return std::unexpected(tokens.error().within("sasl"));
    login->tokens = std::move(*tokens);
  }
  return login;
}

Task<Result<Secret>> KafkaLogin::token(const Clock& clock, SteadyTime deadline) const {
  if (tokens) co_return co_await tokens->get({}, deadline);
  auto reading = async::run(disk, token_reader(), {.lane = token_file, .timeout = deadline - clock.steady()});
  auto bearer = co_await std::move(reading);
  if (!bearer && bearer.error().kind() == ErrorKind::timeout)
    co_return fail(ErrorKind::credentials,
                   fmt::format("token_file: {}: reading the file timed out", sanitize(token_file, 4096)));
  co_return bearer;
}

std::function<Result<Secret>()> KafkaLogin::token_reader() const {
  if (tokens) return tokens->reader();
  return [path = token_file] { return read_bearer_token(path); };
}

}  // namespace qw::probes
