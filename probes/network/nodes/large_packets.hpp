#pragma once
#include <memory>
#include <optional>
#include <string>

#include "daemon/core/model/observation.hpp"
#include "daemon/core/net/udp.hpp"

namespace qw::probes {

/// Finds out whether packets of the path's MTU reach one STAMP reflector and return. It keeps its socket,
/// because a reflector has a session for each source port.
class LargePackets {
 public:
  LargePackets(asio::any_io_executor executor, std::string member, net::Endpoint to);

  /// Nothing if the result is unclear, for example because smaller padded packets are lost too.
  /// `tcp_port` is an open port of the peer, or 0. If the path clamps the MSS, that size is tested instead.
  Task<std::optional<Observation>> check(SteadyTime deadline, std::uint16_t tcp_port = 0);

 private:
  struct Replies {
    unsigned large = 0, control = 0;
  };
  /// Sends `large` packets with `size` bytes of payload and `control` smaller ones. Ends at the first large
  /// reply.
  Task<std::optional<Replies>> exchange(std::size_t size, unsigned large, unsigned control,
                                        SteadyTime deadline);
  Task<void> read_tcp_mtu(std::uint16_t port, SteadyTime deadline);

  asio::any_io_executor executor_;
  std::string member_;
  net::Endpoint to_;
  std::unique_ptr<net::DatagramSocket> socket_;
  bool has_lost_ = false;               ///< packets of the route's MTU, when they were last sent
  std::optional<std::size_t> tcp_mtu_;  ///< the largest packet that TCP sends to the peer
  SteadyTime next_handshake_;
};

}  // namespace qw::probes
