#include "probes/host/host_storage.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <fstream>
#include <future>

#include "tests/unit/history/journal/scratch.hpp"

namespace qw::probes {
namespace {

class HostFileSystems : public ::testing::Test {
 protected:
  struct StoppedClock final : Clock {
    SteadyTime steady() const override { return now; }
    WallTime wall() const override { return {}; }
    SteadyTime now = SystemClock().steady();
  };

  void SetUp() override {
    std::filesystem::create_directory(proc_.path("self"));
    std::ofstream(proc_.path("self/mountinfo")) << "1 0 8:1 / / ro,relatime - ext4 /dev/sda1 rw\n"
                                                   "2 1 8:1 /var /var/again rw - ext4 /dev/sda1 rw\n"
                                                   "3 1 8:2 / /my\\040data rw - xfs /dev/sda2 ro\n"
                                                   "4 1 0:9 / /tmp rw - tmpfs tmpfs rw\n";
    std::ofstream(proc_.path("vmstat")) << "pgfault 5\noom_kill 3\n";
  }
  void poll(HostStorage& storage, Nanoseconds budget = std::chrono::minutes(1)) {
    facts_ = {};
    clock_.now += std::chrono::seconds(15);
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("poll", storage.add_readings(facts_, clock_.now + budget));
    while (tasks.size() > 0) {
      io_.restart();
      io_.run_one();
    }
  }
  std::optional<double> value(const std::string& family, const std::string& path = "") const {
    for (const auto& reading : facts_.readings) {
      if (reading.family->name == "quorumwatch_host_" + family &&
          (path.empty() || reading.labels.at(0).second == path))
        return reading.value;
    }
    return std::nullopt;
  }
  static std::optional<HostStorage::Space> full(const std::string& /*path*/) {
    return HostStorage::Space{.size = 100, .available = 0, .inodes = std::nullopt};
  }

  journal::Scratch proc_;
  asio::io_context io_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  StoppedClock clock_;
  Facts facts_;
};

TEST_F(HostFileSystems, EachIsReportedOnceAndASandboxMakesNoneReadOnly) {
  HostStorage storage({.net = net_, .clock = clock_}, proc_.path(""), &full);
  poll(storage);
  EXPECT_EQ(value("filesystem_read_only", "/"), 0);
  EXPECT_EQ(value("filesystem_read_only", "/my data"), 1);
  EXPECT_EQ(value("filesystem_available_bytes", "/"), 0);
  EXPECT_FALSE(value("filesystem_available_inodes"));
  EXPECT_FALSE(value("filesystem_size_bytes", "/var/again"));
  EXPECT_FALSE(value("filesystem_size_bytes", "/tmp"));
  EXPECT_EQ(value("oom_kills_total"), 3);
}

TEST_F(HostFileSystems, ADeviceThatCompletesNoRequestIsStalled) {
  HostStorage storage({.net = net_, .clock = clock_}, proc_.path(""), &full);
  for (const int writes : {50, 51}) {
    std::ofstream(proc_.path("diskstats"))
        << "8 1 sda1 1 0 0 0 " << writes << " 0 0 0 4 0 0\n8 2 sda2 1 0 0 0 7 0 0 0 4 0 0\n";
    poll(storage);
  }
  EXPECT_EQ(value("filesystem_stalled", "/"), 0);
  EXPECT_EQ(value("filesystem_stalled", "/my data"), 1);
}

TEST_F(HostFileSystems, AHungMountBlocksNeitherTheRoundNorOtherMounts) {
  std::promise<void> release;
  std::atomic<int> calls = 0;
  const auto reader = [&calls, released = release.get_future().share()](const std::string& path) {
    if (path == "/" && ++calls > 0) released.wait();
    return full(path);
  };
  async::WorkerPool disk(4);
  HostStorage storage({.net = net_, .clock = clock_, .disk = &disk}, proc_.path(""), reader);
  while (calls == 0) poll(storage, std::chrono::milliseconds(200));
  poll(storage);
  EXPECT_EQ(value("filesystem_stalled", "/"), 1);
  EXPECT_FALSE(value("filesystem_available_bytes", "/"));
  EXPECT_EQ(value("filesystem_size_bytes", "/my data"), 100);
  EXPECT_EQ(calls, 1);
  release.set_value();
}

TEST_F(HostFileSystems, ABtrfsDeviceIsStalledUnlessItCompletesDiscardsOrFlushes) {
  std::ofstream(proc_.path("self/mountinfo")) << "1 0 0:56 / / rw - btrfs /dev/sda1 rw\n";
  HostStorage storage({.net = net_, .clock = clock_}, proc_.path(""), &full);
  const auto stalled_with = [&](int discards, int flushes) {
    std::ofstream(proc_.path("diskstats"))
        << "8 1 sda1 1 0 0 0 7 0 0 0 4 0 0 " << discards << " 0 0 0 " << flushes << " 0\n";
    poll(storage);
    return value("filesystem_stalled", "/");
  };
  stalled_with(1, 1);
  EXPECT_EQ(stalled_with(2, 1), 0);
  EXPECT_EQ(stalled_with(2, 2), 0);
  EXPECT_EQ(stalled_with(2, 2), 1);
}

}  // namespace
}  // namespace qw::probes
