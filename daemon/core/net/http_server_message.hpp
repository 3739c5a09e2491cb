#pragma once
#include <string>
#include <string_view>

#include "daemon/core/net/http_server.hpp"

/// The parts of the HTTP server's messages that need no I/O.
namespace qw::net {

/// Sets the path and the query from "/path?query" or "http://host/path?query". False if it is neither.
bool set_request_target(ServerRequest& request, std::string_view target);

/// The status line and the header, including the empty line. `version` is 10 or 11.
std::string response_head(const ServerReply& reply, unsigned version, bool keep_alive);

}  // namespace qw::net
