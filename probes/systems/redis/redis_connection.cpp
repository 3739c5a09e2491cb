#include "probes/systems/redis/redis_connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/asio/ip/address.hpp>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/net/reply_memory.hpp"
#include "daemon/core/net/resolver.hpp"
#include "daemon/core/net/usual_mistakes.hpp"
#include "probes/common/login/sigv4.hpp"
#include "probes/probe.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kMostElements = 100'000;
constexpr std::size_t kReadAtOnce = 4096;
// A shorter piece of a secret is not told from ordinary words.
constexpr std::size_t kTellingPiece = 5;
// Of a connection to a name.
constexpr Nanoseconds kLongestKept = std::chrono::minutes(1);

bool is_maxclients_error(const wire::RespValue& reply) {
  return reply.is(wire::RespValue::Kind::error) && reply.text.starts_with("ERR max number of clients");
}

/// The code comes from the masked text, so that it cannot reveal the password either.
Error masked_rejection(std::string_view prefix, const wire::RespValue& reply, const Secret& password) {
  const std::string text = without_secret(reply.text, password);
  if (is_maxclients_error(reply)) return {ErrorKind::rejected, text, codes::kServerFull};
  return {ErrorKind::rejected, std::string(prefix) + text, text.substr(0, text.find(' '))};
}

}  // namespace

Task<Result<void>> check_redis_connection(std::shared_ptr<RedisConnection> connection, SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"PING"});
  const auto exchange = co_await connection->exchange(pipeline, deadline);
  connection->close();
  if (!exchange) co_return std::unexpected(exchange.error());
  const auto& reply = exchange->answers.front().value;
  if (is_maxclients_error(reply)) co_return std::unexpected(masked_rejection("", reply, Secret()));
  co_return Result<void>();
}

bool is_host_name(const std::string& host) {
  boost::system::error_code error;
  asio::ip::make_address(host, error);
  return error.failed();
}

std::string without_secret(std::string_view words, const Secret& secret) {
  return mask_secrets(words, confidential_part(secret), 200, kTellingPiece);
}

void RedisPipeline::add(std::initializer_list<std::string_view> words) {
  bytes_ += wire::encode_command(std::span(words.begin(), words.size()));
  const std::string_view* const command = words.begin();
  const bool container = *command == "SENTINEL";  // each of its subcommands has a right of its own
  rights_.push_back("+" + lower_case(*command) + (container ? "|" + lower_case(*std::next(command)) : ""));
}

void RedisPipeline::append(const RedisPipeline& other) {
  bytes_ += other.bytes_;
  rights_.insert(rights_.end(), other.rights_.begin(), other.rights_.end());
}

RedisConnection::RedisConnection(net::Net& net, const Clock& clock, net::HostPort to,
                                 std::shared_ptr<net::TlsContext> tls, RedisLogin login)
    : net_(net),
      clock_(clock),
      address_(to),
      tls_(tls),
      connector_(std::make_unique<Connector>(net, clock, std::move(to), std::move(tls))),
      login_(std::move(login)) {}

RedisConnection RedisConnection::sibling(std::string purpose) const {
  RedisConnection other(net_, clock_, address_, tls_, login_);
  other.fallback_ip_ = fallback_ip_;
  other.fallback_tls_ = fallback_tls_;
  other.connector_ = std::make_unique<Connector>(connector_->sibling(std::move(purpose)));
  return other;
}

Task<Result<RedisExchange>> RedisConnection::exchange(const RedisPipeline& pipeline, SteadyTime deadline) {
  co_await look_up_again(deadline);
  // TCP keepalive may have ended an idle connection.
  if (stream_ && !stream_->quiet()) close();
  const bool kept = stream_ != nullptr;
  auto first = co_await exchange_once(pipeline, deadline);
  if (first || !kept || first.error().kind() != ErrorKind::refused) co_return first;
  co_return co_await exchange_once(pipeline, deadline);
}

/// While nobody tells where the name leads, the connection stays: servers outlive their name servers.
Task<void> RedisConnection::look_up_again(SteadyTime deadline) {
  const SteadyTime now = clock_.steady();
  if (!stream_ || now - opened_ <= kLongestKept || !is_host_name(connector_->address().host)) co_return;
  const auto addresses =
      co_await net_.resolver().resolve(connector_->address().host, now + (deadline - now) / 4);
  const auto is_peer = [this](const auto& address) {
    return net::HostPort{address.to_string(), address_.port}.print() == peer_;
  };
  if (addresses && (may_renew_ || std::ranges::none_of(*addresses, is_peer))) close();
}

void RedisConnection::fall_back_to(const std::string& ip, const config::TlsOptions& tls) {
  if (ip == fallback_ip_ || !is_host_name(address_.host)) return;
  fallback_ip_ = ip;
  fallback_tls_ = tls;
  if (fallback_tls_.server_name.empty()) fallback_tls_.server_name = address_.host;
}

Task<void> RedisConnection::choose_address(SteadyTime deadline) {
  if (fallback_ip_.empty()) co_return;
  const SteadyTime now = clock_.steady();
  const auto resolved = co_await net_.resolver().resolve(address_.host, now + (deadline - now) / 4);
  const net::HostPort to{resolved ? address_.host : fallback_ip_, address_.port};
  if (to == connector_->address()) co_return;
  const auto tls = resolved ? tls_ : ProbeContext::tls(fallback_tls_).value_or(tls_);
  connector_ = std::make_unique<Connector>(net_, clock_, to, tls);
}

