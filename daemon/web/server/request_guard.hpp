#pragma once
#include <optional>
#include <string_view>

#include "daemon/core/net/http_server.hpp"

/// Keeps a foreign web page from using its visitor's browser to reach the daemon.
namespace qw::exporting {

/// Status 403 if a browser sent a request other than GET or HEAD on behalf of another site. Clients that are
/// not browsers send neither Origin nor Sec-Fetch-Site, and are never refused.
std::optional<net::ServerReply> refuse_cross_site(const net::ServerRequest& request,
                                                  std::string_view external_url);

/// Status 403 if a listener on loopback was reached under a name that a foreign site could control, as in
/// DNS rebinding.
std::optional<net::ServerReply> refuse_foreign_host(const net::ServerRequest& request,
                                                    std::string_view machine_name,
                                                    std::string_view external_url);

}  // namespace qw::exporting
