#pragma once
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/host/wire/proc_storage.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// Reads the state of the machine's file systems, and its OOM kills.
class HostStorage {
 public:
  struct Space {
    std::uint64_t size = 0, available = 0;  ///< in bytes, for users other than root
    std::optional<std::uint64_t> inodes;    ///< available; absent if the file system has no fixed number
    std::uint64_t used = 0;
  };
  /// Called on a worker, where it may block for ever.
  using SpaceReader = std::function<std::optional<Space>(const std::string& path)>;
  static std::optional<Space> read_space(const std::string& path);

  explicit HostStorage(const ProbeContext& context, std::string proc = "/proc",
                       SpaceReader reader = &read_space)
      : clock_(context.clock),
        pool_(context.pool),
        disk_(context.disk),
        proc_(std::move(proc)),
        reader_(std::move(reader)) {}

  /// Call it in every round. It reads again every 15 s. The headroom that it adds has no member yet.
  Task<void> add_readings(Facts& into, SteadyTime deadline);
  static std::span<const MetricFamily* const> families();

 private:
  struct FileSystem {
    wire::Mount mount;
    std::optional<Space> space;
    std::shared_ptr<std::atomic<bool>> is_reading = std::make_shared<std::atomic<bool>>(false);
    std::optional<wire::DiskActivity> activity;
    bool is_stalled = false;
  };
  Task<void> refresh(SteadyTime deadline);
  Task<bool> refresh_space(FileSystem* system, SteadyTime deadline);

  const Clock& clock_;
  async::WorkerPool *pool_, *disk_;
  std::string proc_;
  SpaceReader reader_;
  SteadyTime next_;
  std::map<std::string, FileSystem> systems_;  ///< by path
  std::optional<std::uint64_t> oom_kills_;
};

}  // namespace qw::probes
