#include "probes/common/locks/lock_history.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "tests/unit/history/journal/scratch.hpp"

namespace qw::probes {
namespace {

class LockHistoryTest : public ::testing::Test {
 protected:
  /// The history of a newly started daemon.
  LockHistory start(std::string_view keyspace = "0") {
    return {{.net = net_,
             .clock = clock_,
             .storage = scratch_.path(""),
             .target = {.system = "redis", .name = "t"}},
            keyspace};
  }
  bool seen_held(LockHistory& history, const std::string& lock, const std::string& holder,
                 std::optional<WallTime> renewed = std::nullopt) {
    const std::vector<std::string> configured{lock};
    Facts facts;
    facts.grants.push_back({.scope = lock, .member = "m", .asked = {}, .holder = holder, .renewed = renewed});
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("annotate", history.annotate(configured, facts));
    while (tasks.size() > 0) {
      io_.restart();
      io_.run_one();
    }
    EXPECT_TRUE(facts.warnings.empty());
    return facts.grants[0].seen_held == true;
  }

 private:
  journal::Scratch scratch_;
  asio::io_context io_{1};
  SystemClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
};

TEST_F(LockHistoryTest, SurvivesARestartUntilTheLockIsRemoved) {
  auto first = start();
  EXPECT_FALSE(seen_held(first, "my jobs", ""));
  EXPECT_TRUE(seen_held(first, "my jobs", "a"));
  auto restarted = start();
  EXPECT_TRUE(seen_held(restarted, "my jobs", ""));
  auto other_database = start("1");
  EXPECT_FALSE(seen_held(other_database, "my jobs", ""));
  auto renamed = start();
  EXPECT_FALSE(seen_held(renamed, "other", ""));
  auto added_again = start();
  EXPECT_FALSE(seen_held(added_again, "my jobs", ""));
}

TEST_F(LockHistoryTest, ALeaseNeedsARenewal) {
  auto history = start();
  const WallTime renewed(std::chrono::seconds(100));
  EXPECT_FALSE(seen_held(history, "l", "a", renewed));
  EXPECT_FALSE(seen_held(history, "l", "a", renewed));
  EXPECT_TRUE(seen_held(history, "l", "a", renewed + std::chrono::seconds(2)));
}

}  // namespace
}  // namespace qw::probes
