#include "probes/common/connections/http_member.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/base64.hpp"
#include "daemon/core/net/usual_mistakes.hpp"
#include "probes/common/connections/http_errors.hpp"
#include "probes/common/connections/http_timing.hpp"

namespace qw::probes {
namespace {

/// Lists of nodes and pages of metrics grow with an installation.
net::HttpClient::Options large_replies() {
  net::HttpClient::Options options;
  options.max_body = 16U << 20U;
  return options;
}

std::vector<Secret> secrets_of(const HttpMember::Token& token) {
  return token.parts.empty() ? std::vector{token.value} : token.parts;
}

/// Status 403 normally means a missing permission, but Consul also uses it for an unknown token.
bool is_failed_http_login(const net::HttpReply& reply) {
  return reply.status == 401 || (reply.status == 403 && reply.body.contains("ACL not found"));
}

Error describe_status(const HttpMember::Token& token, const net::HttpReply& reply) {
  const bool refused = reply.status == 401 || reply.status == 403;
  const auto denial = refused && token.shows_denials ? mask_secrets(trim(reply.body), secrets_of(token)) : "";
  const auto error = Error(refused ? ErrorKind::rejected : ErrorKind::protocol,
                           denial.empty() ? describe_http_error(reply.status, reply.body)
                                          : fmt::format("HTTP status {}: {}", reply.status, denial),
                           codes::http(reply.status))
                         .at(is_failed_http_login(reply) ? ErrorStep::login : ErrorStep::request);
  // Go and nginx respond in plain text to a plain request on a TLS port.
  if (reply.status == 400 && reply.body.contains("HTTPS"))
    return net::with_fix(error, net::Mistake::tls_missing);
  const auto keys = token.keys.empty() ? net::kTokenKeys : token.keys;
  if (refused && token.value.empty()) return net::with_missing_login_fix(error, keys);
  return is_failed_http_login(reply) ? net::with_wrong_login_fix(error, keys) : error;
}

Task<Result<void>> put_piece(async::WorkerPool* pool, const HttpMember::PutPiece* put,
                             net::ReplyMemory* memory, SteadyTime deadline, std::string piece) {
  Result<std::size_t> buffered;
  co_await async::run_borrowed(piece.size() < kLargeReplyBytes ? nullptr : pool,
                               [&] { buffered = (*put)(piece); });
  if (!buffered) co_return std::unexpected(buffered.error());
  const auto granted = co_await memory->grow_to(*buffered, deadline);
  co_return granted;
}

}  // namespace

HttpMember::Token::Token() = default;

HttpMember::Token HttpMember::Token::bearer(const Secret& token) {
  if (token.empty()) return {};
  return {"Authorization", Secret(fmt::format("Bearer {}", token.reveal())), {token}};
}

HttpMember::Token HttpMember::Token::basic(std::string_view username, const Secret& password) {
  Token token;
  token.keys = net::kPasswordKeys;
  if (username.empty()) return token;
  token.header = "Authorization";
  token.value = Secret(net::basic_login(username, password.reveal()));
  const auto value = token.value.reveal();
  token.parts = {password, Secret(std::string(value.substr(value.find(' ') + 1)))};
  return token;
}

HttpMember::HttpMember(const ProbeContext& context, const net::HostPort& to,
                       std::shared_ptr<net::TlsContext> tls, Token token)
    : net_(&context.net),
      clock_source_(&context.clock),
      pool_(context.pool),
      to_(to),
      tls_(tls),
      name_(to.print()),
      secrets_(secrets_of(token)),
      client_(std::make_unique<BackoffHttpClient>(
          context.net, context.clock, to, std::move(tls), large_replies(),
          BackoffHttpClient::Rejections{std::bind_front(&describe_status, token), &is_failed_http_login})),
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
  // A member that fails is not listed, and must not hold more than its share of connections.
  if (!reply && listing_client_) listing_client_->close();
  if (!reply && reply.error().code() == codes::kNotHttp)
    co_return std::unexpected(net::with_fix(reply.error(), net::Mistake::wrong_port));
  if (!reply) co_return std::unexpected(reply.error());
  auto trip = round_trip_of(name_, *reply);
  if (!shortest_ || trip.value < shortest_->value) {
    shortest_ = std::move(trip);
    clock_ = clock_of(name_, *reply);
  }
  co_return reply;
}

Task<Result<RequestTimes>> HttpMember::get_in_pieces(std::string path, PutPiece put, net::ReplyMemory* memory,
                                                     SteadyTime deadline) {
  net::HttpRequest request("GET", path);
  request.on_body = std::bind_front(&put_piece, pool_, &put, memory, deadline);
  request.max_streamed_body = kMaxStreamedBytes;
  const auto reply = co_await exchange(std::move(request), deadline);
  path.erase(std::min(path.find('?'), path.size()));
  if (!reply) co_return std::unexpected(masked(reply.error()).within(path));
  if (reply->status != 200) co_return std::unexpected(refusal_in(*reply).within(path));
  co_return RequestTimes{.sent = reply->sent, .received = reply->received};
}

std::shared_ptr<HttpMember> HttpMember::clone() const {
  return std::make_shared<HttpMember>(ProbeContext{.net = *net_, .clock = *clock_source_, .pool = pool_}, to_,
                                      tls_, token_);
}

std::shared_ptr<HttpMember> HttpMember::sibling() const {
  if (sibling_.use_count() != 1) sibling_ = clone();
  return {sibling_.get(), [kept = sibling_](HttpMember* /*released*/) { kept->close(); }};
}

std::shared_ptr<HttpMember> HttpMember::listing_client() {
  if (!listing_client_) listing_client_ = clone();
  return listing_client_;
}

Error HttpMember::masked(const Error& error) const {
  return error.reworded(mask_secrets(error.message(), secrets_, 1024));
}

Error HttpMember::refusal_in(const net::HttpReply& reply) const {
  return describe_status(token_, reply);
}

void HttpMember::add_timing(Facts& into) const {
  if (shortest_) into.round_trips.push_back(*shortest_);
  if (clock_) into.clocks.push_back(*clock_);
}

}  // namespace qw::probes
