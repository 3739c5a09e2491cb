#pragma once
#include <vector>

#include "config/web.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/web/server/site.hpp"

namespace qw {

/// What the web configuration file says, as the server and the site want it.
net::HttpServer::Tls server_tls(const config::WebConfig& web);
std::vector<exporting::BasicAuthUser> server_users(const config::WebConfig& web);

/// Where people reach a daemon that listens on these addresses: the first that is open to other machines,
/// under this machine's name where it stands for all addresses. A guess that is right in the plain case;
/// `rules.external_url` is for all others.
std::string own_url(const std::vector<net::HostPort>& listening, bool tls);

/// Whether only this machine can connect to `host`.
bool is_loopback(const std::string& host);

}  // namespace qw
