#include "probes/network/nodes/nodes_orders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/model/packet_paths.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kShortestSpacing = std::chrono::milliseconds(1);
constexpr std::uint32_t kKnock = 3;
/// Packets from one source port.
constexpr std::uint32_t kShortTrain = 5;
/// Each is a connection to somebody's server.
constexpr std::uint32_t kMostHandshakes = 50;
/// With the first echo, that is one per second at the default interval.
constexpr std::uint32_t kEchoRetries = 4;

/// The rest of the time is for the replies.
Nanoseconds sending_window(SteadyTime start, SteadyTime deadline) {
  return std::max(Nanoseconds(0), (deadline - start) / 5 * 3);
}

/// Moves packets from the last `lanes` orders to a further lane, so that their total stays the same.
void add_new_flow(std::vector<TrainOrder>& orders, std::uint32_t lanes) {
  const auto established = std::span(orders).last(lanes);
  auto flow = established.front();
  flow.path = flow.to.address().to_string().append(kNewFlowSuffix);
  flow.lane = lanes;
  flow.every *= flow.packets - 1;
  flow.packets = kNewFlowPackets;
  flow.replaces_port = true;
  for (auto& order : established.first(kNewFlowPackets)) {
    --order.packets;
    // The last packet keeps its time, and so still shares a wake-up with the other lanes.
    if (order.packets > 1) order.every = order.every * order.packets / (order.packets - 1);
  }
  orders.push_back(std::move(flow));
}

}  // namespace

std::uint32_t burst_of(std::string_view method, std::uint32_t packets) {
  return method == "tcp_info" ? std::min(packets, kMostHandshakes) : packets;
}

std::uint32_t packets_of(std::string_view method, Ladder::Share share, const NodesPace& pace) {
  const bool tcp = method == "tcp_info";
  switch (share) {
    case Ladder::Share::none:
      return 0;
    case Ladder::Share::knock:
      return tcp ? 1 : std::min(kKnock, pace.packets);
    case Ladder::Share::full:
      break;
  }
  // Echo replies cost the peer's kernel little; each handshake is a connection to somebody's server.
  if (tcp) return std::max(1U, pace.packets / 50);
  return method == "stamp" ? pace.packets : std::max(1U, pace.packets / 2);
}

std::vector<TrainOrder> make_orders(std::span<const NodeWay> ways, std::span<const NodeShare> shares,
                                    std::uint16_t to_port, std::uint32_t lanes, Nanoseconds spacing,
                                    SteadyTime start, SteadyTime deadline) {
  std::vector<TrainOrder> orders;
  const Nanoseconds window = sending_window(start, deadline);
  const auto most =
      static_cast<std::uint32_t>(std::clamp<std::int64_t>(window / kShortestSpacing, 1, kMostPackets));
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const auto& way = ways[shares[i].way];
    const std::uint32_t full = std::min(shares[i].packets, most);
    if (full == 0) continue;
    const std::uint32_t packets = std::min(full, std::max(shares[i].limit, lanes));
    const Nanoseconds step = std::min(spacing, window / full) * full / packets;
    const Nanoseconds phase = step * static_cast<std::int64_t>(i) / static_cast<std::int64_t>(shares.size());
    const auto address = way.to.address().to_string();
    for (std::uint32_t lane = 0; lane < std::min(lanes, packets); ++lane) {
      orders.push_back({.member = way.member,
                        .path = lanes > 1 ? fmt::format("{}#{}", address, lane) : address,
                        .to = net::Endpoint(way.to.address(), to_port != 0 ? to_port : way.to.port()),
                        .lane = lane,
                        .packets = packets / lanes + (lane < packets % lanes ? 1 : 0),
                        .first = packets < full ? start : start + phase + lane * step,
                        .every = step * lanes,
                        .in_two_bursts = packets < full && packets <= lanes * kShortTrain});
    }
    if (shares[i].tests_new_flow && lanes >= kNewFlowPackets && packets >= lanes + kNewFlowPackets)
      add_new_flow(orders, lanes);
  }
  return orders;
}

std::vector<TrainOrder> make_single_echoes(std::span<const NodeWay> ways, std::span<const NodeShare> shares,
                                           SteadyTime start, SteadyTime deadline) {
  std::vector<TrainOrder> orders;
  for (const auto& share : shares) {
    if (share.packets == 0) continue;
    const auto& way = ways[share.way];
    orders.push_back({.member = way.member,
                      .path = way.to.address().to_string().append(kSingleEchoSuffix),
                      .to = way.to,
                      .packets = 1 + kEchoRetries,
                      .first = start,
                      .every = sending_window(start, deadline) / kEchoRetries,
                      .stops_at_reply = true});
  }
  return orders;
}

}  // namespace qw::probes
