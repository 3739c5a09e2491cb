#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <random>

#include <boost/asio/io_context.hpp>

#include "daemon/history/recording/files.hpp"
#include "daemon/history/recording/recorder.hpp"

namespace qw::recording {
namespace {

Task<void> record_noisy_mesh(Recorder* recorder) {
  std::mt19937_64 random(1);
  for (int second = 0; second < 1000; ++second) {
    auto round = std::make_shared<Round>();
    round->target = {.system = second % 2 == 0 ? "redis" : "nodes", .name = "test"};
    round->started = round->finished = SteadyTime(std::chrono::seconds(second));
    for (int word = 0; word < second % 2 * 200; ++word) round->reason += std::to_string(random());
    recorder->on_round(round);
    if (second % 10 == 9) co_await recorder->flush();
  }
}

TEST(MeshRecording, DisplacesOnlyItselfAndIsReadInOrderOfTime) {
  const auto directory = testing::TempDir() + "mesh-recording-" + std::to_string(getpid());
  asio::io_context io{1};
  const SystemClock clock;
  async::WorkerPool disk(1);
  Recorder recorder({.clock = clock, .disk = disk, .directory = directory, .version = "test"});
  recorder.set_limit(512U << 10U);
  async::TaskGroup tasks(io.get_executor(),
                         [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
  tasks.spawn("record", record_noisy_mesh(&recorder));
  io.run();

  std::vector<SteadyTime> times;
  std::size_t of_cluster = 0;
  Reader reader({.find_family = nullptr, .take = [&](const Recorded& recorded) {
                   times.push_back(recorded.round.finished);
                   if (recorded.round.target.system == "redis") ++of_cluster;
                 }});
  ASSERT_TRUE(read_directory(directory, WallTime(), reader));
  EXPECT_EQ(of_cluster, 500U);
  EXPECT_GT(times.size(), 520U);
  EXPECT_LT(times.size(), 600U);
  EXPECT_EQ(reader.outcome().rounds, times.size());
  EXPECT_TRUE(std::ranges::is_sorted(times));

  forget(directory);
  EXPECT_TRUE(std::filesystem::remove(directory));
}

}  // namespace
}  // namespace qw::recording
