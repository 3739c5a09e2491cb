#include "probes/systems/mongodb/wire/mongodb_message.hpp"

#include <fmt/format.h>

#include "daemon/core/base/text.hpp"
#include "probes/wire/known_phrases.hpp"

namespace qw::wire::mongodb {
namespace {

constexpr std::uint32_t kOpMsg = 2013;
/// The flags, and the kind of the only section.
constexpr std::size_t kBodyPrefixBytes = 5;

void append_uint32(std::string& to, std::uint32_t value) {
  for (unsigned shift = 0; shift < 32; shift += 8) to += static_cast<char>(value >> shift & 0xffU);
}

std::uint32_t uint32_at(std::string_view bytes, std::size_t at) {
  std::uint32_t value = 0;
  for (std::size_t i = 4; i-- > 0;) value = value << 8U | static_cast<unsigned char>(bytes[at + i]);
  return value;
}

Code classify_code(std::uint64_t code) {
  switch (code) {
    case 13:    // Unauthorized
    case 8000:  // AtlasError
      return Code::unauthorized;
    case 59:   // CommandNotFound
    case 115:  // CommandNotSupported
    case 303:  // Amazon DocumentDB's "Feature not supported"
      return Code::unsupported;
    case 91:     // ShutdownInProgress
    case 11600:  // InterruptedAtShutdown
      return Code::shutting_down;
    default:
      return Code::other;
  }
}

}  // namespace

std::string write_message(std::uint32_t id, bson::Builder command, std::string_view database) {
  const auto& document = command.text("$db", database).bytes();
  std::string out;
  const auto size = static_cast<std::uint32_t>(kHeaderBytes + kBodyPrefixBytes + document.size());
  for (const std::uint32_t field : {size, id, 0U, kOpMsg}) append_uint32(out, field);
  return out.append(kBodyPrefixBytes, '\0').append(document);
}

Result<std::size_t> read_header(std::string_view header, std::uint32_t id) {
  if (header.size() != kHeaderBytes || uint32_at(header, 12) != kOpMsg ||
      uint32_at(header, 0) < kHeaderBytes + kBodyPrefixBytes)
    return fail(ErrorKind::protocol, "the reply is not a MongoDB message: check the port and 'tls'");
  if (uint32_at(header, 8) != id) return fail(ErrorKind::protocol, "the reply belongs to another request");
  const std::size_t size = uint32_at(header, 0);
  if (size > kMaxReplyBytes)
    return fail(ErrorKind::too_large, fmt::format("the reply of {} bytes exceeds the limit of 1 MiB", size));
  return size - kHeaderBytes;
}

Result<bson::Document> read_body(std::string_view body) {
  // A checksum or further replies come only on request. The upper 16 flags may be ignored.
  if (body.size() < kBodyPrefixBytes || (uint32_at(body, 0) & 0xffffU) != 0 || body[4] != 0)
    return fail(ErrorKind::protocol, "the reply has unexpected flags or sections");
  return bson::Document::parse(body.substr(kBodyPrefixBytes));
}

std::string describe_error(const bson::Document& failure) {
  // ProtocolError, Unauthorized, AuthenticationFailed, MechanismUnavailable and AtlasError concern the login.
  constexpr std::uint64_t kAboutLogin[] = {17, 13, 18, 334, 8000};
  constexpr std::string_view kPhrases[] = {"No space left on device",
                                           "User writes blocked",
                                           "waiting for replication timed out",
                                           "Not enough data-bearing nodes",
                                           "not running with --replSet",
                                           "no replset config has been received",
                                           "operation exceeded time limit",
                                           "read-only mode",
                                           "duplicate key",
                                           "not primary",
                                           "no such command"};
  const auto code = failure.count("code");
  const auto message = failure.text("errmsg");
  const auto name = failure.text("codeName");
  const auto text = code && std::ranges::count(kAboutLogin, *code) > 0
                        ? sanitize(message)
                        : with_known_phrase(is_label_name(name) ? sanitize(name, 48) : "the command failed",
                                            message, kPhrases);
  return code ? fmt::format("{} (code {})", text, *code) : text;
}

std::optional<CommandError> read_error(const bson::Document& reply) {
  if (reply.flag("ok")) return std::nullopt;
  const auto code = reply.count("code");
  std::string name(reply.text("codeName"));
  if (name.empty() && code) name = std::to_string(*code);
  return CommandError{classify_code(code.value_or(0)), describe_error(reply), std::move(name)};
}

}  // namespace qw::wire::mongodb
