#include "probes/network/nodes/large_packets.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "daemon/core/base/random.hpp"
#include "daemon/core/net/tcp_rtt.hpp"
#include "probes/network/nodes/wire/stamp.hpp"

namespace qw::probes {
namespace {

/// Reflectors accept no jumbo frames.
constexpr std::size_t kLargestTestedMtu = 1500;
/// Fits the smallest MTU of IPv4 hosts (576), and shows that the reflector accepts padding.
constexpr std::size_t kControlPayload = 512;
constexpr unsigned kPacketsOfRetest = 3;
constexpr Nanoseconds kMssKept = std::chrono::minutes(1);

}  // namespace

LargePackets::LargePackets(asio::any_io_executor executor, std::string member, net::Endpoint to)
    : executor_(std::move(executor)), member_(std::move(member)), to_(std::move(to)) {}

Task<std::optional<LargePackets::Replies>> LargePackets::exchange(std::size_t size, unsigned large,
                                                                  unsigned control, SteadyTime deadline) {
  // The reply repeats both numbers, so the timestamp identifies this exchange and the sequence the size.
  const auto cookie = random_number();
  for (unsigned i = 0; i < large + control; ++i) {
    const auto bytes = wire::write_padded_stamp_request({.sequence = i, .timestamp = cookie},
                                                        i < large ? size : kControlPayload);
    const net::Outgoing packet{.to = to_, .bytes = bytes};
    if (socket_->send({&packet, 1}).error) co_return std::nullopt;
  }
  Replies replies;
  while (replies.large == 0) {
    const auto waited = co_await socket_->wait(deadline);
    if (!waited)
      co_return waited.error().kind() == ErrorKind::timeout ? std::optional(replies) : std::nullopt;
    const auto arrivals = socket_->take();
    // A router that reports its MTU is no black hole, and the kernel adapts to it.
    if (!arrivals.undelivered.empty()) co_return std::nullopt;
    for (const auto& datagram : arrivals.datagrams) {
      const auto reply = wire::read_stamp_reply(datagram.bytes);
      if (reply && reply->sender.timestamp == cookie)
        ++(reply->sender.sequence < large ? replies.large : replies.control);
    }
  }
  co_return replies;
}

Task<void> LargePackets::read_tcp_mtu(std::uint16_t port, SteadyTime deadline) {
  const auto now = std::chrono::steady_clock::now();
  if (port == 0 || now < next_handshake_) co_return;
  const asio::ip::tcp::endpoint peer(to_.address(), port);
  const auto handshake =
      co_await net::measure_tcp_rtt(executor_, peer, /*reset=*/false, now + (deadline - now) / 3);
  next_handshake_ = now + (handshake ? kMssKept : kMssKept / 4);
  if (handshake) tcp_mtu_ = handshake->segment_bytes + (to_.address().is_v6() ? 40 : 20);
}

Task<std::optional<Observation>> LargePackets::check(SteadyTime deadline, std::uint16_t tcp_port) {
  if (!socket_) {
    auto opened = net::DatagramSocket::open(executor_, {.local = net::Endpoint(to_.protocol(), 0),
                                                        .transmit_stamps = false,
                                                        .receive_stamps = false,
                                                        .batch = std::size_t{2} * kPacketsOfRetest,
                                                        .connect = to_,
                                                        .dont_fragment = true});
    if (!opened) co_return std::nullopt;
    socket_ = std::move(*opened);
  }
  if (has_lost_) co_await read_tcp_mtu(tcp_port, deadline);
  const auto route_mtu = std::min(socket_->path_mtu().value_or(0), kLargestTestedMtu);
  const auto mtu = std::min(route_mtu, tcp_mtu_.value_or(route_mtu));
  const std::size_t headers = to_.address().is_v6() ? 48 : 28;
  if (mtu <= kControlPayload + headers) co_return std::nullopt;

  const auto now = std::chrono::steady_clock::now();
  auto replies = co_await exchange(mtu - headers, 1, 0, now + (deadline - now) / 2);
  if (replies && replies->large == 0)
    replies = co_await exchange(mtu - headers, kPacketsOfRetest, kPacketsOfRetest, deadline);
  if (!replies || (replies->large == 0 && replies->control < kPacketsOfRetest)) co_return std::nullopt;
  if (mtu == route_mtu) has_lost_ = replies->large == 0;
  co_return Observation{.member = member_,
                        .step = Step::large_echo,
                        .outcome = replies->large > 0 ? Outcome::succeeded : Outcome::timed_out,
                        .value = static_cast<double>(mtu)};
}

}  // namespace qw::probes
