#include "probes/common/connections/handshake_turns.hpp"

#include <atomic>
#include <latch>

#include "daemon/core/async/delay_meter.hpp"
#include "tests/unit/core/net/loopback.hpp"

namespace qw::probes {
namespace {

class LoginLanes : public ::testing::Test {
 protected:
  using Lane = HandshakeTurns::Lane;
  static constexpr std::size_t kLogins = HandshakeTurns::kThreadsPerLane + 5;

  Task<void> blocked_login(Lane lane) {
    const auto done = co_await turns_.run(
        [this] {
          ++started_;
          released_.wait();
        },
        lane);
    if (done) ++ended_;
  }
  void fill(Lane lane) {
    for (std::size_t i = 0; i < kLogins; ++i) loop_.spawn(blocked_login(lane));
    EXPECT_TRUE(loop_.until([this] { return started_ >= HandshakeTurns::kThreadsPerLane; }));
  }
  Result<void> log_in(Lane lane) {
    return loop_.run(turns_.run([] {}, lane, clock_.steady() + std::chrono::milliseconds(200)));
  }
  void TearDown() override {
    EXPECT_EQ(started_, HandshakeTurns::kThreadsPerLane);
    released_.count_down();
    EXPECT_TRUE(loop_.until([this] { return ended_ == kLogins; }));
    EXPECT_TRUE(wait_for_handshake_turns(std::chrono::seconds(10)));
  }

  SystemClock clock_;
  HandshakeTurns turns_;
  std::latch released_{1};
  std::atomic<std::size_t> started_ = 0;
  std::size_t ended_ = 0;
  net::test::Loop loop_;
};

TEST_F(LoginLanes, HangingServersDelayOnlyEachOther) {
  fill(Lane::hanging);
  const async::DelayMeter delay(loop_.executor(), clock_, std::chrono::hours(1));
  EXPECT_TRUE(log_in(Lane::healthy));
  EXPECT_FALSE(log_in(Lane::hanging));
  EXPECT_EQ(delay.total(), Nanoseconds{});
}

TEST_F(LoginLanes, TheWaitOfAHealthyServerIsTheDaemonsOwnDelay) {
  fill(Lane::healthy);
  const async::DelayMeter delay(loop_.executor(), clock_, std::chrono::hours(1));
  const auto done = log_in(Lane::healthy);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().kind(), ErrorKind::timeout);
  EXPECT_GE(delay.total(), std::chrono::milliseconds(200));
}

}  // namespace
}  // namespace qw::probes
