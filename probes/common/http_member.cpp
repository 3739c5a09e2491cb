#include "probes/common/http_member.hpp"

#include <fmt/format.h>

#include "daemon/base/text.hpp"
#include "daemon/net/base64.hpp"
#include "probes/common/http_timing.hpp"

namespace qw::probes {
namespace {

/// Lists of nodes and pages of metrics grow with an installation.
net::HttpClient::Options large_replies() {
  net::HttpClient::Options options;
  options.max_body = 16U << 20U;
  return options;
}

}  // namespace

HttpMember::Token HttpMember::Token::bearer(const Secret& token) {
  if (token.empty()) return {};
  return {"Authorization", Secret(fmt::format("Bearer {}", token.reveal()))};
}

HttpMember::Token HttpMember::Token::basic(std::string_view username, const Secret& password) {
  if (username.empty()) return {};
  return {"Authorization", Secret(net::basic_login(username, password.reveal()))};
}

HttpMember::HttpMember(const ProbeContext& context, const net::HostPort& to,
                       std::shared_ptr<net::TlsContext> tls, Token token)
    : pool_(context.pool),
      name_(to.print()),
      client_(
          std::make_unique<net::HttpClient>(context.net, context.clock, to, std::move(tls), large_replies())),
      token_(std::move(token)) {}

Result<std::deque<HttpMember>> HttpMember::make(const ProbeContext& context, const Access& access,
                                                const Token& token) {
  auto tls = ProbeContext::tls(access.tls);
  if (!tls) return std::unexpected(tls.error());
  std::deque<HttpMember> out;
  for (const auto& member : access.members) out.emplace_back(context, member, *tls, token);
  return out;
}

Task<Result<net::HttpReply>> HttpMember::exchange(net::HttpRequest request, SteadyTime deadline) {
  if (!token_.value.empty()) request.headers.emplace_back(token_.header, token_.value.reveal());
  auto reply = co_await client_->exchange(std::move(request), deadline);
  if (!reply) co_return std::unexpected(reply.error());
  auto trip = round_trip_of(name_, *reply);
  if (!shortest_ || trip.value < shortest_->value) {
    shortest_ = std::move(trip);
    clock_ = clock_of(name_, *reply);
  }
  co_return reply;
}

Error HttpMember::refusal_in(const net::HttpReply& reply) {
  const bool refused = reply.status == 401 || reply.status == 403;
  const auto words = sanitize(trim(reply.body), 200);
  return {refused ? ErrorKind::rejected : ErrorKind::protocol,
          fmt::format("HTTP status {}{}{}", reply.status, words.empty() ? "" : ": ", words)};
}

void HttpMember::add_timing(Facts& into) const {
  if (shortest_) into.round_trips.push_back(*shortest_);
  if (clock_) into.clocks.push_back(*clock_);
}

}  // namespace qw::probes
