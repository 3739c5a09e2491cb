#include "daemon/core/async/worker.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <latch>
#include <optional>
#include <set>
#include <stdexcept>
#include <thread>

namespace qw::async {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

/// A loop with one group of tasks; what escapes them is kept.
struct Bench {
  Bench()
      : group(io.get_executor(),
              [this](std::string_view, const std::string& what) { escaped.push_back(what); }) {}

  bool until(const std::function<bool()>& condition) {
    const auto give_up = steady_clock::now() + std::chrono::seconds(10);
    while (!condition()) {
      if (steady_clock::now() > give_up) return false;
      if (io.stopped()) io.restart();
      io.run_one_for(milliseconds(5));
    }
    return true;
  }
  bool until_idle() {
    return until([this] { return group.size() == 0; });
  }

  asio::io_context io{1};
  std::vector<std::string> escaped;
  TaskGroup group;
};

Task<void> run_job(WorkerPool& pool, std::function<void()> job, std::function<void()> after) {
  const auto ended = co_await run(&pool, std::move(job));
  EXPECT_TRUE(ended);
  after();
}

TEST(WorkerPool, RunsTheJobElsewhereAndResumesOnTheLoop) {
  Bench bench;
  WorkerPool pool(2);
  std::thread::id job_thread, after_thread;
  bench.group.spawn("job", run_job(
                               pool, [&] { job_thread = std::this_thread::get_id(); },
                               [&] { after_thread = std::this_thread::get_id(); }));
  ASSERT_TRUE(bench.until_idle());
  EXPECT_NE(job_thread, std::this_thread::get_id());
  EXPECT_NE(job_thread, std::thread::id());
  EXPECT_EQ(after_thread, std::this_thread::get_id());
}

TEST(WorkerPool, BringsTheJobsExceptionToTheCaller) {
  Bench bench;
  WorkerPool pool(1);
  bool after = false;
  bench.group.spawn("job",
                    run_job(pool, [] { throw std::runtime_error("no memory"); }, [&] { after = true; }));
  ASSERT_TRUE(bench.until_idle());
  EXPECT_FALSE(after);
  EXPECT_EQ(bench.escaped, std::vector<std::string>{"no memory"});
}

TEST(WorkerPool, RunsAsManyJobsAtOnceAsItHasThreads) {
  Bench bench;
  WorkerPool pool(3);
  std::latch all(3);  // each job waits for the two others
  int done = 0;
  for (int i = 0; i < 3; ++i)
    bench.group.spawn("job", run_job(pool, [&] { all.arrive_and_wait(); }, [&] { ++done; }));
  ASSERT_TRUE(bench.until_idle());
  EXPECT_EQ(done, 3);
}

TEST(WorkerPool, RunsEveryJobOfManyOnce) {
  Bench bench;
  WorkerPool pool(4);
  std::atomic<int> ran = 0;
  int done = 0;
  for (int i = 0; i < 2000; ++i) bench.group.spawn("job", run_job(pool, [&] { ++ran; }, [&] { ++done; }));
  ASSERT_TRUE(bench.until_idle());
  EXPECT_EQ(ran, 2000);
  EXPECT_EQ(done, 2000);
}

TEST(WorkerPool, HasOneThreadWhenAskedForNone) {
  Bench bench;
  WorkerPool pool(0);
  bool after = false;
  bench.group.spawn("job", run_job(pool, [] {}, [&] { after = true; }));
  ASSERT_TRUE(bench.until_idle());
  EXPECT_TRUE(after);
}

TEST(WorkerPool, ResumesACanceledCallerAtOnceAndLetsTheJobEnd) {
  Bench bench;
  std::latch may_end(1);
  auto ended = std::make_shared<std::atomic<bool>>(false);
  std::atomic<bool> began = false;
  bool after = false;
  {
    WorkerPool pool(1);
    // What the job touches belongs to the job or outlives the pool.
    auto slow = [&, ended, text = std::make_shared<std::string>("kept")] {
      began = true;
      may_end.wait();
      *ended = *text == "kept";
    };
    bench.group.spawn("slow", run_job(pool, slow, [&] { after = true; }));
    ASSERT_TRUE(bench.until([&] { return began.load(); }));
    bench.group.cancel();
    ASSERT_TRUE(bench.until_idle()) << "waits for the job";
    EXPECT_FALSE(*ended);
    may_end.count_down();
  }
  EXPECT_TRUE(*ended) << "the pool does not wait for the job";
  EXPECT_FALSE(after);
}

TEST(WorkerPool, NeverStartsAJobWhoseCallerIsGone) {
  Bench bench;
  std::latch may_end(1);
  std::atomic<bool> began = false, second = false;
  {
    WorkerPool pool(1);
    bench.group.spawn("first", run_job(
                                   pool,
                                   [&] {
                                     began = true;
                                     may_end.wait();
                                   },
                                   [] {}));
    ASSERT_TRUE(bench.until([&] { return began.load(); }));
    bench.group.spawn("second", run_job(pool, [&] { second = true; }, [] {}));
    bench.io.poll();
    bench.group.cancel();
    ASSERT_TRUE(bench.until_idle());
    may_end.count_down();
  }
  EXPECT_FALSE(second);
}

TEST(WorkerPool, SurvivesALoopThatEndsWhileAJobRuns) {
  std::latch may_end(1);
  std::atomic<bool> began = false;
  auto bench = std::make_unique<Bench>();
  auto pool = std::make_unique<WorkerPool>(1);
  bench->group.spawn("left", run_job(
                                 *pool,
                                 [&] {
                                   began = true;
                                   may_end.wait();
                                 },
                                 [] {}));
  ASSERT_TRUE(bench->until([&] { return began.load(); }));
  may_end.count_down();
  pool.reset();   // the result is posted to a loop that never turns again
  bench.reset();  // destroys the suspended caller
}

template <class T>
Task<void> store(Task<T> task, std::optional<T>& into) {
  into = co_await std::move(task);
}

TEST(WorkerPool, ReturnsTheValueOrTheErrorOfTheJob) {
  Bench bench;
  WorkerPool pool(1);
  std::optional<Result<int>> value, error, without_pool;
  bench.group.spawn("value", store(run(&pool, [] { return 7; }), value));
  bench.group.spawn("error",
                    store(run(&pool, []() -> Result<int> { return fail(ErrorKind::config, "no"); }), error));
  bench.group.spawn("inline", store(run(nullptr, [] { return 8; }), without_pool));
  ASSERT_TRUE(bench.until_idle());
  EXPECT_EQ(value, std::optional(Result<int>(7)));
  EXPECT_EQ(error, std::optional(Result<int>(fail(ErrorKind::config, "no"))));
  EXPECT_EQ(without_pool, std::optional(Result<int>(8)));
}

TEST(WorkerPool, AHungLaneTimesOutAndBlocksNoOtherLane) {
  Bench bench;
  std::latch may_end(1);
  std::atomic<int> started = 0;
  WorkerPool pool(2);
  const auto hangs = [&] {
    ++started;
    may_end.wait();
  };
  pool.post(hangs, "mount");
  EXPECT_TRUE(bench.until([&] { return started == 1; }));
  std::vector<std::optional<Result<void>>> hung(5);
  for (auto& one : hung)
    bench.group.spawn("hung", store(run(&pool, hangs, {.lane = "mount", .timeout = milliseconds(5)}), one));
  std::optional<Result<int>> other;
  bench.group.spawn("other", store(run(&pool, [] { return 1; }, {.lane = "other"}), other));
  EXPECT_TRUE(bench.until_idle());
  EXPECT_GE(pool.oldest_wait(), milliseconds(5));
  EXPECT_FALSE(pool.wait_until_idle(milliseconds(1)));
  may_end.count_down();
  ASSERT_TRUE(pool.wait_until_idle(std::chrono::seconds(10)));

  EXPECT_EQ(other, std::optional(Result<int>(1)));
  for (const auto& one : hung) EXPECT_TRUE(one && !*one && one->error().kind() == ErrorKind::timeout);
  EXPECT_EQ(started, 1) << "a job that timed out in the queue never starts";
  EXPECT_EQ(pool.oldest_wait(), Nanoseconds{});
}

TEST(WorkerPool, ARunningJobTimesOutWithThePoolsTimeout) {
  Bench bench;
  std::latch may_end(1);
  WorkerPool pool(1, milliseconds(20));
  std::optional<Result<void>> ended;
  bench.group.spawn("job", store(run(&pool, [&] { may_end.wait(); }), ended));
  EXPECT_TRUE(bench.until_idle());
  may_end.count_down();
  ASSERT_TRUE(ended && !*ended);
  EXPECT_EQ(ended->error().kind(), ErrorKind::timeout);
}

TEST(WorkerPool, RunsTheJobsOfALaneInOrder) {
  std::vector<int> order;
  WorkerPool pool(4);
  for (int i = 0; i < 500; ++i) pool.post([&order, i] { order.push_back(i); }, "file");
  ASSERT_TRUE(pool.wait_until_idle(std::chrono::seconds(10)));
  EXPECT_EQ(order.size(), 500U);
  EXPECT_TRUE(std::ranges::is_sorted(order));
}

/// `steps` becomes 1 after the job, and 2 after a further await.
Task<void> borrow(WorkerPool& pool, std::function<void()> job, IfCancelled if_cancelled, int& steps) {
  co_await run_borrowed(&pool, std::move(job), if_cancelled);
  ++steps;
  co_await sleep_until(steady_clock::now());
  ++steps;
}

TEST(WorkerPool, ACancelledCallerWaitsForABorrowedJobThatHasStarted) {
  for (const auto if_cancelled : {IfCancelled::stop, IfCancelled::finish}) {
    Bench bench;
    std::atomic<bool> started = false;
    std::latch may_end(1);
    WorkerPool pool(1);
    int steps = 0;
    const auto job = [&] {
      started = true;
      may_end.wait();
    };
    bench.group.spawn("job", borrow(pool, job, if_cancelled, steps));
    EXPECT_TRUE(bench.until([&] { return started.load(); }));
    bench.group.cancel();
    bench.io.poll();
    EXPECT_EQ(bench.group.size(), 1U);
    may_end.count_down();
    ASSERT_TRUE(bench.until_idle());
    EXPECT_EQ(steps, if_cancelled == IfCancelled::finish ? 2 : 1);
    EXPECT_TRUE(bench.escaped.empty());
  }
}

TEST(WorkerPool, ACancelledCallerDoesNotWaitForABlockedPool) {
  for (const auto if_cancelled : {IfCancelled::stop, IfCancelled::finish}) {
    Bench bench;
    std::latch may_end(1);
    std::atomic<bool> started = false;
    WorkerPool pool(1);
    pool.post([&] { may_end.wait(); });
    int steps = 0;
    bench.group.spawn("job", borrow(pool, [&] { started = true; }, if_cancelled, steps));
    bench.io.poll();
    bench.group.cancel();
    EXPECT_TRUE(bench.until_idle());
    may_end.count_down();
    ASSERT_TRUE(pool.wait_until_idle(std::chrono::seconds(10)));
    EXPECT_FALSE(started);
    EXPECT_EQ(steps, 0);
    EXPECT_TRUE(bench.escaped.empty());
  }
}

TEST(WorkerPool, FreesAnObjectOnAWorkerOrAfterThePoolInPlace) {
  std::thread::id first, second;
  const auto noting = [](std::thread::id& where) {
    return std::shared_ptr<const void>(&where, [&where](const void*) { where = std::this_thread::get_id(); });
  };
  std::shared_ptr<const void> late;
  {
    WorkerPool pool(1);
    pool.freed_by_worker(noting(first));
    late = pool.freed_by_worker(noting(second));
  }
  late = nullptr;
  EXPECT_NE(first, std::thread::id());
  EXPECT_NE(first, std::this_thread::get_id());
  EXPECT_EQ(second, std::this_thread::get_id());
}

}  // namespace
}  // namespace qw::async
