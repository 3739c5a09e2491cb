#include "probes/host/host_storage.hpp"

#include <sys/statvfs.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <utility>

#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kFileSystemSize{"quorumwatch_host_filesystem_size_bytes", MetricType::gauge,
                                       "Size of the file system. name is its mount point.", "name"};
constexpr MetricFamily kFileSystemAvailable{metric::kHostFilesystemAvailableBytes, MetricType::gauge,
                                            "Free space for users other than root.", "name"};
constexpr MetricFamily kFileSystemInodes{metric::kHostFilesystemAvailableInodes, MetricType::gauge,
                                         "Free inodes. Absent if the file system allocates them on demand.",
                                         "name"};
constexpr MetricFamily kFileSystemReadOnly{
    "quorumwatch_host_filesystem_read_only", MetricType::gauge,
    "1 if the file system itself is read-only, for example after an I/O error.", "name"};
constexpr MetricFamily kFileSystemStalled{metric::kHostFilesystemStalled, MetricType::gauge,
                                          "1 if for 15 s the file system has not reported its free space, or "
                                          "its device has had requests and completed none.",
                                          "name"};
constexpr MetricFamily kOomKills{
    "quorumwatch_host_oom_kills_total", MetricType::counter,
    "Processes that the kernel has killed for lack of memory since the boot, also within cgroups.", ""};
constexpr const MetricFamily* kStorageFamilies[] = {&kFileSystemSize,    &kFileSystemAvailable,
                                                    &kFileSystemInodes,  &kFileSystemReadOnly,
                                                    &kFileSystemStalled, &kOomKills};

/// Just under 15 s, so that a round that begins slightly early is not skipped.
constexpr Nanoseconds kStorageInterval = std::chrono::milliseconds(14'500);
constexpr std::size_t kMaxFileSystems = 256;
/// Each hung mount holds a thread of the disk pool, which the daemon's own storage needs too.
constexpr std::ptrdiff_t kMaxHungMounts = 8;

std::string read_proc_table(const std::string& path) {
  constexpr std::size_t kMaxBytes = 16U << 20U;
  std::ifstream file(path);
  std::string text;
  std::array<char, 8192> block{};
  while (file && text.size() < kMaxBytes) {
    file.read(block.data(), block.size());
    text.append(block.data(), static_cast<std::size_t>(file.gcount()));
  }
  return text;
}

/// The device number of a btrfs mount belongs to no block device, so only its source identifies the disk.
void resolve_devices(std::vector<wire::Mount>& mounts,
                     const std::map<std::string, wire::DiskActivity>& disks) {
  const auto is_unresolved = [&disks](const wire::Mount& mount) {
    return mount.source.starts_with("/dev/") && !disks.contains(mount.device);
  };
  if (std::ranges::none_of(mounts, is_unresolved)) return;

  std::map<std::string, std::string> by_source;
  for (const auto& [device, disk] : disks) {
    by_source["/dev/" + disk.name] = device;
    if (!disk.name.starts_with("dm-")) continue;
    const auto name = read_proc_table("/sys/block/" + disk.name + "/dm/name");
    by_source["/dev/mapper/" + name.substr(0, name.find('\n'))] = device;
  }
  for (auto& mount : mounts) {
    if (is_unresolved(mount)) mount.device = by_source[mount.source];
  }
}

}  // namespace

std::span<const MetricFamily* const> HostStorage::families() {
  return kStorageFamilies;
}

std::optional<HostStorage::Space> HostStorage::read_space(const std::string& path) {
  struct statvfs state{};
  if (::statvfs(path.c_str(), &state) != 0) return std::nullopt;
  return Space{.size = state.f_blocks * state.f_frsize,
               .available = state.f_bavail * state.f_frsize,
               .inodes = state.f_files > 0 ? std::optional<std::uint64_t>(state.f_favail) : std::nullopt,
               .used = (state.f_blocks - state.f_bfree) * state.f_frsize};
}

/// Returns whether the call hangs.
Task<bool> HostStorage::refresh_space(FileSystem* system, SteadyTime deadline) {
  auto job = [reader = reader_, path = system->mount.path, is_reading = system->is_reading] {
    *is_reading = true;
    auto space = reader(path);
    *is_reading = false;
    return space;
  };
  const async::JobOptions options{.lane = "statvfs " + system->mount.path,
                                  .timeout = (deadline - clock_.steady()) / 4};
  const auto space = co_await async::run(disk_, std::move(job), options);
  system->space = space.value_or(std::nullopt);
  co_return !space;
}

Task<void> HostStorage::refresh(SteadyTime deadline) {
  std::vector<wire::Mount> mounts;
  std::map<std::string, wire::DiskActivity> disks;
  co_await async::run_borrowed(pool_, [&] {
    mounts = wire::parse_mounts(read_proc_table(proc_ + "/self/mountinfo"));
    disks = wire::parse_disk_activity(read_proc_table(proc_ + "/diskstats"));
    resolve_devices(mounts, disks);
    oom_kills_ = wire::parse_oom_kills(read_proc_table(proc_ + "/vmstat"));
  });

  mounts.resize(std::min(mounts.size(), kMaxFileSystems));
  std::erase_if(systems_, [&mounts](const auto& entry) {
    return !std::ranges::binary_search(mounts, entry.first, {}, &wire::Mount::path);
  });

  auto hung =
      std::ranges::count_if(systems_, [](const auto& entry) { return entry.second.is_reading->load(); });
  for (auto& mount : mounts) {
    auto& system = systems_[mount.path];
    const auto disk = disks.find(mount.device);
    system.mount = std::move(mount);
    const auto before =
        std::exchange(system.activity, disk == disks.end() ? std::nullopt : std::optional(disk->second));
    const bool is_hung = *system.is_reading;
    system.is_stalled =
        is_hung || (before && system.activity && before->in_flight > 0 && system.activity->in_flight > 0 &&
                    before->completed == system.activity->completed);
    system.space.reset();
    if (is_hung || hung >= kMaxHungMounts) continue;
    const bool hangs = co_await refresh_space(&system, deadline);
    if (hangs) ++hung;
  }
}

Task<void> HostStorage::add_readings(Facts& into, SteadyTime deadline) {
  if (const auto now = clock_.steady(); now >= next_) {
    next_ = now + kStorageInterval;
    co_await refresh(deadline);
  }
  Readings(into).add(kOomKills, oom_kills_);
  for (const auto& [path, system] : systems_) {
    constexpr std::size_t kLongestPath = 256;
    const auto out = Readings(into).of("name", shown_name(path, kLongestPath));
    out.add(kFileSystemReadOnly, system.mount.read_only);
    if (system.is_stalled || system.space) out.add(kFileSystemStalled, system.is_stalled);
    if (!system.space) continue;
    out.add(kFileSystemSize, system.space->size);
    out.add(kFileSystemAvailable, system.space->available);
    out.add(kFileSystemInodes, system.space->inodes);
    if (system.mount.read_only) continue;
    // As in df, blocks that are reserved for root do not count.
    add_headroom(into, "", "disk", system.space->used, system.space->used + system.space->available,
                 shown_name(path, kLongestPath));
  }
}

}  // namespace qw::probes
