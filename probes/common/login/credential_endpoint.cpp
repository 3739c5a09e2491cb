#include "probes/common/login/credential_endpoint.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/ip/address.hpp>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/percent.hpp"

namespace qw::probes {
namespace {

net::HttpClient::Options credential_reply_limits() {
  net::HttpClient::Options options;
  options.max_body = std::size_t{64} << 10U;
  return options;
}

Error status_error(const net::HttpReply& reply) {
  return Error(ErrorKind::rejected, fmt::format("HTTP status {}", reply.status), codes::http(reply.status))
      .at(ErrorStep::login);
}

}  // namespace

Result<EndpointUrl> EndpointUrl::parse(std::string_view text) {
  const auto invalid = [](std::string why) { return fail(ErrorKind::config, std::move(why)); };
  const bool tls = text.starts_with("https://");
  if (!tls && !text.starts_with("http://")) return invalid("the URL must start with https:// or http://");
  text.remove_prefix(text.find("//") + 2);
  if (!std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~' && c != '#'; }))
    return invalid("spaces, '#' and other special characters in the URL must be percent-encoded");
  const auto authority = text.substr(0, text.find_first_of("/?"));
  if (authority.contains('@')) return invalid("the URL must not contain a username or password");
  auto to = net::HostPort::parse(authority, tls ? 443 : 80);
  if (!to) return std::unexpected(to.error());
  std::string target(text.substr(authority.size()));
  if (!target.starts_with('/')) target.insert(0, "/");
  return EndpointUrl{.tls = tls, .to = std::move(*to), .target = std::move(target)};
}

bool EndpointUrl::is_loopback() const {
  boost::system::error_code error;
  const auto address = asio::ip::make_address(to.host, error);
  return error ? to.host == "localhost" : address.is_loopback();
}

net::HttpRequest form_request(std::string target, const FormFields& fields) {
  net::HttpRequest request("POST", std::move(target));
  request.headers.emplace_back("Content-Type", "application/x-www-form-urlencoded");
  for (const auto& [key, value] : fields) {
    if (!request.body.empty()) request.body += '&';
    request.body += percent_encode(key) + "=" + percent_encode(value);
  }
  return request;
}

CredentialEndpoint::CredentialEndpoint(const ProbeContext& context, std::string_view name,
                                       const net::HostPort& to, std::shared_ptr<net::TlsContext> tls,
                                       Explain explain)
    : name_(fmt::format("{} {}", name, to.print())),
      explain_(explain),
      client_(context.net, context.clock, to, std::move(tls), credential_reply_limits(),
              {.describe = status_error}) {}

Task<Result<Secret>> CredentialEndpoint::exchange(net::HttpRequest request, std::vector<Secret> secrets,
                                                  SteadyTime deadline) {
  auto reply = co_await client_.exchange(std::move(request), deadline);
  client_.close();  // renewals are minutes apart
  if (reply && reply->status == 200) co_return Secret(std::move(reply->body));
  const Error error = reply ? status_error(*reply) : reply.error();
  std::string message = error.message();
  if (const auto explanation = reply ? explain_(reply->body) : ""; !explanation.empty())
    message += ": " + explanation;
  // A server may repeat the request as it was sent.
  for (std::size_t i = 0, count = secrets.size(); i < count; ++i)
    secrets.emplace_back(percent_encode(secrets[i].reveal()));
  co_return std::unexpected(error.reworded(mask_secrets(message, secrets)).within(name_));
}

}  // namespace qw::probes
