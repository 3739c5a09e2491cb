#include "probes/network/clocks/clocks_address.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

struct Scheme {
  std::string_view prefix;
  ClockScheme scheme;
  std::uint16_t port;
};
constexpr std::array kSchemes{
    Scheme{"ntp://", ClockScheme::ntp, 123}, Scheme{"chrony://", ClockScheme::chrony, 323},
    Scheme{"http://", ClockScheme::http, 80}, Scheme{"https://", ClockScheme::https, 443}};

bool is_http(ClockScheme scheme) {
  return scheme == ClockScheme::http || scheme == ClockScheme::https;
}

/// The name is a label on every page. A query that may log in gives way to a short hash, which keeps two
/// apart.
std::string without_login(std::string_view url) {
  const auto mark = std::min(url.find('?'), url.size());
  const auto query = lower_case(url.substr(mark));
  for (const auto* word : {"auth", "key", "pass", "secret", "sig", "token"}) {
    if (query.contains(word))
      return fmt::format("{}?hidden-{:04x}", url.substr(0, mark), stable_hash(url) & 0xFFFFU);
  }
  return std::string(url);
}

}  // namespace

bool names_chrony_socket(std::string_view text) {
  return text.starts_with("chrony:///") || text.starts_with("unix:") || text.starts_with('/');
}

Result<ClockAddress> ClockAddress::parse(std::string_view text) {
  if (names_chrony_socket(text)) return fail(ErrorKind::config, kNoChronySocket);
  const auto scheme =
      std::ranges::find_if(kSchemes, [&](const Scheme& one) { return text.starts_with(one.prefix); });
  if (scheme == kSchemes.end())
    return fail(ErrorKind::config, "must start with ntp://, chrony://, http:// or https://");
  const auto rest = text.substr(scheme->prefix.size());
  const auto slash = std::min(rest.find('/'), rest.size());
  auto at = net::HostPort::parse(rest.substr(0, slash), scheme->port);
  if (!at) return std::unexpected(at.error());
  const auto path = rest.substr(slash);
  if (!is_http(scheme->scheme) && path.size() > 1)
    return fail(ErrorKind::config, "ntp:// and chrony:// addresses must not have a path");
  return ClockAddress{.name = without_login(text),
                      .scheme = scheme->scheme,
                      .at = std::move(*at),
                      .path = path.empty() ? "/" : std::string(path)};
}

}  // namespace qw::probes
