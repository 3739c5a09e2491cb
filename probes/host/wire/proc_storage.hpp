#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The kernel's tables of mounts, block devices and memory events (proc(5)). Malformed lines are skipped.
namespace qw::wire {

struct Mount {
  std::string path;
  std::string device;  ///< "MAJOR:MINOR"
  /// Of the file system itself. A sandbox makes its own mounts read-only, which does not count.
  bool read_only = false;
  std::string source = {};  ///< "/dev/sda1"
};
/// From /proc/self/mountinfo: each file system that stores data, once, at its shortest path.
std::vector<Mount> parse_mounts(std::string_view text);

struct DiskActivity {
  std::uint64_t completed = 0;  ///< reads, writes, discards and flushes
  std::uint64_t in_flight = 0;
  std::string name = {};  ///< "sda1"
};
/// From /proc/diskstats, by "MAJOR:MINOR".
std::map<std::string, DiskActivity> parse_disk_activity(std::string_view text);

/// From /proc/vmstat, since Linux 4.13.
std::optional<std::uint64_t> parse_oom_kills(std::string_view text);

}  // namespace qw::wire
