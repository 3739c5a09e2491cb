#include "probes/network/nodes/large_packets.hpp"

#include <gtest/gtest.h>
#include <netinet/tcp.h>

#include <boost/asio/ip/tcp.hpp>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "probes/network/nodes/reflector.hpp"
#include "tests/support/cpp/patience.hpp"
#include "tests/unit/network/loop.hpp"

namespace qw::probes {
namespace {

class LargePacketsTest : public ::testing::Test {
 protected:
  /// A reflector behind a path that drops some packets.
  struct DroppingPath {
    std::unique_ptr<net::DatagramSocket> socket;
    std::function<bool(std::size_t)> drops;  ///< by the size of the payload
    std::vector<std::size_t> sizes = {};
  };
  static Task<void> reflect(std::shared_ptr<DroppingPath> path) {
    while (true) {
      const auto waited = co_await path->socket->wait(SteadyTime::max());
      if (!waited) co_return;
      for (const auto& datagram : path->socket->take().datagrams) {
        path->sizes.push_back(datagram.bytes.size());
        if (path->drops(datagram.bytes.size())) continue;
        std::vector<std::byte> bytes(datagram.bytes.size());
        wire::StampReply reply;
        reply.sender = wire::read_stamp_request(datagram.bytes).value();
        wire::write_stamp_reply(reply, bytes);
        const net::Outgoing packet{.to = datagram.from, .bytes = bytes};
        path->socket->send({&packet, 1});
      }
    }
  }
  LargePackets behind(std::function<bool(std::size_t)> drops) {
    path_->socket =
        net::DatagramSocket::open(
            loop_.executor(), {.local = on("127.0.0.1"), .transmit_stamps = false, .largest_datagram = 9000})
            .value();
    path_->drops = std::move(drops);
    loop_.spawn(reflect(path_));
    return {loop_.executor(), "peer", path_->socket->local()};
  }
  static net::Endpoint on(const char* address) { return {asio::ip::make_address(address), 0}; }
  std::optional<Observation> check(LargePackets& packets) {
    return loop_.run(packets.check(test::in(test::milliseconds(300))));
  }
  /// A check that runs out of time on a busy machine has no result.
  Observation first_result(LargePackets& packets) {
    std::optional<Observation> result;
    for (int i = 0; i < 50 && !result; ++i) result = check(packets);
    return result.value_or(Observation());
  }

  test::Loop loop_;
  std::shared_ptr<DroppingPath> path_ = std::make_shared<DroppingPath>();
};

TEST_F(LargePacketsTest, OurReflectorReturnsThemOverBothFamilies) {
  for (const auto* address : {"127.0.0.1", "::1"}) {
    const auto reflector = Reflector::open(loop_.executor(), {.listen = {on(address)}}, [] {
                             return wire::ErrorEstimate();
                           }).value();
    for (auto& task : reflector->tasks()) loop_.spawn(std::move(task));
    LargePackets packets(loop_.executor(), "peer", reflector->listening().front());
    const Observation passed{.member = "peer", .step = Step::large_echo, .value = 1500};
    EXPECT_EQ(first_result(packets), passed) << address;
  }
}

TEST_F(LargePacketsTest, AHealthyPathCostsOnePacketOfAtMost1500Bytes) {
  auto packets = behind([](std::size_t) { return false; });
  EXPECT_TRUE(loop_.run(packets.check(std::chrono::steady_clock::now() + qw::test::kNoHang)));
  EXPECT_EQ(path_->sizes, std::vector<std::size_t>{1500 - 28});
}

TEST_F(LargePacketsTest, ABlackHoleIsFoundAndSoIsItsRepair) {
  auto packets = behind([](std::size_t size) { return size > 1400; });
  const Observation dropped{
      .member = "peer", .step = Step::large_echo, .outcome = Outcome::timed_out, .value = 1500};
  EXPECT_EQ(first_result(packets), dropped);
  path_->drops = [](std::size_t) { return false; };
  EXPECT_EQ(first_result(packets).outcome, Outcome::succeeded);
}

TEST_F(LargePacketsTest, OneLostPacketIsNoBlackHole) {
  auto packets = behind([count = 0](std::size_t) mutable { return ++count == 1; });
  const auto result = first_result(packets);
  EXPECT_EQ(result.step, Step::large_echo);
  EXPECT_EQ(result.outcome, Outcome::succeeded);
}

TEST_F(LargePacketsTest, AReflectorThatRejectsAllPaddingGivesNoResult) {
  auto packets = behind([](std::size_t size) { return size > 100; });
  EXPECT_FALSE(check(packets));
}

TEST_F(LargePacketsTest, APathThatAlsoLosesSmallerPacketsGivesNoResult) {
  auto packets = behind([smaller = 0](std::size_t size) mutable { return size > 1400 || ++smaller == 2; });
  EXPECT_FALSE(check(packets));
}

TEST_F(LargePacketsTest, AClosedPortGivesNoResult) {
  const auto closed =
      net::DatagramSocket::open(loop_.executor(), {.local = on("127.0.0.1")}).value()->local();
  LargePackets packets(loop_.executor(), "peer", closed);
  EXPECT_FALSE(check(packets));
}

TEST_F(LargePacketsTest, ASmallerMtuIsNoBlackHoleIfTcpSegmentsFit) {
  for (const int mss : {1406, 1407}) {
    asio::ip::tcp::acceptor peer(loop_.executor(), {asio::ip::make_address("127.0.0.1"), 0});
    ASSERT_EQ(::setsockopt(peer.native_handle(), IPPROTO_TCP, TCP_MAXSEG, &mss, sizeof mss), 0);
    path_ = std::make_shared<DroppingPath>();
    auto packets = behind([](std::size_t size) { return size > 1446 - 28; });
    ASSERT_EQ(first_result(packets).outcome, Outcome::timed_out);
    loop_.run(packets.check(test::in(test::milliseconds(1500)), peer.local_endpoint().port()));
    const auto result = first_result(packets);
    EXPECT_EQ(result.value, mss + 40);
    EXPECT_EQ(result.failed(), mss > 1406);
  }
}

}  // namespace
}  // namespace qw::probes