Task<Result<RedisExchange>> RedisConnection::exchange_once(const RedisPipeline& pipeline,
                                                           SteadyTime deadline) {
  if (!stream_ && login_.tokens) {
    auto token = co_await login_.tokens->get(address_, deadline);
    if (!token) co_return std::unexpected(token.error());
    login_.password = std::move(*token);
  }
  const bool log_in = !stream_ && !login_.password.empty();
  if (!stream_) {
    co_await choose_address(deadline);
    auto connected = co_await connector_->connect(deadline);
    if (!connected) co_return std::unexpected(connected.error());
    stream_ = std::move(*connected);
    opened_ = clock_.steady();
    peer_ = stream_->peer();
  }
  const std::size_t replies = pipeline.size() + (log_in ? 1 : 0);
  auto done = co_await talk(request(pipeline, log_in), replies, deadline);
  if (done && log_in) {
    const auto accepted = check_login(*done);
    if (!accepted) {
      connector_->login_rejected(accepted.error());
      if (login_.tokens) login_.tokens->rejected();
      done = std::unexpected(accepted.error());
    }
  }
  done ? connector_->succeeded() : connector_->failed(done.error());
  if (!done) close();
  co_return done;
}

/// The bytes of the whole request in a type that wipes them.
Secret RedisConnection::request(const RedisPipeline& pipeline, bool log_in) const {
  std::string bytes;
  if (log_in) {
    const std::array<std::string_view, 3> words{"AUTH", login_.username, login_.password.reveal()};
    const std::array<std::string_view, 2> old_words{"AUTH", login_.password.reveal()};
    bytes = login_.username.empty() ? wire::encode_command(old_words) : wire::encode_command(words);
  }
  bytes += pipeline.bytes();
  return Secret(std::move(bytes));
}

Task<Result<RedisExchange>> RedisConnection::talk(Secret request, std::size_t replies, SteadyTime deadline) {
  RedisExchange exchange(clock_.steady(), clock_.wall());
  const auto written = co_await stream_->write(request.reveal(), deadline);
  if (!written) co_return fail_at(ErrorStep::request, written.error());
  const auto read = co_await read_answers(replies, exchange, deadline);
  if (!read) co_return fail_at(ErrorStep::request, in_words_of_server(read.error(), exchange));
  co_return exchange;
}

Task<Result<void>> RedisConnection::read_answers(std::size_t replies, RedisExchange& into,
                                                 SteadyTime deadline) {
  wire::RespLimits limits;
  limits.reply_bytes = most_bytes_;
  limits.elements = kMostElements;
  wire::RespReader reader(limits);
  std::array<char, kReadAtOnce> chunk;
  net::ReplyMemory memory;
  std::size_t bytes = 0;
  while (true) {
    const auto got = co_await stream_->read_some(chunk, deadline);
    if (!got) co_return std::unexpected(got.error());
    const SteadyTime now = clock_.steady();
    const WallTime wall = clock_.wall();
    bytes += *got;
    if (bytes > most_bytes_)
      co_return fail(ErrorKind::too_large, fmt::format("reply is larger than {} bytes", most_bytes_));
    const auto granted = co_await memory.grow_to(std::max(bytes, reader.decoded_bytes()), deadline);
    if (!granted) co_return granted;
    reader.feed(std::string_view(chunk.data(), *got));
    while (into.answers.size() < replies) {
      auto value = reader.next();
      if (!value && into.answers.empty() && (chunk[0] == 'H' || chunk[0] == '<'))
        co_return std::unexpected(value.error().within("this port appears to be an HTTP server"));
      if (!value) co_return std::unexpected(value.error());
      if (!*value) break;
      into.answers.emplace_back(std::move(**value), now, wall);
    }
    if (into.answers.size() < replies) continue;
    if (!reader.empty()) co_return fail(ErrorKind::protocol, "received more replies than commands were sent");
    co_return Result<void>();
  }
}

Result<void> RedisConnection::check_login(RedisExchange& exchange) const {
  const wire::RespValue answer = std::move(exchange.answers.front().value);
  exchange.answers.erase(exchange.answers.begin());
  if (!answer.is(wire::RespValue::Kind::error)) return {};
  const auto rejection = masked_rejection("AUTH: ", answer, login_.password);
  if (rejection.code() != "WRONGPASS" || login_.tokens) return fail_at(ErrorStep::login, rejection);
  return fail_at(ErrorStep::login,
                 net::with_wrong_login_fix(
                     rejection, "'username' and 'password_file', or their 'sentinel_' keys for a Sentinel"));
}

/// A server that closes right after an error ("max number of clients reached", protected mode) has said why.
Error RedisConnection::in_words_of_server(const Error& error, const RedisExchange& so_far) const {
  if (error.kind() != ErrorKind::refused || so_far.answers.empty()) return error;
  const wire::RespValue& last = so_far.answers.back().value;
  if (!last.is(wire::RespValue::Kind::error)) return error;
  const Error rejection = masked_rejection("", last, login_.password);
  return rejection.code() == "WRONGPASS" || rejection.code() == "NOAUTH" ? rejection.at(ErrorStep::login)
                                                                         : rejection;
}

}  // namespace qw::probes
