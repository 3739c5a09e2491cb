#include "probes/common/login/sigv4.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/digest.hpp"

namespace qw::probes {
namespace {

constexpr std::string_view kSigv4Algorithm = "AWS4-HMAC-SHA256";

std::string digest_in_hex(const net::Sha256& digest) {
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

/// "20150830T123600Z"
std::string amz_date(WallTime time) {
  constexpr std::size_t kUpToSeconds = 19;
  std::string text = print_timestamp(time).substr(0, kUpToSeconds);
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text + 'Z';
}

/// Sorted after encoding, as the specification requires.
std::string canonical_query(std::vector<std::pair<std::string, std::string>> query) {
  for (auto& [key, value] : query) {
    key = percent_encode(key);
    value = percent_encode(value);
  }
  std::ranges::sort(query);
  std::string text;
  for (const auto& [key, value] : query) text += fmt::format("{}{}={}", text.empty() ? "" : "&", key, value);
  return text;
}

/// Each part of the scope is hashed with the key of the part before it.
Secret signing_key(const Secret& secret_key, std::string_view scope) {
  Secret key(std::string("AWS4").append(secret_key.reveal()));
  for (const auto part : split(scope, '/')) {
    const auto next = net::hmac_sha256(key.reveal(), part);
    key = Secret(std::string(next.begin(), next.end()));
  }
  return key;
}

}  // namespace

Secret presign(const Sigv4Request& request, const Credentials& credentials, WallTime now) {
  const auto date = amz_date(now);
  const auto scope =
      fmt::format("{}/{}/{}/aws4_request", date.substr(0, date.find('T')), request.region, request.service);
  auto parameters = request.query;
  parameters.emplace_back("X-Amz-Algorithm", kSigv4Algorithm);
  parameters.emplace_back("X-Amz-Credential", fmt::format("{}/{}", credentials.key_id.reveal(), scope));
  parameters.emplace_back("X-Amz-Date", date);
  parameters.emplace_back("X-Amz-Expires", std::to_string(request.expires.count()));
  parameters.emplace_back("X-Amz-SignedHeaders", "host");
  if (!credentials.session_token.empty())
    parameters.emplace_back("X-Amz-Security-Token", credentials.session_token.reveal());
  const Secret query(canonical_query(std::move(parameters)));
  const Secret canonical(fmt::format("GET\n/\n{}\nhost:{}\n\nhost\n{}", query.reveal(), request.host,
                                     digest_in_hex(net::sha256(""))));
  const auto to_sign = fmt::format("{}\n{}\n{}\n{}", kSigv4Algorithm, date, scope,
                                   digest_in_hex(net::sha256(canonical.reveal())));
  const auto signature = net::hmac_sha256(signing_key(credentials.secret, scope).reveal(), to_sign);
  return Secret(
      fmt::format("{}/?{}&X-Amz-Signature={}", request.host, query.reveal(), digest_in_hex(signature)));
}

Secret confidential_part(const Secret& password) {
  if (!password.reveal().contains("&X-Amz-Signature=")) return password;
  std::string parts;
  for (const auto parameter : split(password.reveal(), '&')) {
    const auto key = parameter.substr(0, parameter.find('='));
    const auto value = parameter.substr(std::min(key.size() + 1, parameter.size()));
    if (key == "X-Amz-Credential") parts.append(value.substr(0, value.find("%2F"))).push_back('\0');
    if (key == "X-Amz-Security-Token" || key == "X-Amz-Signature") parts.append(value).push_back('\0');
  }
  return Secret(std::move(parts));
}

}  // namespace qw::probes
