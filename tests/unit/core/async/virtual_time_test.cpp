#include "tests/support/cpp/virtual_time.hpp"

#include <gtest/gtest.h>
#include <poll.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <condition_variable>
#include <ctime>
#include <mutex>
#include <thread>

namespace qw::test {
namespace {

using namespace std::chrono_literals;

template <class Action>
std::chrono::nanoseconds duration_of(Action action) {
  const auto start = std::chrono::steady_clock::now();
  action();
  return std::chrono::steady_clock::now() - start;
}

/// The clock does not observe ppoll(), so this has the effect of losing the core.
void stall() {
  const timespec duration{.tv_sec = 0, .tv_nsec = 20'000'000};
  ::ppoll(nullptr, 0, &duration, nullptr);
}

TEST(VirtualTime, AStallCountsOnlyInRealTime) {
  EXPECT_LT(duration_of(stall), 10ms);
  const RealTime real_time;
  EXPECT_GE(duration_of(stall), 20ms);
}

TEST(VirtualTime, TimedWaitsLastTheirFullDurationAfterAStall) {
  boost::asio::io_context io;
  EXPECT_GE(duration_of([&] {
              boost::asio::steady_timer timer(io, 20ms);
              timer.async_wait([](auto) {});
              stall();
              io.run();
            }),
            20ms);
  EXPECT_GE(duration_of([] { std::this_thread::sleep_for(20ms); }), 20ms);
  EXPECT_GE(duration_of([] { ::poll(nullptr, 0, 20); }), 20ms);
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable never;
  EXPECT_GE(duration_of([&] { never.wait_for(lock, 20ms, [] { return false; }); }), 20ms);
}

TEST(VirtualTime, ABusyThreadSlowsTheClockButDoesNotStopIt) {
  const std::jthread busy([](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
    }
  });
  const auto start = std::clock();
  std::this_thread::sleep_for(20ms);
  EXPECT_GE(std::clock() - start, CLOCKS_PER_SEC / 10);
}

}  // namespace
}  // namespace qw::test
