#include "daemon/export/shared_builds.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <latch>

namespace qw::exporting {
namespace {

Task<void> request_shared_page(SharedBuilds& builds, std::latch& release, SharedBuilds::Body& into) {
  std::function<SharedBuilds::Plan()> plan = [&release] {
    return SharedBuilds::Plan(1, [&release] {
      release.wait();
      return std::string("page");
    });
  };
  into = co_await builds.get(0, 1, std::move(plan));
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

}  // namespace
}  // namespace qw::exporting
