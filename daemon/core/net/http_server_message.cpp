#include "daemon/core/net/http_server_message.hpp"

#include <algorithm>
#include <array>
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/message.hpp>
#include <ctime>

#include "daemon/core/base/percent.hpp"

namespace qw::net {
namespace {

std::string current_http_date() {
  // std::time() lags by a kernel tick, which a client that compares clocks would measure as skew.
  const std::time_t now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  std::tm parts{};
  ::gmtime_r(&now, &parts);
  std::array<char, 64> text{};
  // The daemon never calls setlocale, so the names are English.
  const auto size = std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT", &parts);
  return {text.data(), size};
}

}  // namespace

bool set_request_target(ServerRequest& request, std::string_view target) {
  if (const auto scheme = target.find("://"); scheme != std::string_view::npos && !target.starts_with('/')) {
    target.remove_prefix(std::min(target.find('/', scheme + 3), target.size()));
    if (target.empty()) target = "/";
  }
  if (!target.starts_with('/')) return false;
  const auto mark = std::min(target.find('?'), target.size());
  auto path = percent_decode(target.substr(0, mark));
  if (!path) return false;
  request.path = std::move(*path);
  request.query = target.substr(std::min(mark + 1, target.size()));
  return true;
}

std::string response_head(const ServerReply& reply, unsigned version, bool keep_alive) {
  namespace http = boost::beast::http;
  http::response<http::empty_body> response;
  response.version(version);
  response.result(reply.status);
  response.keep_alive(keep_alive);
  response.set(http::field::date, current_http_date());
  response.set(http::field::content_type, reply.content_type);
  response.set("X-Content-Type-Options", "nosniff");
  for (const auto& [name, value] : reply.headers) response.insert(name, value);
  // A stream has no length: it ends with the connection.
  if (!reply.stream) {
    const std::size_t body_size = reply.body ? reply.body->size() : 0;
    response.content_length(reply.unpacked_size > 0 ? reply.unpacked_size : body_size);
  }
  const http::fields::writer writer(response, version, reply.status);
  return boost::beast::buffers_to_string(writer.get());
}

ServerReply reply(unsigned status, std::string_view type, std::string body) {
  ServerReply out;
  out.status = status;
  out.content_type = type;
  out.body = std::make_shared<const std::string>(std::move(body));
  return out;
}

ServerReply text_reply(unsigned status, std::string text) {
  return reply(status, "text/plain; charset=utf-8", std::move(text));
}

ServerReply json_reply(unsigned status, std::string body) {
  auto out = reply(status, "application/json", std::move(body));
  out.headers.emplace_back("Cache-Control", "no-store");
  return out;
}

}  // namespace qw::net
