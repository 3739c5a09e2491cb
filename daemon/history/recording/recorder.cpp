#include "daemon/history/recording/recorder.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/base/log.hpp"
#include "daemon/core/files/file_series.hpp"
#include "daemon/core/model/fact_bytes.hpp"
#include "daemon/history/recording/files.hpp"

namespace qw::recording {
namespace {

/// Queued rounds are lost if the process is killed. A power failure also loses the kernel's page cache.
constexpr Nanoseconds kWriteEvery = std::chrono::seconds(5);
/// While all members respond, fewer rounds per tick than this wait for up to kMaxTicks. A small batch costs
/// as much to write as a larger one, and compresses badly.
constexpr std::size_t kFewRounds = 5;
constexpr int kMaxTicks = 3;
/// Limits of the queue while the disk is slow. Further rounds are dropped.
constexpr std::size_t kMaxWaiting = 20'000;
constexpr std::size_t kMaxWaitingBytes = 32U << 20U;

}  // namespace

/// Used only by the jobs of one lane.
struct Recorder::Files {
  explicit Files(const std::string& directory_)
      : directory(directory_),
        series(directory_, kSuffix, storage::FileSeries::Content::blocks),
        mesh(directory_, kMeshSuffix, storage::FileSeries::Content::blocks) {}

  Result<void> append(const Run& run, std::vector<RoundPtr> rounds, storage::FileSeries::Limits limits) {
    const auto is_of_mesh = [](const RoundPtr& round) { return round->target.system == "nodes"; };
    std::vector<RoundPtr> of_mesh;
    std::ranges::copy_if(rounds, std::back_inserter(of_mesh), is_of_mesh);
    std::erase_if(rounds, is_of_mesh);
    if (!has_mesh) has_mesh = !list_recorded(directory, kMeshSuffix).empty();
    if (!of_mesh.empty()) has_mesh = true;

    auto mesh_limits = limits;
    mesh_limits.max_bytes = has_mesh == true ? limits.max_bytes / 4 : 0;
    limits.max_bytes -= mesh_limits.max_bytes;
    const auto packed = rounds.empty() ? "" : write_packed(run, rounds);
    rounds.clear();
    if (auto written = series.append(packed, limits); !written || of_mesh.empty()) return written;
    return mesh.append(write_packed(run, of_mesh), mesh_limits);
  }

  /// Of the clusters' rounds, or else of the mesh's.
  std::optional<WallTime> find_start() {
    auto listed = list_recorded(directory, kSuffix);
    if (listed.empty()) listed = list_recorded(directory, kMeshSuffix);
    // A file is empty if the disk was full.
    std::erase_if(listed, [](const auto& file) { return file.size == 0; });
    if (listed.empty()) return std::nullopt;
    if (std::exchange(oldest_path, listed.front().path) != listed.front().path || !start)
      start = first_round_in(oldest_path);
    return start;
  }

  const std::string directory;
  std::string oldest_path;
  std::optional<WallTime> start;  ///< of that file
  storage::FileSeries series, mesh;
  std::optional<bool> has_mesh;  ///< also from an earlier run
};

Recorder::Recorder(const Parts& parts)
    : clock_(parts.clock),
      disk_(parts.disk),
      run_{.began = parts.clock.wall(),
           .line = parts.clock.wall().time_since_epoch() - parts.clock.steady().time_since_epoch(),
           .version = parts.version},
      files_(parts.directory.empty() ? nullptr : std::make_shared<Files>(parts.directory)) {}
Recorder::~Recorder() = default;

void Recorder::set_limit(std::uint64_t max_bytes) {
  max_bytes_ = max_bytes;
  forgets_ = max_bytes == 0;
}

void Recorder::on_round(const RoundPtr& round) {
  constexpr std::string_view kQueueFull = "the disk is too slow, and the queue is full";
  if (!files_ || max_bytes_ == 0) return;
  if (waiting_.size() >= kMaxWaiting) return drop(1, kQueueFull);
  if (const auto bytes = fact_bytes(*round->facts) + std::span(round->samples).size_bytes();
      bytes > kManyFactBytes) {
    if (large_bytes_ >= kMaxWaitingBytes) return drop(1, kQueueFull);
    large_bytes_ += bytes;
    large_round_.notify_all();
  }
  waiting_.push_back(round);
}

void Recorder::drop(std::size_t rounds, std::string_view reason) {
  dropped_ += rounds;
  if (!std::exchange(dropping_, true))
    log::warning("cannot record probe results", {{"reason", std::string(reason)}});
}

Task<void> Recorder::run() {
  if (!files_) co_return;
  for (int ticks = 1;; ++ticks) {
    if (large_bytes_ == 0) {
      const bool going_on = co_await large_round_.wait_until(next_tick(clock_.steady(), kWriteEvery));
      if (!going_on) co_return;
    }
    const bool few = large_bytes_ == 0 && waiting_.size() < kFewRounds * static_cast<std::size_t>(ticks);
    const bool all_healthy = std::ranges::all_of(
        waiting_, [](const RoundPtr& round) { return round->success && round->facts->unanswered.empty(); });
    if (few && all_healthy && !forgets_ && ticks < kMaxTicks) continue;
    ticks = 0;
    co_await flush();
  }
}

Task<void> Recorder::flush() {
  const auto held = co_await one_->acquire();
  if (!held || !files_ || (waiting_.empty() && !forgets_)) co_return;
  const auto count = waiting_.size();
  const auto dropped_before = dropped_;
  const bool forgets = std::exchange(forgets_, false);
  storage::FileSeries::Limits limits;
  limits.max_bytes = max_bytes_;
  limits.max_age = Nanoseconds::max();
  large_bytes_ = 0;
  auto job = [files = files_, this_run = run_, rounds = std::exchange(waiting_, {}), forgets,
              limits]() mutable -> Result<std::optional<WallTime>> {
    if (forgets) {
      forget(files->directory);
      files->start.reset();
      return std::nullopt;
    }
    if (const auto appended = files->append(this_run, std::move(rounds), limits); !appended)
      return std::unexpected(appended.error());
    return files->find_start();
  };
  auto writing = async::run(&disk_, std::move(job), {.lane = files_->directory});
  const auto written = co_await std::move(writing);
  if (written) start_ = *written;
  if (!written) {
    forgets_ = max_bytes_ == 0;
    drop(count, written.error().message());
  } else if (dropped_ == dropped_before && std::exchange(dropping_, false)) {
    log::info("recording of probe results has resumed");
  }
}

}  // namespace qw::recording
