// How late rounds start when many targets hang.
#include <algorithm>

#include "tests/unit/targets/schedule/scheduler_fixture.hpp"

namespace qw::schedule {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;

double percentile(std::vector<Nanoseconds> values, double part) {
  std::ranges::sort(values);
  return qw::seconds(values[static_cast<std::size_t>(part * static_cast<double>(values.size() - 1))]);
}

Task<void> bare_timer(Nanoseconds interval, SteadyTime due, std::vector<Nanoseconds>& lateness) {
  while (true) {
    const bool awake = co_await async::sleep_until(due);
    if (!awake) co_return;
    lateness.push_back(steady_clock::now() - due);
    due += interval;
  }
}

/// The short form of tests/bench/lateness_bench.cpp: both run on the same loop at the same time, so that a
/// busy machine hurts both.
TEST_F(SchedulerTest, AThousandTargetsWithAThirdHungStartOnTimeBesideBareTimers) {
  auto scheduler = make();
  std::vector<Entry> entries;
  for (int i = 0; i < 1000; ++i) {
    entries.push_back(entry("t" + std::to_string(i), i % 10 < 3 ? Behaviour::hangs : Behaviour::answers,
                            seconds(1), milliseconds(500)));
  }
  std::vector<Nanoseconds> control;
  async::TaskGroup timers(io.get_executor(),
                          [](std::string_view, const std::string&) {});  // cancellation at the end
  for (int i = 0; i < 100; ++i)
    timers.spawn("timer",
                 bare_timer(seconds(1),
                            first_due(steady_clock::now(), seconds(1), static_cast<std::uint64_t>(i) * 7919),
                            control));
  scheduler->replace(std::move(entries));
  ASSERT_TRUE(run_until([&] { return notes.lateness.size() >= 3000; }, seconds(30)));
  ASSERT_GE(control.size(), 200U);
  EXPECT_LE(percentile(notes.lateness, 0.99), percentile(control, 0.99) * 3 + 0.005);
  std::uint64_t missed = 0;
  for (const auto& [name, count] : notes.missed) missed += count;
  // Where the bare timers, too, came that late, the machine stood still and not the scheduler.
  if (percentile(control, 1) < 0.25) EXPECT_EQ(missed, 0U);
  timers.cancel();
  EXPECT_TRUE(stop(*scheduler));
  EXPECT_TRUE(run_until([&] { return timers.size() == 0; }));
}

}  // namespace
}  // namespace qw::schedule
