#include "daemon/alerting/notify/http_endpoint.hpp"

#include <fmt/format.h>

#include "daemon/core/net/base64.hpp"

namespace qw::notify {

std::vector<std::pair<std::string, std::string>> HttpEndpoint::headers() const {
  auto out = further;
  if (!bearer_token.empty()) {
    out.emplace_back("Authorization", fmt::format("Bearer {}", bearer_token.reveal()));
  } else if (!username.empty()) {
    out.emplace_back("Authorization", net::basic_login(username, password.reveal()));
  }
  return out;
}

}  // namespace qw::notify
