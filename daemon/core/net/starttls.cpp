#include "daemon/core/net/starttls.hpp"

#include <fmt/format.h>

#include <array>
#include <string>

#include "daemon/core/base/text.hpp"

namespace qw::net {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t kMaxGreetingBytes = 16'384;
constexpr std::string_view kNoTls = "TLS is not enabled on the server";

std::size_t byte_at(std::string_view text, std::size_t at) {
  return static_cast<unsigned char>(text[at]);
}

Task<Result<void>> read_more(Stream& stream, std::string& into, SteadyTime deadline) {
  if (into.size() > kMaxGreetingBytes)
    co_return fail(ErrorKind::too_large, "the server's greeting is larger than 16 KiB");
  std::array<char, 1024> block{};
  const auto got = co_await stream.read_some(block, deadline);
  if (!got) co_return std::unexpected(got.error());
  into.append(block.data(), *got);
  co_return Result<void>();
}

/// One command of a line-based protocol, and how the last line of its reply starts on success.
struct TextStep {
  std::string_view command, success;
};

Task<Result<void>> exchange_lines(Stream& stream, std::span<const TextStep> steps, SteadyTime deadline) {
  for (const auto& step : steps) {
    if (!step.command.empty()) {
      auto written = co_await stream.write(step.command, deadline);
      if (!written) co_return written;
    }
    std::string reply;
    for (std::size_t from = 0;;) {
      const auto end = reply.find('\n', from);
      if (end == std::string::npos) {
        auto read = co_await read_more(stream, reply, deadline);
        if (!read) co_return read;
        continue;
      }
      const auto line = trim(std::string_view(reply).substr(from, end - from));
      from = end + 1;
      // "250-SIZE" in SMTP, and untagged data in IMAP.
      if ((line.size() > 3 && line[3] == '-' && parse_uint64(line.substr(0, 3))) ||
          (!step.command.empty() && line.starts_with("* ")))
        continue;
      if (line.starts_with(step.success)) break;
      co_return fail(
          ErrorKind::protocol,
          step.command.empty()
              ? fmt::format("unexpected greeting '{}': check 'protocol' and the port", sanitize(line, 100))
              : fmt::format("the server rejected {}: {}", trim(step.command), sanitize(line, 100)));
    }
  }
  co_return Result<void>();
}

constexpr TextStep kSmtpSteps[] = {
    {"", "220"}, {"EHLO quorumwatch.invalid\r\n", "250"}, {"STARTTLS\r\n", "220"}};
constexpr TextStep kSmtpQuit[] = {{"QUIT\r\n", "221"}};
constexpr TextStep kImapSteps[] = {{"", "* OK"}, {"a STARTTLS\r\n", "a OK"}};
constexpr TextStep kImapLogout[] = {{"b LOGOUT\r\n", "b OK"}};

Task<Result<void>> greet_postgres(Stream& plain, SteadyTime deadline) {
  auto written = co_await plain.write("\0\0\0\x08\x04\xd2\x16\x2f"sv, deadline);  // SSLRequest
  if (!written) co_return written;
  const auto answer = co_await read_exactly(plain, 1, deadline);
  if (!answer) co_return std::unexpected(answer.error());
  if (*answer != "S") co_return fail(ErrorKind::protocol, std::string(kNoTls));
  co_return Result<void>();
}

Task<Result<void>> greet_ldap(Stream& plain, SteadyTime deadline) {
  // An extended request for StartTLS (RFC 4511 4.14).
  constexpr auto kRequest =
      "\x30\x1d\x02\x01\x01\x77\x18\x80\x16"
      "1.3.6.1.4.1.1466.20037"sv;
  auto written = co_await plain.write(kRequest, deadline);
  if (!written) co_return written;
  for (std::string reply;;) {
    auto read = co_await read_more(plain, reply, deadline);
    if (!read) co_return read;
    const auto result = read_ldap_result(reply);
    if (!result) co_return std::unexpected(result.error());
    const auto code = *result;
    if (!code) continue;
    if (*code != 0)
      co_return fail(ErrorKind::protocol, fmt::format("{} (LDAP result code {})", kNoTls, *code));
    co_return Result<void>();
  }
}

Task<Result<std::string>> read_mysql_packet(Stream& stream, SteadyTime deadline) {
  const auto head = co_await read_exactly(stream, 4, deadline);
  if (!head) co_return std::unexpected(head.error());
  const auto size = byte_at(*head, 0) | byte_at(*head, 1) << 8U | byte_at(*head, 2) << 16U;
  if (size == 0 || size > kMaxGreetingBytes)
    co_return fail(ErrorKind::protocol, "not a MySQL server: check 'protocol' and the port");
  co_return co_await read_exactly(stream, size, deadline);
}

/// `payload` is shorter than 256 bytes.
std::string mysql_packet(int sequence, std::string_view payload) {
  return std::string{static_cast<char>(payload.size()), '\0', '\0', static_cast<char>(sequence)}.append(
      payload);
}

/// An SSLRequest, and the start of a login: protocol 4.1 with authentication plugins, 16 MiB, utf8.
std::string mysql_capabilities(bool tls) {
  std::string out(tls ? "\x01\x8a\x08\0\0\0\0\x01\x21"sv : "\x01\x82\x08\0\0\0\0\x01\x21"sv);
  out.resize(32);
  return out;
}

/// After max_connect_errors aborted handshakes, the server blocks every client on this host. A denied login
/// does not count, so the handshake is completed as an unknown user without a password.
Task<void> complete_mysql_handshake(Stream& stream, bool tls, SteadyTime deadline) {
  constexpr std::size_t kOk = 0, kAuthSwitch = 0xfe;
  const int sequence = tls ? 2 : 1;
  auto request = mysql_packet(
      sequence, mysql_capabilities(tls).append("quorumwatch-tls-check\0\0mysql_native_password\0"sv));
  for (int step = 0; step < 3; ++step) {
    const auto written = co_await stream.write(request, deadline);
    if (!written) co_return;
    const auto reply = co_await read_mysql_packet(stream, deadline);
    if (!reply) co_return;
    if (byte_at(*reply, 0) == kOk) {
      request = mysql_packet(0, "\x01");  // COM_QUIT: the server has an anonymous account
    } else if (byte_at(*reply, 0) == kAuthSwitch) {
      request = mysql_packet(sequence + 2, reply->contains("sha2") ? "\0"sv : ""sv);  // the empty password
    } else {
      co_return;
    }
  }
}

Task<Result<void>> greet_mysql(Stream& plain, SteadyTime deadline) {
  const auto greeting = co_await read_mysql_packet(plain, deadline);
  if (!greeting) co_return std::unexpected(greeting.error());
  const auto offered = mysql_offers_tls(*greeting);
  if (!offered) co_return std::unexpected(offered.error());
  if (!*offered) {
    co_await complete_mysql_handshake(plain, false, deadline);
    co_return fail(ErrorKind::protocol, std::string(kNoTls));
  }
  const auto request = mysql_packet(1, mysql_capabilities(true));
  co_return co_await plain.write(request, deadline);
}

/// Takes a BER tag and length off `rest`, and returns the length. Nothing if `rest` ends before.
std::optional<std::size_t> take_ber_head(std::string_view& rest) {
  if (rest.size() < 2) return std::nullopt;
  const auto first = byte_at(rest, 1);
  const auto extra = first < 0x80 ? 0 : first - 0x80;
  if (rest.size() < 2 + extra) return std::nullopt;
  std::size_t length = first < 0x80 ? first : 0;
  for (std::size_t i = 0; i < extra; ++i) length = length << 8U | byte_at(rest, 2 + i);
  rest.remove_prefix(2 + extra);
  return length;
}

}  // namespace

