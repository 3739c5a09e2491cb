// A target with thousands of facts is judged on a worker.
#include <gtest/gtest.h>

#include <latch>
#include <string>

#include "daemon/core/async/worker.hpp"
#include "tests/unit/targets/schedule/scheduler_fixture.hpp"

namespace qw::schedule {
namespace {

class ManyQueues final : public probes::Probe {
 public:
  explicit ManyQueues(SteadyTime& deadline) : deadline_(deadline) {}

  Task<Result<Facts>> ask(probes::Question /*question*/, SteadyTime deadline) override {
    deadline_ = deadline;
    Facts facts;
    facts.round_trips.emplace_back().member = "m";
    facts.responded = {{"m"}};
    const auto now = SystemClock().steady();
    for (int i = 0; i < 1000; ++i)
      facts.backlogs.push_back({.topic = std::to_string(i), .asked = {now, now}});
    co_return facts;
  }

 private:
  SteadyTime& deadline_;
};

class LargeTarget : public SchedulerTest {
 protected:
  /// Returns once the probe has replied, while the only worker is busy with something else.
  void start_behind_a_busy_worker() {
    pool.post([this] { free_worker.wait(); });
    auto large =
        entry("large", Behaviour::answers, std::chrono::milliseconds(20), std::chrono::milliseconds(10));
    large.make = [this, id = large.id]() -> Result<std::unique_ptr<probes::Target>> {
      auto target = std::make_unique<probes::Target>(id, std::make_unique<ManyQueues>(deadline), clock);
      target->set_pool(&pool);
      return target;
    };
    scheduler = make();
    EXPECT_TRUE(scheduler->replace({large}).empty());
    EXPECT_TRUE(run_until([this] { return deadline != SteadyTime(); }));
  }

  std::latch free_worker{1};
  async::WorkerPool pool{1};
  std::unique_ptr<Scheduler> scheduler;
  SteadyTime deadline;
};

TEST_F(LargeTarget, ARoundThatWaitsForAWorkerBeyondItsDeadlineIsStillWhole) {
  start_behind_a_busy_worker();
  EXPECT_TRUE(run_until([this] { return clock.steady() > deadline + 3 * Scheduler::kGrace; }));
  EXPECT_TRUE(notes.rounds.empty()) << "it was judged on the event loop";
  free_worker.count_down();
  ASSERT_TRUE(run_until([this] { return notes.rounds["large"].size() >= 2; }));
  for (const auto& round : notes.rounds["large"]) {
    EXPECT_TRUE(round->success) << round->reason;
    EXPECT_GT(round->samples.size(), 1000U);
  }
  EXPECT_TRUE(stop(*scheduler));
  EXPECT_TRUE(bugs.empty());
}

TEST_F(LargeTarget, ARoundFailsIfNoWorkerEverTakesIt) {
  start_behind_a_busy_worker();
  EXPECT_TRUE(run_until([this] { return !notes.rounds["large"].empty(); }));
  const auto rounds = notes.rounds["large"];
  free_worker.count_down();
  ASSERT_EQ(rounds.size(), 1U);
  EXPECT_FALSE(rounds.front()->success);
  EXPECT_TRUE(run_until([this] { return notes.rounds["large"].back()->success; }));
  EXPECT_TRUE(stop(*scheduler));
  EXPECT_TRUE(bugs.empty());
}

TEST_F(LargeTarget, ARemovedTargetDoesNotWaitForABlockedWorker) {
  start_behind_a_busy_worker();
  EXPECT_TRUE(scheduler->replace({}).empty());
  EXPECT_TRUE(run_until([this] { return !notes.removed.empty(); }));
  free_worker.count_down();
  EXPECT_TRUE(notes.rounds.empty());
  EXPECT_TRUE(bugs.empty());
}

}  // namespace
}  // namespace qw::schedule
