#include "daemon/core/files/memory_limit.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/unit/history/journal/scratch.hpp"

namespace qw::storage {
namespace {

class MemoryLimitOfCgroup : public testing::Test {
 protected:
  void write(const std::string& path, std::string_view text) const {
    std::filesystem::create_directories(std::filesystem::path(root + path).parent_path());
    std::ofstream(root + path) << text;
  }
  std::pair<std::uint64_t, std::uint64_t> read() const {
    const auto memory = read_memory_limit(root).value_or(MemoryLimit());
    return {memory.limit_bytes, memory.used_bytes};
  }

  journal::Scratch scratch;
  std::string root = scratch.path("root");
};

TEST_F(MemoryLimitOfCgroup, IsThatOfTheAncestorWithTheLeastRoom) {
  write("/proc/self/cgroup", "0::/pod/container\n");
  write("/sys/fs/cgroup/pod/container/memory.max", "max\n");
  write("/sys/fs/cgroup/pod/container/memory.stat",
        "anon 100\nfile 900\nshmem 5\nslab_reclaimable 70\nsock 1\nanon_thp 50\n");
  EXPECT_FALSE(read_memory_limit(root));

  write("/sys/fs/cgroup/pod/container/memory.max", "1000\n");
  EXPECT_EQ(read(), std::pair(1000UL, 106UL));

  write("/sys/fs/cgroup/pod/memory.max", "2000\n");
  write("/sys/fs/cgroup/pod/memory.stat", "anon 1500\n");
  EXPECT_EQ(read(), std::pair(2000UL, 1500UL));
}

TEST_F(MemoryLimitOfCgroup, IsAtTheMountPointInAContainerOfVersion1) {
  write("/proc/self/cgroup", "5:cpu,cpuacct:/docker/1f\n4:memory:/docker/1f\n0::/\n");
  write("/sys/fs/cgroup/memory/memory.stat", "cache 900\nrss 10\nshmem 1\ntotal_rss 100\ntotal_shmem 5\n");
  write("/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  EXPECT_FALSE(read_memory_limit(root));
  write("/sys/fs/cgroup/memory/memory.limit_in_bytes", "1000\n");
  EXPECT_EQ(read(), std::pair(1000UL, 105UL));
}

TEST_F(MemoryLimitOfCgroup, IsUnknownWithoutTheUse) {
  write("/proc/self/cgroup", "0::/\n");
  write("/sys/fs/cgroup/memory.max", "1000\n");
  EXPECT_FALSE(read_memory_limit(root));
}

}  // namespace
}  // namespace qw::storage
