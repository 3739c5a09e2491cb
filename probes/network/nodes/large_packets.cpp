#include "probes/network/nodes/large_packets.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "daemon/core/base/random.hpp"
#include "probes/network/nodes/wire/stamp.hpp"

namespace qw::probes {
namespace {

/// Reflectors accept no jumbo frames.
constexpr std::size_t kLargestTestedMtu = 1500;
/// Fits the smallest MTU of IPv4 hosts (576), and shows that the reflector accepts padding.
constexpr std::size_t kControlPayload = 512;
constexpr unsigned kPacketsOfRetest = 3;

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

Task<std::optional<Observation>> LargePackets::check(SteadyTime deadline) {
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
  const auto mtu = std::min(socket_->path_mtu().value_or(0), kLargestTestedMtu);
  const std::size_t headers = to_.address().is_v6() ? 48 : 28;
  if (mtu <= kControlPayload + headers) co_return std::nullopt;

  const auto now = std::chrono::steady_clock::now();
  auto replies = co_await exchange(mtu - headers, 1, 0, now + (deadline - now) / 2);
  if (replies && replies->large == 0)
    replies = co_await exchange(mtu - headers, kPacketsOfRetest, kPacketsOfRetest, deadline);
  if (!replies || (replies->large == 0 && replies->control < kPacketsOfRetest)) co_return std::nullopt;
  co_return Observation{.member = member_,
                        .step = Step::large_echo,
                        .outcome = replies->large > 0 ? Outcome::succeeded : Outcome::timed_out,
                        .value = static_cast<double>(mtu)};
}

}  // namespace qw::probes
