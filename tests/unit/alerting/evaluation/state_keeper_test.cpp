#include "daemon/alerting/evaluation/state_keeper.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <cstdlib>
#include <filesystem>

#include "tests/unit/ahead_clock.hpp"
#include "tests/unit/history/journal/blocked_lane.hpp"

namespace qw {
namespace {

constexpr rules::Millis kNow = 1'000'000;

class StateKeeperTest : public testing::Test {
 protected:
  StateKeeperTest() {
    std::string pattern = (std::filesystem::temp_directory_path() / "quorumwatch-test-XXXXXX").string();
    directory_ = mkdtemp(pattern.data());
  }
  ~StateKeeperTest() override { std::filesystem::remove_all(directory_); }

  std::unique_ptr<StateKeeper> keeper(const std::string& directory) { return keeper(directory, pool_); }
  std::unique_ptr<StateKeeper> keeper(const std::string& directory, async::WorkerPool& disk) {
    return std::make_unique<StateKeeper>(StateKeeper::Parts{.clock = clock_,
                                                            .disk = disk,
                                                            .metrics = metrics_,
                                                            .now = [] { return kNow; },
                                                            .alerts = [this] { return engine_.view(); }},
                                         StateStore(directory));
  }
  void finish(Task<void> task) {
    io_.restart();
    tasks_.spawn("task", std::move(task));
    while (tasks_.size() > 0) io_.run_one();
  }
  static Task<void> restore(StateKeeper& keeper, std::optional<rules::SavedState>& into) {
    into = co_await keeper.restore();
  }
  /// The time in the state file. Empty if there is no file.
  std::optional<rules::Millis> saved_at() const {
    const auto loaded = StateStore(directory_).load();
    if (!loaded || !loaded->value) return std::nullopt;
    return loaded->value->at;
  }
  double save_errors() const { return static_cast<double>(metrics_.save_errors); }

  std::string directory_;
  asio::io_context io_{1};
  test::AheadClock clock_;
  async::WorkerPool pool_{1};
  RuleMetrics metrics_;
  rules::RuleEngine engine_;
  async::TaskGroup tasks_{io_.get_executor(),
                          [](std::string_view, const std::string& what) { ADD_FAILURE() << what; }};
};

TEST_F(StateKeeperTest, DoesNotOverwriteTheFileBeforeReadingIt) {
  rules::SavedState before;
  before.at = 7;
  ASSERT_TRUE(StateStore(directory_).save(before));
  const auto keeper = this->keeper(directory_);
  finish(keeper->save());
  EXPECT_EQ(saved_at(), 7);
  std::optional<rules::SavedState> state;
  finish(restore(*keeper, state));
  EXPECT_TRUE(state);
  finish(keeper->save());
  EXPECT_EQ(saved_at(), kNow);
}

TEST_F(StateKeeperTest, AStateThatWasNotReadInTimeIsKeptUntilItIsOutdated) {
  rules::SavedState before;
  before.at = 7;
  ASSERT_TRUE(StateStore(directory_).save(before));
  const auto keeper = this->keeper(directory_);
  test::BlockedLane hung(pool_, StateStore(directory_).file().path());
  std::optional<rules::SavedState> state;
  const auto began = clock_.steady();
  finish(restore(*keeper, state));
  EXPECT_FALSE(state);
  EXPECT_LT(clock_.steady() - began, pool_.timeout() / 2);

  hung.release();
  finish(keeper->save());
  EXPECT_EQ(saved_at(), 7);
  EXPECT_EQ(save_errors(), 1);
  clock_.ahead = std::chrono::minutes(15);
  finish(keeper->save());
  EXPECT_EQ(saved_at(), kNow);
}

TEST_F(StateKeeperTest, ASaveThatTimesOutIsAnError) {
  async::WorkerPool disk(2, std::chrono::milliseconds(20));
  const auto keeper = this->keeper(directory_, disk);
  std::optional<rules::SavedState> state;
  finish(restore(*keeper, state));
  test::BlockedLane hung(disk, StateStore(directory_).file().path());
  finish(keeper->save());
  finish(keeper->save());
  EXPECT_EQ(save_errors(), 2);
  hung.release();
  ASSERT_TRUE(disk.wait_until_idle(std::chrono::seconds(20)));
  EXPECT_FALSE(saved_at()) << "a save that timed out must not stay in the queue";
}

TEST_F(StateKeeperTest, SavesWhatChangesWhileItRuns) {
  const auto keeper = this->keeper(directory_);
  std::optional<rules::SavedState> state;
  finish(restore(*keeper, state));
  EXPECT_FALSE(state);
  io_.restart();
  tasks_.spawn("state", keeper->run());
  keeper->want_save();
  while (!saved_at()) io_.run_one();
  EXPECT_FALSE(keeper->is_old(0));
  tasks_.cancel();
  while (tasks_.size() > 0) io_.run_one();
}

TEST_F(StateKeeperTest, SavesEveryMinuteWhileAnAlertFires) {
  const auto keeper = this->keeper(directory_);
  std::optional<rules::SavedState> state;
  finish(restore(*keeper, state));
  metrics_.firing = 1;
  clock_.ahead = std::chrono::seconds(-59);  // shortens the wait
  io_.restart();
  tasks_.spawn("state", keeper->run());
  const auto deadline = clock_.steady() + std::chrono::seconds(30);
  while (!saved_at() && io_.run_one_for(std::chrono::seconds(5)) > 0 && clock_.steady() < deadline) continue;
  EXPECT_EQ(saved_at(), kNow);
  tasks_.cancel();
  while (tasks_.size() > 0) io_.run_one();
}

TEST_F(StateKeeperTest, ALongForIsSavedLessOftenOnceTheDaemonHasRunForAWhile) {
  using std::chrono::seconds;
  constexpr rules::Millis kShort = 30'000, kLong = 900'000;
  const auto keeper = this->keeper(directory_);
  std::optional<rules::SavedState> state;
  finish(restore(*keeper, state));
  clock_.ahead = seconds(5);
  EXPECT_TRUE(keeper->is_old(kLong)) << "it may crash at each start";
  clock_.ahead = seconds(3600);
  finish(keeper->save());
  clock_.ahead += seconds(5);
  EXPECT_TRUE(keeper->is_old(kShort));
  EXPECT_FALSE(keeper->is_old(kLong));
  clock_.ahead += seconds(40);
  EXPECT_TRUE(keeper->is_old(kLong));
}

TEST_F(StateKeeperTest, WithoutADirectoryNothingIsKept) {
  const auto keeper = this->keeper("");
  std::optional<rules::SavedState> state;
  finish(restore(*keeper, state));
  EXPECT_FALSE(state);
  finish(keeper->save());
  EXPECT_FALSE(saved_at());
}

}  // namespace
}  // namespace qw
