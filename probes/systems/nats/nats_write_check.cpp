#include "probes/systems/nats/nats_write_check.hpp"

#include <array>

#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/random.hpp"
#include "probes/common/service/write_check.hpp"

namespace qw::probes {

NatsWriteOptions read_nats_write_options(config::Fields& fields) {
  NatsWriteOptions options;
  options.enabled = write_check_field(
      fields, "publishing to the subject `quorumwatch.write_check`", [&options](config::Fields& inner) {
        inner.optional("port", &options.port, "The servers' client port.");
        inner.check("port", options.port > 0 && options.port < 65'536, "must be a port number");
        inner.optional("username", &options.login.username, "A user that may publish to that subject.");
        inner.optional("password_file", &options.login.password,
                       "The user's password, or a token if `username` is not set.");
        config::tls_fields(inner, options.tls);
      });
  return options;
}

NatsWriter::NatsWriter(Connector connector, const NatsWriteOptions& options,
                       std::shared_ptr<NatsWriteHistory> history)
    : connector_(std::move(connector)),
      login_(options.login),
      uses_tls_(options.tls.enabled),
      history_(std::move(history)),
      inbox_("_INBOX.quorumwatch." + random_name()) {}

Task<Result<wire::NatsOperation>> NatsWriter::receive(SteadyTime deadline) {
  std::array<char, 1024> block{};
  while (true) {
    auto operation = wire::read_nats_operation(input_);
    if (!operation) co_return std::unexpected(operation.error());
    if (auto& complete = *operation) {
      input_.erase(0, complete->bytes);
      co_return std::move(*complete);
    }
    const auto count = co_await stream_->read_some(block, deadline);
    if (!count) co_return std::unexpected(count.error());
    input_.append(block.data(), *count);
  }
}

Task<Result<wire::NatsOperation>> NatsWriter::publish(SteadyTime deadline) {
  using Kind = wire::NatsOperation::Kind;
  Secret request(wire::write_nats_publish("quorumwatch.write_check", inbox_));
  if (!stream_) {
    auto stream = co_await connector_.connect(deadline);
    if (!stream) co_return std::unexpected(stream.error());
    stream_ = std::move(*stream);
    input_.clear();
    // The password must not be sent in plain text to a server that requires TLS.
    auto info = co_await receive(deadline);
    if (!info || (info->kind == Kind::tls_required && !uses_tls_) || info->kind == Kind::error)
      co_return info;
    connector_.succeeded();
    request = Secret(wire::write_nats_greeting(login_.username, login_.password.value.reveal(), inbox_)
                         .append(request.reveal()));
  }
  auto written = co_await stream_->write(request.reveal(), deadline);
  constexpr int kMaxOperations = 1000;
  for (int i = 0; written && i < kMaxOperations; ++i) {
    auto reply = co_await receive(deadline);
    if (!reply ||
        (reply->kind != Kind::ping && reply->kind != Kind::other && reply->kind != Kind::tls_required))
      co_return reply;
    if (reply->kind == Kind::ping) written = co_await stream_->write("PONG\r\n", deadline);
  }
  co_return written ? fail(ErrorKind::protocol, "the server sends no acknowledgement")
                    : std::unexpected(written.error());
}

CheckResult NatsWriter::result_of(const wire::NatsOperation& reply) {
  using Kind = wire::NatsOperation::Kind;
  const auto text = mask_secrets(reply.text, login_.password.value);
  if (reply.kind == Kind::stored || reply.kind == Kind::rejected) {
    history_->has_stream = true;
    return reply.kind == Kind::stored ? CheckResult::succeeded() : CheckResult::refused(text);
  }
  if (reply.kind == Kind::no_responders) {
    // A stream without a leader looks the same as one that does not exist.
    if (history_->has_stream)
      return CheckResult::unavailable("no stream responds on the subject quorumwatch.write_check");
    return CheckResult::impossible(
        GapReason::missing,
        "no stream responds on the subject quorumwatch.write_check: create one if it does not exist");
  }
  stream_.reset();
  if (reply.kind == Kind::tls_required)
    return CheckResult::impossible(
        GapReason::permission,
        "the client port requires TLS: set write_check.tls, and handshake_first on the servers");
  if (reply.text.contains("Violation"))
    return CheckResult::impossible(GapReason::permission,
                                   text + ": check write_check.username and its permissions");
  return CheckResult::unavailable(text);
}

Task<CheckResult> NatsWriter::write(std::shared_ptr<NatsWriter> self, SteadyTime deadline) {
  const bool was_open = self->stream_ != nullptr;
  auto reply = co_await self->publish(deadline);
  // The server may have closed the connection since the last write.
  if (was_open && !reply && reply.error().kind() == ErrorKind::refused) {
    self->stream_.reset();
    reply = co_await self->publish(deadline);
  }
  if (reply) co_return self->result_of(*reply);
  self->stream_.reset();
  co_return CheckResult::from(reply.error());
}

}  // namespace qw::probes
