#include "daemon/core/async/condition_variable.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

namespace qw::async {
namespace {

using namespace std::chrono_literals;

class ConditionVariableTest : public testing::Test {
 protected:
  Task<void> wait(SteadyTime until) {
    const bool going_on = co_await changed->wait_until(until);
    ++(going_on ? woken : cancelled);
  }
  void begin(SteadyTime until = SteadyTime::max()) { tasks.spawn("wait", wait(until)); }
  void poll() {
    io.restart();
    io.poll();
  }

  asio::io_context io;
  TaskGroup tasks{io.get_executor(), [](auto, const std::string& what) { ADD_FAILURE() << what; }};
  std::unique_ptr<ConditionVariable> changed = std::make_unique<ConditionVariable>();
  int woken = 0, cancelled = 0;
};

TEST_F(ConditionVariableTest, WakesAllWhoWaitAndNobodyWhoComesLater) {
  changed->notify_all();
  begin();
  begin(std::chrono::steady_clock::now() + 1h);
  poll();
  EXPECT_EQ(woken, 0) << "what was told before is not kept";
  changed->notify_all();
  poll();
  EXPECT_EQ(woken, 2);
}

TEST_F(ConditionVariableTest, EachHasATimeOfItsOwn) {
  begin();
  begin(std::chrono::steady_clock::now() - 1s);
  poll();
  EXPECT_EQ(woken, 1);
  tasks.cancel();
  poll();
  EXPECT_EQ(cancelled, 1);
}

TEST_F(ConditionVariableTest, MayBeGoneBeforeItsWaiters) {
  begin();
  poll();
  changed = nullptr;
  tasks.cancel();
  poll();
  EXPECT_EQ(cancelled, 1);
}

}  // namespace
}  // namespace qw::async
