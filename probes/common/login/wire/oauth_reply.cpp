#include "probes/common/login/wire/oauth_reply.hpp"

#include <algorithm>
#include <cstdint>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

/// Keeps times within the range of WallTime: the year 2200.
constexpr std::uint64_t kMaxTokenSeconds = 7'258'118'400;

std::chrono::seconds token_seconds(std::uint64_t count) {
  return std::chrono::seconds(static_cast<std::int64_t>(std::min(count, kMaxTokenSeconds)));
}

}  // namespace

Result<OauthToken> parse_oauth_token(std::string_view body) {
  auto reply = JsonReader::of(body);
  const auto token = reply.text("access_token");
  // A control character would end the token early in a SASL message, and the rest would become extensions.
  if (token.empty() || !std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; }))
    reply.complain("access_token", "printable ASCII characters without spaces");
  const auto type = lower_case(reply.text("token_type"));
  if (!type.empty() && type != "bearer") reply.complain("token_type", "Bearer");
  // Version 1 of Microsoft Entra ID's endpoint sends the number as a string.
  auto expires_in = reply.if_count("expires_in");
  if (!expires_in) expires_in = parse_uint64(reply.if_name("expires_in").value_or(""));
  return reply.finish(OauthToken{.access_token = Secret(std::string(token)),
                                 .expires_in = expires_in.transform(token_seconds)});
}

std::string parse_oauth_error(std::string_view body) {
  auto reply = JsonReader::of(body);
  std::string text(reply.text("error"));
  const auto description = reply.text("error_description");
  if (!text.empty() && !description.empty()) text += ": ";
  return text.append(description);
}

std::optional<WallTime> parse_jwt_expiry(std::string_view payload) {
  const auto expiry = JsonReader::of(payload).if_count("exp");
  if (!expiry) return std::nullopt;
  return WallTime(token_seconds(*expiry));
}

}  // namespace qw::wire
