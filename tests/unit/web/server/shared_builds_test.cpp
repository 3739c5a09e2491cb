#include "daemon/web/server/shared_builds.hpp"

#include <gtest/gtest.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <latch>

#include "tests/unit/history/journal/blocked_lane.hpp"

namespace qw::exporting {
namespace {

Task<void> request_shared_page(SharedBuilds& builds, std::latch& release, SharedBuilds::Body& into) {
  std::function<SharedBuilds::Plan()> plan = [&release] {
    return SharedBuilds::Plan(1, [&release] {
      release.wait();
      return std::string("page");
    });
  };
  const auto body = co_await builds.get(0, 1, std::move(plan));
  into = body.value();
}

TEST(SharedBuilds, ARequestIsServedAlthoughTheRequestThatBeganItsBuildIsCancelled) {
  asio::io_context io{1};
  std::latch release(1);
  async::WorkerPool pool(1);
  SharedBuilds builds(pool);
  const auto on_bug = [](std::string_view task, const std::string& what) {
    ADD_FAILURE() << task << ": " << what;
  };
  async::TaskGroup first(io.get_executor(), on_bug);
  async::TaskGroup second(io.get_executor(), on_bug);
  SharedBuilds::Body cancelled;
  SharedBuilds::Body served;

  first.spawn("first", request_shared_page(builds, release, cancelled));
  io.poll();
  second.spawn("second", request_shared_page(builds, release, served));
  io.poll();
  first.cancel();
  while (first.size() > 0) io.run_one();
  release.count_down();
  while (second.size() > 0) io.run_one();

  EXPECT_EQ(cancelled, nullptr);
  ASSERT_NE(served, nullptr);
  EXPECT_EQ(*served, "page");
}

Task<void> request_page_outcome(SharedBuilds& builds, Result<SharedBuilds::Body>& into) {
  std::function<SharedBuilds::Plan()> plan = [] {
    return SharedBuilds::Plan(1, [] { return std::string("page"); });
  };
  into = co_await builds.get(0, 1, std::move(plan));
}

TEST(SharedBuilds, AllRequestsThatShareABuildGetItsTimeout) {
  asio::io_context io{1};
  async::WorkerPool pool(1, std::chrono::milliseconds(20));
  const qw::test::BlockedLane busy(pool, "query");
  SharedBuilds builds(pool);
  async::TaskGroup tasks(io.get_executor(),
                         [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
  std::array<Result<SharedBuilds::Body>, 2> outcomes;
  for (auto& outcome : outcomes) tasks.spawn("request", request_page_outcome(builds, outcome));
  while (tasks.size() > 0) io.run_one();
  for (const auto& outcome : outcomes) {
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().kind(), ErrorKind::timeout);
  }
}

}  // namespace
}  // namespace qw::exporting