Result<bool> mysql_offers_tls(std::string_view greeting) {
  if (greeting.size() > 3 && byte_at(greeting, 0) == 0xff)
    return fail(ErrorKind::rejected,
                "the server rejected the connection: " + sanitize(greeting.substr(3), 200));
  // The protocol version, the server version, 13 other bytes, and the capabilities.
  const auto version_end = greeting.find('\0');
  if (!greeting.starts_with('\x0a') || version_end == std::string_view::npos ||
      greeting.size() < version_end + 16)
    return fail(ErrorKind::protocol, "not a MySQL server: check 'protocol' and the port");
  return (byte_at(greeting, version_end + 15) & 0x08U) != 0;
}

Result<std::optional<unsigned>> read_ldap_result(std::string_view message) {
  const Error foreign(ErrorKind::protocol, "not an LDAP server: check 'protocol' and the port");
  if (!message.starts_with('\x30')) return std::unexpected(foreign);
  const auto length = take_ber_head(message);
  if (!length || *length > message.size()) return std::optional<unsigned>();
  // The message ID, then the response, which starts with the result code.
  const auto id = take_ber_head(message);
  if (!id || *id >= message.size() || message[*id] != '\x78') return std::unexpected(foreign);
  message.remove_prefix(*id);
  if (!take_ber_head(message) || !message.starts_with('\x0a') || take_ber_head(message) != 1U ||
      message.empty())
    return std::unexpected(foreign);
  return std::optional(static_cast<unsigned>(byte_at(message, 0)));
}

Task<Result<void>> greet(Stream& plain, Greeting greeting, SteadyTime deadline) {
  switch (greeting) {
    case Greeting::postgres:
      co_return co_await greet_postgres(plain, deadline);
    case Greeting::mysql:
      co_return co_await greet_mysql(plain, deadline);
    case Greeting::smtp:
      co_return co_await exchange_lines(plain, kSmtpSteps, deadline);
    case Greeting::imap:
      co_return co_await exchange_lines(plain, kImapSteps, deadline);
    case Greeting::ldap:
      co_return co_await greet_ldap(plain, deadline);
    case Greeting::none:
      break;
  }
  co_return Result<void>();
}

Task<void> end_session(Stream& stream, Greeting greeting, SteadyTime deadline) {
  // The certificate has been read, so a failure here changes nothing.
  [[maybe_unused]] Result<void> ended;
  if (greeting == Greeting::mysql) co_await complete_mysql_handshake(stream, true, deadline);
  if (greeting == Greeting::smtp) ended = co_await exchange_lines(stream, kSmtpQuit, deadline);
  if (greeting == Greeting::imap) ended = co_await exchange_lines(stream, kImapLogout, deadline);
  if (greeting == Greeting::ldap)
    ended = co_await stream.write("\x30\x05\x02\x01\x02\x42\0"sv, deadline);  // unbind
}

}  // namespace qw::net
