#include "daemon/web/server/request_guard.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/predicate.hpp>
#include <boost/asio/ip/address.hpp>

#include "daemon/core/base/text.hpp"
#include "daemon/core/net/url.hpp"

namespace qw::exporting {
namespace {

bool is_same_host_name(std::string_view first, std::string_view second) {
  if (first.ends_with('.')) first.remove_suffix(1);
  if (second.ends_with('.')) second.remove_suffix(1);
  return boost::iequals(first, second);
}

bool is_origin_of(std::string_view origin, std::string_view url) {
  const auto first = net::Url::parse(origin), second = net::Url::parse(url);
  return first && second && first->scheme == second->scheme && first->to.port == second->to.port &&
         is_same_host_name(first->to.host, second->to.host);
}

bool is_same_origin(const net::ServerRequest& request) {
  if (!request.fetch_site.empty()) return request.fetch_site == "same-origin" || request.fetch_site == "none";
  // Browsers send Sec-Fetch-Site only over TLS or to loopback. A proxy may have terminated TLS.
  return request.origin.empty() || is_origin_of(request.origin, "http://" + request.host) ||
         is_origin_of(request.origin, "https://" + request.host);
}

bool is_own_host(const std::string& host, std::string_view machine_name, std::string_view external_url) {
  boost::system::error_code not_an_address;
  boost::asio::ip::make_address(host, not_an_address);
  if (!not_an_address || is_same_host_name(host, "localhost") || is_same_host_name(host, machine_name) ||
      is_same_host_name(host, machine_name.substr(0, machine_name.find('.'))))
    return true;
  const auto external = net::Url::parse(external_url);
  return external && is_same_host_name(host, external->to.host);
}

}  // namespace

std::optional<net::ServerReply> refuse_cross_site(const net::ServerRequest& request,
                                                  std::string_view external_url) {
  if (request.method == "GET" || request.method == "HEAD" || is_same_origin(request) ||
      is_origin_of(request.origin, external_url))
    return std::nullopt;
  return net::text_reply(403,
                         "cross-site requests are refused; if this is a page of the daemon behind a proxy, "
                         "set rules.external_url to the proxy's URL\n");
}

std::optional<net::ServerReply> refuse_foreign_host(const net::ServerRequest& request,
                                                    std::string_view machine_name,
                                                    std::string_view external_url) {
  // Every browser sends a Host header.
  if (!request.on_loopback_listener || request.host.empty()) return std::nullopt;
  constexpr std::uint16_t kHttpPort = 80;
  const auto requested = net::HostPort::parse(request.host, kHttpPort);
  if (requested && is_own_host(requested->host, machine_name, external_url)) return std::nullopt;
  return net::text_reply(
      403, fmt::format("the host name '{}' is not allowed, because the daemon listens on loopback without a "
                       "login; use localhost or an IP address, or set rules.external_url to a URL with this "
                       "name\n",
                       sanitize(request.host)));
}

}  // namespace qw::exporting
