#include "probes/common/bookmarks.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <mutex>
#include <optional>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/files/file_series.hpp"
#include "daemon/core/files/replace_file.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

constexpr std::string_view kBookmarksHeader = "quorumwatch-bookmarks 1";
constexpr std::size_t kMaxBookmarkBytes = 4U << 20U;
/// Reads have a lane of their own, so that they do not wait for the fsync of other targets.
constexpr const char* kBookmarkReads = "bookmark reads";
constexpr const char* kBookmarkWrites = "bookmark writes";
/// The first round waits this long for the file. It is less than the time by which a round may be late.
constexpr Nanoseconds kFirstLoadWait = std::chrono::milliseconds(50);

}  // namespace

/// Shared with the disk workers. The mutex is never held during I/O.
struct Bookmarks::File {
  explicit File(std::string path_) : path(std::move(path_)) {}

  void read() {
    std::string text;
    const auto outcome = storage::read_file(path, [&text](std::string_view block) {
      if (text.size() < kMaxBookmarkBytes) text += block;
    });
    auto values = outcome ? parse(text) : Values();
    const std::scoped_lock lock(mutex);
    stored = std::move(values);
  }

  void write() {
    std::unique_lock lock(mutex);
    const auto values = *std::exchange(queued, std::nullopt);
    lock.unlock();
    auto text = fmt::format("{}\n", kBookmarksHeader);
    for (const auto& [key, value] : values) text += fmt::format("{} {}\n", key, value);
    std::error_code reported_by_the_write;
    std::filesystem::create_directory(std::filesystem::path(path).parent_path(), reported_by_the_write);
    auto outcome = storage::replace_file(path, text);
    lock.lock();
    last_write = std::move(outcome);
    unwritten_since = queued ? std::optional(queued_at) : std::nullopt;
  }

  const std::string path;
  std::mutex mutex;
  std::optional<Values> stored;  ///< set by read()
  std::optional<Values> queued;  ///< for the one write that has not started; newer values replace them
  SteadyTime queued_at;
  std::optional<SteadyTime> unwritten_since;
  Result<void> last_write;
};

struct Bookmarks::State {
  std::shared_ptr<File> file;  ///< null: nothing is stored
  std::optional<SteadyTime> read_started;
  bool read_ended = false;
  Values values, submitted;
};

Bookmarks::Bookmarks(const ProbeContext& context, std::string_view what)
    : disk_(context.disk), clock_(&context.clock), state_(context.memory.keep<State>(what)) {
  if (context.storage.empty() || state_->file) return;
  state_->file =
      std::make_shared<File>(fmt::format("{}/bookmarks/{}-{:016x}", context.storage, context.target.system,
                                         stable_hash(fmt::format("{}\n{}", context.target.name, what))));
}

Bookmarks::Values& Bookmarks::values() {
  return state_->values;
}

Bookmarks::Values Bookmarks::parse(std::string_view text) {
  const auto lines = split(text, '\n');
  Values out;
  if (lines.empty() || trim(lines.front()) != kBookmarksHeader) return out;
  // Text after the last line break is incomplete.
  for (std::size_t i = 1; i + 1 < lines.size(); ++i) {
    const auto words = split(trim(lines[i]), ' ');
    if (words.size() == 2) out.emplace(words[0], words[1]);
  }
  return out;
}

Task<bool> Bookmarks::load() {
  if (loaded_) co_return false;
  auto& state = *state_;
  if (state.file && !state.read_started) {
    state.read_started = clock_->steady();
    if (disk_ == nullptr) {
      state.file->read();
    } else {
      disk_->post([file = state.file] { file->read(); }, kBookmarkReads);
      // An empty job in the same lane ends after the read.
      auto read = async::run(disk_, [] {}, {.lane = kBookmarkReads, .timeout = kFirstLoadWait});
      [[maybe_unused]] const auto in_time = co_await std::move(read);
    }
  }
  if (state.file && !state.read_ended) {
    const std::scoped_lock lock(state.file->mutex);
    if (auto stored = std::exchange(state.file->stored, std::nullopt)) {
      state.submitted = *stored;
      stored->merge(state.values);
      state.values = std::move(*stored);
    } else if (clock_->steady() - *state.read_started < disk_->timeout()) {
      co_return false;
    }
    state.read_ended = true;
  }
  loaded_ = true;
  co_return true;
}

void Bookmarks::save(Facts& into) {
  auto& state = *state_;
  // Before the file has been read, a write would destroy its values.
  if (!state.file || !state.read_ended) return;
  auto& file = *state.file;
  const auto now = clock_->steady();
  std::unique_lock lock(file.mutex);
  const bool retry = !file.last_write && !file.unwritten_since;
  if (retry || state.values != state.submitted) {
    state.submitted = state.values;
    const bool is_queued = std::exchange(file.queued, state.values).has_value();
    if (!is_queued) {
      file.queued_at = now;
      file.unwritten_since = file.unwritten_since.value_or(now);
      lock.unlock();
      if (disk_ == nullptr) {
        file.write();
      } else {
        disk_->post([shared = state.file] { shared->write(); }, kBookmarkWrites);
      }
      lock.lock();
    }
  }
  const bool hangs = file.unwritten_since && now - *file.unwritten_since > disk_->timeout();
  if (!hangs && file.last_write) return;
  into.warnings.push_back(
      hint("cannot save bookmarks, so they will be lost on restart: " +
           (hangs ? "the storage directory does not respond" : file.last_write.error().message())));
}

}  // namespace qw::probes
