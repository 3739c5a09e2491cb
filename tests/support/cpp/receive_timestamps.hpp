#pragma once
#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <memory>
#include <stdexcept>
#include <thread>

#include "daemon/core/net/udp.hpp"

namespace qw::test {

/// Keeps the kernel's receive timestamps enabled while it exists. Linux enables them in a work queue after
/// the first socket has requested them, so on a busy machine the first packets would have none.
class ReceiveTimestamps {
 public:
  ReceiveTimestamps()
      : socket_(net::DatagramSocket::open(io_.get_executor(),
                                          {.local = {boost::asio::ip::address_v4::loopback(), 0}})
                    .value()) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (!are_enabled()) {
      if (std::chrono::steady_clock::now() > deadline)
        throw std::runtime_error("received packets have no timestamp");
      std::this_thread::yield();
    }
  }

 private:
  bool are_enabled() {
    const std::array<std::byte, 1> payload{};
    const std::array<net::Outgoing, 1> packet{{{.to = socket_->local(), .bytes = payload}}};
    socket_->send(packet);
    return std::ranges::any_of(socket_->take().datagrams,
                               [](const auto& datagram) { return datagram.arrival.kernel.has_value(); });
  }

  boost::asio::io_context io_;
  std::unique_ptr<net::DatagramSocket> socket_;
};

}  // namespace qw::test
