#include "probes/common/login/oauth.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/base64.hpp"
#include "probes/common/login/credential_endpoint.hpp"
#include "probes/common/login/wire/oauth_reply.hpp"

namespace qw::probes {
namespace {

/// For an opaque token without `expires_in`.
constexpr Nanoseconds kAssumedTokenLifetime = std::chrono::minutes(5);

std::optional<WallTime> jwt_expiry(std::string_view token) {
  const auto parts = split(token, '.');
  if (parts.size() != 3) return std::nullopt;
  std::string payload(parts[1]);
  std::ranges::replace(payload, '-', '+');
  std::ranges::replace(payload, '_', '/');
  payload.append((4 - payload.size() % 4) % 4, '=');
  return wire::parse_jwt_expiry(net::from_base64(payload).value_or(""));
}

class OauthClient {
 public:
  OauthClient(const ProbeContext& context, OauthOptions options, const EndpointUrl& url,
              std::shared_ptr<net::TlsContext> tls)
      : clock_(context.clock),
        options_(std::move(options)),
        target_(url.target),
        endpoint_(context, "token endpoint", url.to, std::move(tls), wire::parse_oauth_error) {}

  Task<Result<Credentials>> fetch(SteadyTime deadline) {
    const WallTime requested = clock_.wall();
    std::vector<Secret> secrets{options_.client_secret.value, basic_login()};
    const auto body = co_await endpoint_.exchange(request(), std::move(secrets), deadline);
    if (!body) co_return std::unexpected(body.error());
    auto credentials = read_oauth_credentials(body->reveal(), requested);
    if (!credentials) co_return std::unexpected(credentials.error().within(endpoint_.name()));
    co_return credentials;
  }

 private:
  /// RFC 6749, section 2.3.1: both parts are form-encoded first.
  Secret basic_login() const {
    return Secret(net::base64(percent_encode(options_.client_id) + ":" +
                              percent_encode(options_.client_secret.value.reveal())));
  }

  net::HttpRequest request() const {
    const auto scope = fmt::format("{}", fmt::join(options_.scopes, " "));
    FormFields fields{{"grant_type", "client_credentials"}};
    if (!scope.empty()) fields.emplace_back("scope", scope);
    for (const auto& [key, value] : options_.endpoint_params) fields.emplace_back(key, value);
    const bool basic = options_.client_auth == "basic";
    if (!basic) {
      fields.emplace_back("client_id", options_.client_id);
      fields.emplace_back("client_secret", options_.client_secret.value.reveal());
    }
    auto out = form_request(target_, fields);
    out.headers.emplace_back("Accept", "application/json");
    if (basic) out.headers.emplace_back("Authorization", fmt::format("Basic {}", basic_login().reveal()));
    return out;
  }

  const Clock& clock_;
  OauthOptions options_;
  std::string target_;
  CredentialEndpoint endpoint_;
};

void check_oauth(config::Fields& fields, const OauthOptions& options) {
  const auto url = EndpointUrl::parse(options.token_url);
  if (!url) fields.check("token_url", false, url.error().message());
  fields.check("tls", !url || url->tls || !options.tls.enabled, "requires a token_url with https://");
  fields.check("client_id", !options.client_id.empty(), "must not be empty");
  for (const std::string key : {"grant_type", "scope", "client_id", "client_secret"}) {
    fields.check("endpoint_params", !options.endpoint_params.contains(key),
                 fmt::format("must not contain '{}', which quorumwatch sets itself", key));
  }
}

}  // namespace

void oauth_fields(config::Fields& fields, OauthOptions& options) {
  options.enabled = fields.object(
      "oauth",
      "Obtains tokens with the OAuth 2.0 client credentials grant, and renews them before they expire.",
      [&options](config::Fields& inner) {
        inner.required("token_url", &options.token_url,
                       "URL of the token endpoint. With http://, the client secret is sent in clear text.");
        inner.required("client_id", &options.client_id, "OAuth client ID.");
        inner.required("client_secret_file", &options.client_secret, "OAuth client secret.");
        inner.optional("client_auth", config::Choice{&options.client_auth, {"basic", "post"}},
                       "Where the client ID and secret are sent: in the Authorization header (`basic`) or in "
                       "the request body (`post`).");
        inner.optional("scopes", &options.scopes, "Scopes to request.");
        inner.optional("endpoint_params", &options.endpoint_params,
                       "Additional parameters of the token request, such as `audience`.");
        config::tls_fields(inner, options.tls);
        check_oauth(inner, options);
      });
}

Result<Credentials> read_oauth_credentials(std::string_view body, WallTime requested) {
  auto token = wire::parse_oauth_token(body);
  if (!token) return std::unexpected(token.error());
  Nanoseconds lifetime = kAssumedTokenLifetime;
  if (token->expires_in) {
    lifetime = *token->expires_in;
  } else if (const auto expiry = jwt_expiry(token->access_token.reveal())) {
    lifetime = *expiry - requested;
  }
  return Credentials{.secret = std::move(token->access_token), .lifetime = lifetime};
}

Result<std::shared_ptr<LoginTokens>> make_oauth_tokens(const ProbeContext& context,
                                                       const OauthOptions& options) {
  const auto url = EndpointUrl::parse(options.token_url);
  if (!url) return std::unexpected(url.error().within("token_url"));
  auto tls_options = options.tls;
  tls_options.enabled = url->tls;
  auto tls = ProbeContext::tls(tls_options);
  if (!tls) return std::unexpected(tls.error().within("oauth"));
  auto client = std::make_shared<OauthClient>(context, options, *url, std::move(*tls));
  return std::make_shared<LoginTokens>(
      context, "an OAuth token", [client](SteadyTime deadline) { return client->fetch(deadline); },
      [](const Credentials& credentials, const net::HostPort&, WallTime) { return credentials.secret; });
}

}  // namespace qw::probes
