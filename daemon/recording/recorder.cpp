#include "daemon/recording/recorder.hpp"

#include <algorithm>
#include <utility>

#include "daemon/base/log.hpp"
#include "daemon/model/fact_bytes.hpp"
#include "daemon/recording/files.hpp"
#include "daemon/storage/file_series.hpp"

namespace qw::recording {
namespace {

/// What waits is lost where the process is killed; where the power fails, also what the kernel still holds.
constexpr Nanoseconds kWriteEvery = std::chrono::seconds(5);
/// While all answer, fewer rounds a tick than this wait for more, for so many ticks at most: a write costs
/// the same for them, and they pack badly.
constexpr std::size_t kFewRounds = 5;
constexpr int kMostTicks = 3;
/// While the disk stands still; then the rounds that come are left out.
constexpr std::size_t kMostWaiting = 20'000;
constexpr std::size_t kMostWaitingBytes = 32U << 20U;

}  // namespace

/// What a worker uses, one job at a time.
struct Recorder::Files {
  explicit Files(const std::string& folder_)
      : folder(folder_), series(folder_, kSuffix, storage::FileSeries::Content::blocks) {}

  std::string folder;
  storage::FileSeries series;
};

Recorder::Recorder(const Parts& parts)
    : clock_(parts.clock),
      pool_(parts.pool),
      run_{.began = parts.clock.wall(),
           .line = parts.clock.wall().time_since_epoch() - parts.clock.steady().time_since_epoch(),
           .version = parts.version},
      files_(parts.folder.empty() ? nullptr : std::make_shared<Files>(parts.folder)) {}
Recorder::~Recorder() = default;

void Recorder::set_limit(std::uint64_t max_bytes) {
  max_bytes_ = max_bytes;
  forgets_ = max_bytes == 0;
}

void Recorder::on_round(const RoundPtr& round) {
  if (!files_ || max_bytes_ == 0 || waiting_.size() >= kMostWaiting) return;
  if (const auto bytes = fact_bytes(*round->facts) + std::span(round->samples).size_bytes();
      bytes > kManyFactBytes) {
    if (large_bytes_ >= kMostWaitingBytes) return;
    large_bytes_ += bytes;
    large_round_.notify_all();
  }
  waiting_.push_back(round);
}

Task<void> Recorder::run() {
  if (!files_) co_return;
  for (int ticks = 1;; ++ticks) {
    if (large_bytes_ == 0) {
      const bool going_on = co_await large_round_.wait_until(next_tick(clock_.steady(), kWriteEvery));
      if (!going_on) co_return;
    }
    const bool few = large_bytes_ == 0 && waiting_.size() < kFewRounds * static_cast<std::size_t>(ticks);
    const bool all_well = std::ranges::all_of(
        waiting_, [](const RoundPtr& round) { return round->success && round->facts->unanswered.empty(); });
    if (few && all_well && !forgets_ && ticks < kMostTicks) continue;
    ticks = 0;
    co_await flush();
  }
}

Task<void> Recorder::flush() {
  const auto held = co_await one_->acquire();
  if (!held || !files_ || (waiting_.empty() && !forgets_)) co_return;
  struct Job {
    std::shared_ptr<Files> files;
    Run run;
    std::vector<RoundPtr> rounds;
    bool forgets;
    storage::FileSeries::Limits limits;
    Result<void> written;
  };
  const auto job = std::make_shared<Job>(Job{.files = files_,
                                             .run = run_,
                                             .rounds = std::exchange(waiting_, {}),
                                             .forgets = std::exchange(forgets_, false),
                                             .limits = {},
                                             .written = {}});
  large_bytes_ = 0;
  job->limits.max_bytes = max_bytes_;
  job->limits.max_age = Nanoseconds::max();
  co_await pool_.run([job] {
    if (job->forgets) return forget(job->files->folder);
    if (job->rounds.empty()) return;
    const auto packed = write_packed(job->run, job->rounds);
    job->rounds.clear();
    job->written = job->files->series.append(packed, job->limits);
  });
  if (job->written.has_value() == !failed_) co_return;
  failed_ = !job->written;
  if (failed_) {
    log::warning("cannot record probe results", {{"reason", job->written.error().message()}});
  } else {
    log::info("recording of probe results has resumed");
  }
}

}  // namespace qw::recording
