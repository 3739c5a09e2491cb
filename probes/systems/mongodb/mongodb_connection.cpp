#include "probes/systems/mongodb/mongodb_connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "daemon/core/net/digest.hpp"
#include "daemon/core/net/scram.hpp"

namespace qw::probes {
namespace {

using wire::bson::Builder;
using wire::mongodb::Code;

constexpr std::string_view kMongoSha1 = "SCRAM-SHA-1";
constexpr std::string_view kMongoSha256 = "SCRAM-SHA-256";

/// Names the connection in the server's log and in currentOp.
Builder client_metadata() {
  return Builder()
      .child("application", Builder().text("name", "quorumwatch"))
      .child("driver", Builder().text("name", "quorumwatch").text("version", "1"))
      .child("os", Builder().text("type", "Linux"));
}

/// For SCRAM-SHA-1, MongoDB stores a digest of the password.
net::ScramClient make_mongo_scram(const Login& login, bool sha1, std::string_view nonce) {
  if (!sha1) return {net::ScramHash::sha256, login.username, login.password.value, nonce};
  const Secret salted(fmt::format("{}:mongo:{}", login.username, login.password.value.reveal()));
  return {net::ScramHash::sha1, login.username, Secret(net::md5_hex(salted.reveal())), nonce};
}

Builder continue_login(const MongoReply& before, std::string_view payload) {
  const auto conversation = before.document.count("conversationId").value_or(1);
  return Builder()
      .number("saslContinue", 1)
      .number("conversationId", static_cast<std::int32_t>(conversation))
      .binary("payload", payload);
}

}  // namespace

MongoConnection::MongoConnection(const ProbeContext& context, net::HostPort to,
                                 std::shared_ptr<net::TlsContext> tls)
    : context_(context), connector_(context.net, context.clock, std::move(to), std::move(tls)) {}

MongoConnection::MongoConnection(const ProbeContext& context, Connector connector)
    : context_(context), connector_(std::move(connector)) {}

MongoConnection MongoConnection::sibling(std::string purpose) const {
  return {context_, connector_.sibling(std::move(purpose))};
}

Builder MongoConnection::hello_command() const {
  return Builder().number(has_hello_ ? "hello" : "isMaster", 1);
}

Task<Result<MongoReply>> MongoConnection::hello(SteadyTime deadline) {
  auto command = hello_command();
  const bool is_new = !stream_ || !stream_->quiet();
  if (is_new) {
    close();
    auto stream = co_await connector_.connect(deadline);
    if (!stream) co_return std::unexpected(stream.error());
    stream_ = std::move(*stream);
    logged_in_ = false;
    ++generation_;
    command.child("client", client_metadata());
  }
  auto reply = co_await run(std::move(command), deadline);
  if (is_new) reply ? connector_.succeeded() : connector_.failed(reply.error());
  if (reply && reply->error && reply->error->code == Code::unsupported && std::exchange(has_hello_, false))
    reply = co_await run(hello_command(), deadline);
  if (!reply || !reply->error) co_return reply;
  if (reply->error->code == Code::shutting_down)
    co_return fail(ErrorKind::refused, "the server is shutting down", reply->error->name);
  co_return fail(ErrorKind::rejected, "hello failed: " + reply->error->message, reply->error->name);
}

Task<Result<MongoReply>> MongoConnection::run(Builder command, SteadyTime deadline, std::string database) {
  // The stream is put back only after a complete reply.
  auto stream = std::exchange(stream_, nullptr);
  if (!stream) co_return fail(ErrorKind::refused, "the connection was lost");
  const auto id = ++requests_;
  const auto request = wire::mongodb::write_message(id, std::move(command), database);
  MongoReply reply;
  reply.times.sent = context_.clock.steady();
  reply.wall_sent = context_.clock.wall();
  const auto written = co_await stream->write(request, deadline);
  if (!written) co_return std::unexpected(written.error());
  const auto header = co_await net::read_exactly(*stream, wire::mongodb::kHeaderBytes, deadline);
  if (!header) co_return std::unexpected(header.error());
  const auto size = wire::mongodb::read_header(*header, id);
  if (!size) co_return std::unexpected(size.error());
  auto body = co_await net::read_exactly(*stream, *size, deadline);
  if (!body) co_return std::unexpected(body.error());
  reply.times.received = context_.clock.steady();
  reply.wall_received = context_.clock.wall();

  reply.bytes = std::make_unique<const std::string>(std::move(*body));
  const auto document = wire::mongodb::read_body(*reply.bytes);
  if (!document) co_return std::unexpected(document.error());
  reply.document = *document;
  reply.error = wire::mongodb::read_error(*document);
  stream_ = std::move(stream);
  co_return reply;
}

Task<Result<MongoReply>> MongoConnection::run_login_step(Builder command, std::string database,
                                                         SteadyTime deadline) {
  auto reply = co_await run(std::move(command), deadline, std::move(database));
  if (!reply || !reply->error) co_return reply;
  co_return fail(reply->error->code == Code::shutting_down ? ErrorKind::refused : ErrorKind::rejected,
                 reply->error->message, reply->error->name);
}

Task<Result<void>> MongoConnection::log_in(const MongoAccount& account, SteadyTime deadline) {
  auto question = hello_command();
  question.text("saslSupportedMechs", account.auth_source + "." + account.login.username);
  const auto offer = co_await run_login_step(std::move(question), "admin", deadline);
  if (!offer) co_return std::unexpected(offer.error());
  const auto mechanisms = offer->document.child("saslSupportedMechs").texts();
  const bool sha1 = std::ranges::count(mechanisms, kMongoSha256) == 0;
  auto done = co_await run_scram(account, sha1, deadline);
  if (done || !mechanisms.empty() || done.error().kind() != ErrorKind::rejected || !is_open()) co_return done;
  // Without a list, the specification prescribes SCRAM-SHA-1, but some compatible servers have only SHA-256.
  const auto second = co_await run_scram(account, /*sha1=*/false, deadline);
  co_return second ? second : done;
}

Task<Result<void>> MongoConnection::run_scram(const MongoAccount& account, bool sha1, SteadyTime deadline) {
  const auto& source = account.auth_source;
  const auto nonce = net::make_scram_nonce();
  if (!nonce) co_return std::unexpected(nonce.error());
  // Shared with the worker, which may outlive this coroutine.
  const auto scram = std::make_shared<net::ScramClient>(make_mongo_scram(account.login, sha1, *nonce));
  Builder start;
  start.number("saslStart", 1)
      .text("mechanism", sha1 ? kMongoSha1 : kMongoSha256)
      .binary("payload", scram->first())
      .child("options", Builder().flag("skipEmptyExchange", true));
  const auto challenge = co_await run_login_step(std::move(start), source, deadline);
  if (!challenge) co_return std::unexpected(challenge.error());

  auto finish = [scram, text = std::string(challenge->document.binary("payload"))] {
    return scram->finish(text);
  };
  auto derive = async::run(context_.pool, std::move(finish), {.timeout = deadline - context_.clock.steady()});
  const auto proof = co_await std::move(derive);
  if (!proof) co_return std::unexpected(proof.error());
  auto last = co_await run_login_step(continue_login(*challenge, *proof), source, deadline);
  if (!last) co_return std::unexpected(last.error());
  if (const auto verified = scram->verify(last->document.binary("payload")); !verified) {
    close();
    co_return verified;
  }
  // Servers that ignore skipEmptyExchange expect one more message.
  if (!last->document.flag("done")) {
    const auto end = co_await run_login_step(continue_login(*last, ""), source, deadline);
    if (!end) co_return std::unexpected(end.error());
  }
  logged_in_ = true;
  co_return Result<void>();
}

}  // namespace qw::probes
