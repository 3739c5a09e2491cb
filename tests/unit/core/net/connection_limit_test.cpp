#include "daemon/core/net/connection_limit.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "tests/unit/ahead_clock.hpp"
#include "tests/unit/core/net/loopback.hpp"

namespace qw::net::test {
namespace {

class ConnectionLimitTest : public LoopbackTest {
 protected:
  /// Abandons a new connection, and returns the server's side of it.
  tcp::socket hang(ConnectionLimit& limit, const std::string& request) {
    tcp::acceptor listener(loop().executor(), {asio::ip::address_v4::loopback(), 0});
    tcp::socket client(loop().executor());
    client.connect(listener.local_endpoint());
    limit.abandon(client.release(), request, {ErrorKind::timeout, request + " timed out"});
    return listener.accept();
  }
  Result<void> admit(ConnectionLimit& limit, const std::string& request, milliseconds wait = {}) {
    return loop().run(limit.admit("127.0.0.1", request, in(wait)));
  }

  qw::test::AheadClock clock_;
};

TEST_F(ConnectionLimitTest, ReservesTheThirdConnectionForARequestThatIsNotHanging) {
  ConnectionLimit limit(clock_, ConnectionLimit::Mode::strict);
  const auto first = hang(limit, "queues");
  EXPECT_TRUE(admit(limit, "queues"));
  const auto second = hang(limit, "queues");
  EXPECT_EQ(admit(limit, "queues"), fail(ErrorKind::timeout, "queues timed out"));
  EXPECT_TRUE(admit(limit, "health"));
  const auto third = hang(limit, "health");
  EXPECT_FALSE(admit(limit, "version"));
  EXPECT_TRUE(loop().run(limit.admit("127.0.0.2", "queues", in({})))) << "the name moved to another server";
}

TEST_F(ConnectionLimitTest, AdmitsAgainOnceTheServerClosesOrReplies) {
  ConnectionLimit limit(clock_, ConnectionLimit::Mode::strict);
  auto closes = hang(limit, "status"), replies = hang(limit, "status");
  EXPECT_TRUE(limit.is_hanging("status"));
  closes.close();
  EXPECT_TRUE(admit(limit, "status", milliseconds(9000)));
  const auto third = hang(limit, "status");
  EXPECT_FALSE(admit(limit, "status"));
  replies.write_some(asio::buffer("late"));
  EXPECT_TRUE(admit(limit, "status", milliseconds(9000)));
}

TEST_F(ConnectionLimitTest, StopsWaitingOnlyWhereALoadBalancerMayAnswer) {
  for (const auto mode : {ConnectionLimit::Mode::strict, ConnectionLimit::Mode::may_be_balanced}) {
    ConnectionLimit limit(clock_, mode);
    const auto first = hang(limit, "status"), second = hang(limit, "status");
    clock_.ahead += ConnectionLimit::kRetryBehindBalancer;
    EXPECT_EQ(admit(limit, "status").has_value(), mode == ConnectionLimit::Mode::may_be_balanced);
    const auto third = hang(limit, "status");
    EXPECT_FALSE(admit(limit, "status"));
  }
}

TEST_F(ConnectionLimitTest, ConnectTimeoutsDoNotCount) {
  const BlackHole unreachable(loop());
  const auto limited = std::make_shared<LimitedRequest>(
      std::make_shared<ConnectionLimit>(clock_, ConnectionLimit::Mode::strict));
  Resolver resolver(loop().executor(), {});
  Net net(loop().executor(), resolver);
  const auto stream =
      loop().run(connect_within(limited, net, unreachable.address(), nullptr, in(milliseconds(50))));
  ASSERT_FALSE(stream);
  EXPECT_EQ(stream.error().kind(), ErrorKind::timeout);
  EXPECT_FALSE(limited->limit->is_hanging(""));
}

}  // namespace
}  // namespace qw::net::test
