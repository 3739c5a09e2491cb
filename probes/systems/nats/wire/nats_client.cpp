#include "probes/systems/nats/wire/nats_client.hpp"

#include <fmt/format.h>

#include "probes/wire/json_reader.hpp"
#include "probes/wire/known_phrases.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMaxNatsOperationBytes = 64U << 10U;

Result<NatsOperation> read_nats_acknowledgement(std::string_view message, std::size_t bytes) {
  using enum NatsOperation::Kind;
  if (message.starts_with("NATS/1.0 503")) return NatsOperation{no_responders, bytes};
  auto reply = JsonReader::of(message.substr(std::min(message.find('{'), message.size())));
  if (reply.has("error")) {
    constexpr std::string_view kPhrases[] = {"expected stream does not match",
                                             "invalid operation on sealed stream",
                                             "maximum messages exceeded",
                                             "maximum messages per subject exceeded",
                                             "maximum bytes exceeded",
                                             "message size exceeds maximum allowed",
                                             "insufficient storage resources",
                                             "insufficient memory resources",
                                             "insufficient resources",
                                             "resource limits exceeded for account",
                                             "no space left on device",
                                             "JetStream system temporarily unavailable",
                                             "stream is offline",
                                             "too many requests"};
    auto error = reply.inner("error");
    const auto text = error.text("description");
    const auto code = error.if_count("err_code");
    const auto summary = code ? fmt::format("JetStream error {}", *code) : "JetStream error";
    const bool is_setting = text.contains("expected stream") || text.contains("sealed stream") ||
                            text.starts_with("maximum messages") || text.starts_with("maximum bytes") ||
                            text.starts_with("message size");
    return reply.finish(NatsOperation{is_setting ? unsuitable_stream : rejected, bytes,
                                      with_known_phrase(summary, text, kPhrases)});
  }
  if (!reply.has("seq")) reply.complain("seq", "a JetStream acknowledgement");
  return reply.finish(NatsOperation{stored, bytes});
}

}  // namespace

std::string write_nats_connect(std::string_view user, std::string_view password) {
  json::object connect{
      {"name", "quorumwatch"}, {"verbose", false}, {"headers", true}, {"no_responders", true}};
  if (!user.empty()) connect["user"] = json::string_view(user.data(), user.size());
  if (!password.empty())
    connect[user.empty() ? "auth_token" : "pass"] = json::string_view(password.data(), password.size());
  return fmt::format("CONNECT {}\r\n", json::serialize(connect));
}

std::string write_nats_publish(std::string_view stream, std::string_view inbox) {
  const auto headers = fmt::format("NATS/1.0\r\nNats-Expected-Stream: {}\r\n\r\n", stream);
  return fmt::format("SUB {1} 1\r\nUNSUB 1 1\r\nHPUB {0} {1} {2} {2}\r\n{3}\r\n", kNatsCheckSubject, inbox,
                     headers.size(), headers);
}

Result<std::optional<NatsOperation>> read_nats_operation(std::string_view input) {
  using enum NatsOperation::Kind;
  const auto end = input.find("\r\n");
  if (end == std::string_view::npos) {
    if (input.size() > kMaxNatsOperationBytes) return fail(ErrorKind::too_large, "a line exceeds 64 KiB");
    return std::nullopt;
  }
  const auto line = input.substr(0, end);
  const auto bytes = end + 2;
  if (line == "PING") return NatsOperation{ping, bytes};
  if (line == "PONG" || line == "+OK") return NatsOperation{other, bytes};
  if (line.starts_with("-ERR ")) return NatsOperation{error, bytes, std::string(line.substr(5))};
  if (line.starts_with("INFO "))
    return NatsOperation{line.contains(R"("tls_required":true)") ? tls_required : other, bytes};
  if (!line.starts_with("MSG ") && !line.starts_with("HMSG "))
    return malformed("the reply is not from a NATS client port");
  const auto size = parse_uint64(line.substr(line.rfind(' ') + 1));
  if (!size || *size > kMaxNatsOperationBytes) return malformed("a message has an invalid size");
  if (input.size() < bytes + *size + 2) return std::nullopt;
  return read_nats_acknowledgement(input.substr(bytes, *size), bytes + *size + 2);
}

}  // namespace qw::wire
