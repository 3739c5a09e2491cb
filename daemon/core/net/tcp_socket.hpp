#pragma once
#include <boost/asio/ip/tcp.hpp>

#include "daemon/core/base/error.hpp"

namespace qw::net {

/// Opens the socket so that no child process inherits it, which Asio would have it do.
Result<void> open_socket(boost::asio::ip::tcp::socket& socket, const boost::asio::ip::tcp& protocol);

}  // namespace qw::net
