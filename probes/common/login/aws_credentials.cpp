#include "probes/common/login/aws_credentials.hpp"

#include <utility>
#include <vector>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/login/token_file.hpp"

namespace qw::probes {

AwsCredentials::AwsCredentials(ProbeContext context, AwsIamOptions options, AwsEnvironment environment)
    : context_(std::move(context)), options_(std::move(options)), environment_(std::move(environment)) {}

Task<Result<Credentials>> AwsCredentials::fetch(SteadyTime deadline) {
  if (!source_) {
    const auto chosen = co_await choose_source(deadline);
    if (!chosen) co_return std::unexpected(chosen.error());
    source_ = *chosen;
  }
  const WallTime requested = context_.clock.wall();
  auto keys = co_await from(*source_, deadline);
  if (!keys) co_return std::unexpected(keys.error());
  Credentials credentials{.secret = std::move(keys->secret_access_key),
                          .key_id = std::move(keys->access_key_id),
                          .session_token = std::move(keys->session_token)};
  if (keys->expiration) credentials.lifetime = aws_keys_lifetime(*source_, *keys->expiration - requested);
  co_return credentials;
}

Task<Result<AwsSource>> AwsCredentials::choose_source(SteadyTime deadline) {
  const auto without_file = choose_aws_source(options_, environment_, /*has_profile=*/false);
  if (without_file == choose_aws_source(options_, environment_, /*has_profile=*/true)) co_return without_file;
  const auto file = co_await read_file(aws_credentials_path(environment_), deadline);
  // The choice is final, so a slow disk must not pass for a missing file.
  if (!file && file.error().kind() == ErrorKind::timeout) co_return std::unexpected(file.error());
  if (!file) co_return without_file;
  const auto keys = wire::parse_aws_profile(file->reveal(), aws_profile_name(options_, environment_));
  co_return choose_aws_source(options_, environment_, !keys || keys->has_value());
}

Task<Result<wire::AwsKeys>> AwsCredentials::from(AwsSource source, SteadyTime deadline) {
  switch (source) {
    case AwsSource::environment:
      break;
    case AwsSource::web_identity:
      co_return co_await from_web_identity(deadline);
    case AwsSource::file:
      co_return co_await from_file(deadline);
    case AwsSource::container:
      co_return co_await from_container(deadline);
    case AwsSource::instance_profile:
      co_return co_await from_instance_profile(deadline);
  }
  co_return from_environment();
}

Result<wire::AwsKeys> AwsCredentials::from_environment() const {
  const auto variable = [this](std::string_view name) { return Secret(std::string(environment_[name])); };
  wire::AwsKeys keys{.access_key_id = variable("AWS_ACCESS_KEY_ID"),
                     .secret_access_key = variable("AWS_SECRET_ACCESS_KEY"),
                     .session_token = variable("AWS_SESSION_TOKEN")};
  if (keys.access_key_id.empty() || keys.secret_access_key.empty())
    return fail(ErrorKind::config, "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY must both be set");
  return keys;
}

Task<Result<wire::AwsKeys>> AwsCredentials::from_file(SteadyTime deadline) {
  const auto profile = aws_profile_name(options_, environment_);
  if (!options_.credentials_file.source.empty())
    co_return read_aws_profile(options_.credentials_file.value.reveal(), profile);
  const auto path = aws_credentials_path(environment_);
  if (path.empty()) co_return fail(ErrorKind::config, "there is no home directory: set 'credentials_file'");
  const auto file = co_await read_file(path, deadline);
  if (!file) co_return std::unexpected(file.error());
  auto keys = read_aws_profile(file->reveal(), profile);
  if (!keys) co_return std::unexpected(keys.error().within(sanitize(path)));
  co_return keys;
}

Task<Result<wire::AwsKeys>> AwsCredentials::from_web_identity(SteadyTime deadline) {
  const auto role = environment_["AWS_ROLE_ARN"], path = environment_["AWS_WEB_IDENTITY_TOKEN_FILE"];
  if (role.empty() || path.empty())
    co_return fail(ErrorKind::config, "AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE must both be set");
  const auto url = sts_url(options_.region, environment_);
  const auto ready = co_await use_endpoint("AWS STS", url, deadline);
  if (!ready) co_return std::unexpected(ready.error());
  const auto token = co_await read_file(std::string(path), deadline);
  if (!token) co_return std::unexpected(token.error().within("AWS_WEB_IDENTITY_TOKEN_FILE"));
  // The session name is part of the principal, which MSK does not allow to change on a connection.
  const auto session = environment_["AWS_ROLE_SESSION_NAME"];
  auto request = form_request(url->target, {{"Action", "AssumeRoleWithWebIdentity"},
                                            {"Version", "2011-06-15"},
                                            {"RoleArn", role},
                                            {"RoleSessionName", session.empty() ? "quorumwatch" : session},
                                            {"WebIdentityToken", token->reveal()}});
  std::vector<Secret> secrets{*token};
  const auto body = co_await endpoint_->exchange(std::move(request), std::move(secrets), deadline);
  if (!body) co_return std::unexpected(body.error());
  co_return from_endpoint(wire::parse_sts_keys(body->reveal()));
}

Task<Result<wire::AwsKeys>> AwsCredentials::from_container(SteadyTime deadline) {
  constexpr std::string_view kTokenFile = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";
  const auto url = container_url(environment_);
  const auto ready = co_await use_endpoint("container endpoint", url, deadline);
  if (!ready) co_return std::unexpected(ready.error());
  Result<Secret> token = Secret(std::string(environment_["AWS_CONTAINER_AUTHORIZATION_TOKEN"]));
  if (!environment_[kTokenFile].empty())
    token = co_await read_file(std::string(environment_[kTokenFile]), deadline);
  if (!token) co_return std::unexpected(token.error().within(kTokenFile));
  net::HttpRequest request("GET", url->target);
  if (!token->empty()) request.headers.emplace_back("Authorization", token->reveal());
  // In ECS, the ID at the end of the path is the only secret.
  std::vector<Secret> secrets{*token};
  if (token->empty()) secrets.emplace_back(url->target.substr(url->target.find_last_of("/=") + 1));
  const auto body = co_await endpoint_->exchange(std::move(request), std::move(secrets), deadline);
  if (!body) co_return std::unexpected(body.error());
  co_return from_endpoint(wire::parse_aws_metadata_keys(body->reveal()));
}

/// IMDSv2 only: a session token, the role's name, then its credentials.
Task<Result<wire::AwsKeys>> AwsCredentials::from_instance_profile(SteadyTime deadline) {
  const auto ready =
      co_await use_endpoint("instance metadata service", instance_metadata_url(environment_), deadline);
  if (!ready) co_return std::unexpected(ready.error());
  net::HttpRequest session("PUT", "/latest/api/token");
  session.headers.emplace_back("X-aws-ec2-metadata-token-ttl-seconds", "60");
  const auto token = co_await endpoint_->exchange(std::move(session), {}, deadline);
  if (!token && token.error().kind() == ErrorKind::timeout)
    co_return std::unexpected(token.error().reworded(
        token.error().message() + "; in a container, the instance's hop limit must be at least 2"));
  if (!token) co_return std::unexpected(token.error());

  net::HttpRequest request("GET", "/latest/meta-data/iam/security-credentials/");
  request.headers.emplace_back("X-aws-ec2-metadata-token", trim(token->reveal()));
  const std::vector<Secret> secrets{*token};
  const auto roles = co_await endpoint_->exchange(request, secrets, deadline);
  if (!roles && codes::http_status(roles.error()) == 404U)
    co_return fail(ErrorKind::config, "the instance has no IAM role: attach an instance profile");
  if (!roles) co_return std::unexpected(roles.error());
  const auto role = wire::parse_aws_role_name(roles->reveal());
  if (!role) co_return std::unexpected(role.error().within(endpoint_->name()));

  request.target += *role;
  const auto body = co_await endpoint_->exchange(request, secrets, deadline);
  if (!body) co_return std::unexpected(body.error());
  auto keys = wire::parse_aws_metadata_keys(body->reveal());
  // The service reports a role that it cannot assume with status 200.
  if (const auto why = wire::parse_aws_error(body->reveal()); !keys && !why.empty() && why != "Success")
    keys = fail(ErrorKind::rejected, mask_secrets(why, secrets));
  co_return from_endpoint(std::move(keys));
}

Task<Result<Secret>> AwsCredentials::read_file(std::string path, SteadyTime deadline) {
  auto reading = async::run(context_.disk, [path] { return read_token_file(path); },
                            {.lane = path, .timeout = deadline - context_.clock.steady()});
  auto content = co_await std::move(reading);
  if (!content && content.error().kind() == ErrorKind::timeout)
    co_return std::unexpected(content.error().within(sanitize(path)));
  co_return content;
}

Task<Result<void>> AwsCredentials::use_endpoint(std::string_view name, Result<EndpointUrl> url,
                                                SteadyTime deadline) {
  if (!url) co_return std::unexpected(url.error());
  if (endpoint_) co_return Result<void>();
  config::TlsOptions tls_options;
  tls_options.enabled = url->tls;
  tls_options.ca_file.value = environment_["AWS_CA_BUNDLE"];
  auto loading =
      async::run(url->tls ? context_.disk : nullptr, [tls_options] { return ProbeContext::tls(tls_options); },
                 {.lane = "AWS_CA_BUNDLE", .timeout = deadline - context_.clock.steady()});
  auto tls = co_await std::move(loading);
  if (!tls) co_return std::unexpected(tls.error().within("AWS_CA_BUNDLE"));
  endpoint_.emplace(context_, name, url->to, std::move(*tls), wire::parse_aws_error);
  co_return Result<void>();
}

Result<wire::AwsKeys> AwsCredentials::from_endpoint(Result<wire::AwsKeys> keys) const {
  if (!keys) return std::unexpected(keys.error().within(endpoint_->name()));
  return keys;
}

}  // namespace qw::probes
