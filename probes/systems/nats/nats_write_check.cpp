#include "probes/systems/nats/nats_write_check.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/random.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/systems/nats/nats_client_port.hpp"

namespace qw::probes {
namespace {

constexpr const char* kNatsStreamMissing =
    "no responding server has the check's stream: run the write check's setup from the NATS page of the "
    "manual";

/// The sum of the last sequences of the replicated streams. Unknown if any stream has no responding leader.
std::optional<std::uint64_t> count_stored_messages(std::span<const Answer<NatsState>> answers) {
  std::set<std::string_view> responding;
  for (const auto& answer : answers) responding.insert(answer.state.name);

  std::uint64_t stored = 0;
  for (const auto& answer : answers) {
    for (const auto& stream : answer.state.jetstream.streams) {
      const auto& group = stream.group;
      if (!group) continue;
      if (!responding.contains(group->leader)) return std::nullopt;
      if (answer.state.leads(group) && !group->peers.empty()) stored += stream.last;
    }
  }
  return stored;
}

bool leads_check_stream(const Answer<NatsState>& answer) {
  const auto& stream = answer.state.check_stream;
  return stream && answer.state.leads(stream->group);
}

}  // namespace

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

void NatsCheckStream::observe(std::span<const Answer<NatsState>> answers, bool all_listed) {
  const auto before = std::exchange(
      stored_by_clients, all_listed && !answers.empty() ? count_stored_messages(answers) : std::nullopt);
  fails_alone = before && stored_by_clients > before && std::ranges::none_of(answers, leads_check_stream);

  mistake = all_listed && !answers.empty() ? kNatsStreamMissing : "";
  for (const auto& answer : answers) {
    const auto& stream = answer.state.check_stream;
    if (!stream) continue;
    name = stream->name;
    const std::size_t servers = answer.state.jetstream.meta_size;
    const auto replicas = stream->group ? stream->group->peers.size() + 1 : 1;
    // A stream with a single replica is listed only while that server responds.
    const bool is_fragile = replicas == 2 && servers > 2 && answers.size() < servers;
    mistake = is_fragile
                  ? "the check's stream has too few replicas to tolerate a stopped server: give it 3 replicas"
                  : "";
    if (!is_fragile) return;
  }
}

void NatsCheckStream::excuse_own_failure(Facts& facts) const {
  if (!fails_alone || facts.unanswered.empty()) return;
  for (auto& result : facts.service) {
    const bool has_failed =
        result.outcome == ServiceOutcome::refused || result.outcome == ServiceOutcome::unavailable;
    if (result.operation != Operation::write || result.reported || !has_failed) continue;
    result.outcome = ServiceOutcome::skipped;
    result.disk = DiskFault::none;
    result.reason = "only the check's stream has no responding leader: " + result.reason;
    facts.warnings.push_back(
        gap(GapPart::write_check, GapReason::unavailable, "write_check: " + result.reason, result.member));
  }
}

NatsWriter::NatsWriter(Connector connector, std::shared_ptr<net::TlsContext> tls, Login login,
                       std::shared_ptr<NatsCheckStream> check_stream)
    : connector_(std::move(connector)),
      tls_(std::move(tls)),
      login_(std::move(login)),
      check_stream_(std::move(check_stream)),
      inbox_("_INBOX.quorumwatch." + random_name()) {}

Task<Result<wire::NatsOperation>> NatsWriter::open(SteadyTime deadline) {
  auto stream = co_await connector_.connect(deadline);
  if (!stream) co_return std::unexpected(stream.error());
  stream_ = std::move(*stream);
  auto greeting = co_await open_nats_session(*stream_, input_, tls_, connector_.address().host, deadline);
  co_return greeting;
}

Task<Result<wire::NatsOperation>> NatsWriter::publish(SteadyTime deadline) {
  using Kind = wire::NatsOperation::Kind;
  Secret request(wire::write_nats_publish(check_stream_->name, inbox_));
  if (!stream_) {
    auto info = co_await open(deadline);
    // The password must not be sent in plain text to a server that requires TLS.
    if (!info || (info->kind == Kind::tls_required && !tls_) || info->kind == Kind::error) co_return info;
    request = Secret(
        wire::write_nats_connect(login_.username, login_.password.value.reveal()).append(request.reveal()));
  }

  auto written = co_await stream_->write(request.reveal(), deadline);
  constexpr int kMaxOperations = 1000;
  for (int i = 0; written && i < kMaxOperations; ++i) {
    auto reply = co_await receive_nats_operation(*stream_, input_, deadline);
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
    check_stream_->has_responded = true;
    return reply.kind == Kind::stored ? CheckResult::succeeded() : CheckResult::refused(text);
  }
  if (reply.kind == Kind::unsuitable_stream)
    return CheckResult::impossible(GapReason::unsupported,
                                   text +
                                       ": give the subject quorumwatch.write_check a stream of its own, as "
                                       "the NATS page of the manual describes");
  if (reply.kind == Kind::no_responders) {
    // A stream without a leader looks the same as one in another account.
    if (check_stream_->has_responded)
      return CheckResult::unavailable("no stream responds on the subject quorumwatch.write_check");
    return CheckResult::impossible(GapReason::missing,
                                   "no stream responds on the subject quorumwatch.write_check: create one in "
                                   "the user's account if it does not exist");
  }

  if (reply.kind == Kind::tls_required)
    return CheckResult::impossible(GapReason::permission,
                                   "the client port requires TLS: set write_check.tls");
  if (reply.text.contains("Violation") || reply.text.contains("Authentication"))
    return CheckResult::impossible(GapReason::permission,
                                   text + ": check write_check.username and its permissions");
  if (reply.text.contains("maximum account") || reply.text.contains("maximum subscriptions"))
    return CheckResult::impossible(GapReason::limit, text + ": raise the limit of the check's account");
  return CheckResult::unavailable(text);
}

Task<CheckResult> NatsWriter::write(std::shared_ptr<NatsWriter> self, SteadyTime deadline) {
  const auto reply = co_await self->publish(deadline);
  reply ? self->connector_.succeeded() : self->connector_.failed(reply.error());
  auto result = reply ? self->result_of(*reply) : CheckResult::from(reply.error());
  if (result.outcome != ServiceOutcome::succeeded) self->stream_.reset();

  const auto& mistake = self->check_stream_->mistake;
  if (result.outcome == ServiceOutcome::unavailable && !mistake.empty())
    co_return CheckResult::impossible(GapReason::missing, mistake);
  co_return result;
}

}  // namespace qw::probes
