#include "daemon/history/recording/recorder.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <fstream>

#include "tests/unit/history/journal/blocked_lane.hpp"
#include "tests/unit/history/journal/scratch.hpp"

namespace qw::recording {
namespace {

class RecorderTest : public testing::Test {
 protected:
  std::unique_ptr<Recorder> make_recorder(async::WorkerPool& disk) const {
    auto recorder = std::make_unique<Recorder>(
        Recorder::Parts{.clock = clock_, .disk = disk, .directory = directory_, .version = "1.2.3"});
    recorder->set_limit(1U << 20U);
    return recorder;
  }
  static void add_rounds(Recorder& recorder, int count) {
    auto round = std::make_shared<Round>();
    round->target = {.system = "redis", .name = "shop"};
    for (int i = 0; i < count; ++i) recorder.on_round(round);
  }
  void flush(Recorder& recorder) {
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    io_.restart();
    tasks.spawn("flush", recorder.flush());
    while (tasks.size() > 0) io_.run_one();
  }

  journal::Scratch scratch_;
  const std::string directory_ = scratch_.path("recording");
  SystemClock clock_;
  asio::io_context io_{1};
};

TEST_F(RecorderTest, ItsPeriodBeginsWithTheOldestRoundOfAnyRun) {
  async::WorkerPool disk(2, std::chrono::seconds(60));
  const WallTime first(std::chrono::seconds(1'795'000'000));
  for (const auto at : {first, first + std::chrono::hours(1)}) {
    const auto recorder = make_recorder(disk);
    EXPECT_FALSE(recorder->start());
    auto round = std::make_shared<Round>();
    round->target = {.system = "redis", .name = "shop"};
    round->at = at;
    recorder->on_round(round);
    flush(*recorder);
    EXPECT_EQ(recorder->start(), first);
  }
}

TEST_F(RecorderTest, CountsTheRoundsOfAWriteThatTimesOut) {
  async::WorkerPool disk(2, std::chrono::milliseconds(20));
  const auto recorder = make_recorder(disk);
  qw::test::BlockedLane hung(disk, directory_);
  for (const auto dropped : {3U, 6U}) {
    add_rounds(*recorder, 3);
    flush(*recorder);
    EXPECT_EQ(recorder->dropped(), dropped);
  }
  hung.release();
  ASSERT_TRUE(disk.wait_until_idle(std::chrono::seconds(20)));
  EXPECT_FALSE(std::filesystem::exists(directory_)) << "a write that timed out must not stay in the queue";
}

TEST_F(RecorderTest, CountsTheRoundsOfAFailedWriteAndResumes) {
  async::WorkerPool disk(1);
  const auto recorder = make_recorder(disk);
  std::ofstream(directory_) << "not a directory";
  add_rounds(*recorder, 2);
  flush(*recorder);
  EXPECT_EQ(recorder->dropped(), 2U);

  std::filesystem::remove(directory_);
  add_rounds(*recorder, 2);
  flush(*recorder);
  EXPECT_EQ(recorder->dropped(), 2U);
  EXPECT_FALSE(std::filesystem::is_empty(directory_));
}

TEST_F(RecorderTest, CountsTheRoundsThatDoNotFitIntoTheQueue) {
  async::WorkerPool disk(1);
  const auto recorder = make_recorder(disk);
  add_rounds(*recorder, 20'007);
  EXPECT_EQ(recorder->dropped(), 7U);
  recorder->set_limit(0);
  add_rounds(*recorder, 1);
  EXPECT_EQ(recorder->dropped(), 7U) << "recording is disabled";
}

}  // namespace
}  // namespace qw::recording
