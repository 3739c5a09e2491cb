#include "probes/common/events/event_check.hpp"

#include <gtest/gtest.h>

#include <future>

#include "tests/support/cpp/patience.hpp"
#include "tests/unit/config/scratch_folder.hpp"
#include "tests/unit/core/net/loopback.hpp"

namespace qw::probes {
namespace {

using EventCheckTest = net::test::LoopbackTest;

/// One poll of a reader that sets its place to `place`. Returns the place that it found.
Task<std::string> poll_events(EventCheck& check, std::string place) {
  co_await check.begin();
  const auto found = std::exchange(check.places()["after"], place);
  Facts facts;
  co_await check.end(true, facts);
  co_return found;
}

TEST_F(EventCheckTest, WaitsForTheStoredPlacesOfASlowDisk) {
  const config::ScratchFolder directory;
  net::Resolver resolver(loop().executor(), {});
  net::Net network(loop().executor(), resolver);
  const SystemClock clock;
  ProbeContext context{.net = network, .clock = clock, .storage = directory.path().string()};
  EventOptions options;
  options.topic = "orders";
  const EventCheck::PrintPlace print = [](EventPlace) { return std::string(); };
  EventCheck before_restart(context, options, print);
  EXPECT_EQ(loop().run(poll_events(before_restart, "5-0")), "");

  async::WorkerPool disk(1);
  std::promise<void> recovered;  // destroyed before the pool, which also ends the wait
  disk.post([slow = recovered.get_future().share()] { slow.wait(); });
  context.disk = &disk;
  EventCheck check(context, options, print);
  for (int poll = 0; poll < 3; ++poll) {
    EXPECT_EQ(loop().run(poll_events(check, "9-0")), "");
    EXPECT_FALSE(check.may_read());
  }

  recovered.set_value();
  ASSERT_TRUE(disk.wait_until_idle(qw::test::kNoHang));
  EXPECT_EQ(loop().run(poll_events(check, "5-0")), "5-0");
  EXPECT_FALSE(check.may_read());
  EXPECT_EQ(loop().run(poll_events(check, "5-0")), "5-0");
  EXPECT_TRUE(check.may_read());
}

}  // namespace
}  // namespace qw::probes
