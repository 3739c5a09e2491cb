#include "probes/common/bookmarks.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <mutex>
#include <optional>
#include <set>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/files/records.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

/// Reads have a lane of their own, so that they do not wait for the fsync of other targets.
constexpr const char* kBookmarkReads = "bookmark reads";
constexpr const char* kBookmarkWrites = "bookmark writes";
/// The first round waits this long for the file. It is less than the time by which a round may be late.
constexpr Nanoseconds kFirstLoadWait = std::chrono::milliseconds(50);

/// A target that returns after a shorter time still has its bookmarks.
constexpr Nanoseconds kUnusedBookmarksKept = std::chrono::days(30);

/// The paths of the process's existing Bookmarks. A file's name does not reveal its target.
class PathsInUse {
 public:
  static PathsInUse& instance() {
    // It is never destroyed, because a worker may release a file while the process exits.
    static auto& paths = *std::make_unique<PathsInUse>().release();
    return paths;
  }
  void add(const std::string& path) {
    const std::scoped_lock lock(mutex_);
    paths_.insert(path);
  }
  void remove(const std::string& path) {
    const std::scoped_lock lock(mutex_);
    paths_.erase(paths_.find(path));
  }
  bool contains(const std::string& path) {
    const std::scoped_lock lock(mutex_);
    return paths_.contains(path);
  }

 private:
  std::mutex mutex_;
  std::multiset<std::string> paths_;
};

}  // namespace

/// Shared with the disk workers. The mutex is never held during I/O.
struct Bookmarks::File {
  explicit File(std::string path) : file(std::move(path), kFormat) {
    PathsInUse::instance().add(file.path());
  }
  ~File() { PathsInUse::instance().remove(file.path()); }
  File(const File&) = delete;
  File& operator=(const File&) = delete;

  void read() {
    auto outcome = file.read(parse, print);
    const std::scoped_lock lock(mutex);
    read_failed = !outcome;
    if (outcome) stored = std::move(outcome->value).value_or(Values());
  }

  void write() {
    std::unique_lock lock(mutex);
    const auto values = *std::exchange(queued, std::nullopt);
    lock.unlock();

    std::error_code reported_by_the_write;
    std::filesystem::create_directory(std::filesystem::path(file.path()).parent_path(),
                                      reported_by_the_write);
    auto outcome = file.write(print(values));

    lock.lock();
    last_write = std::move(outcome);
    unwritten_since = queued ? std::optional(queued_at) : std::nullopt;
  }

  storage::StoredFile file;
  std::mutex mutex;
  bool read_failed = false;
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

void Bookmarks::remove_unused(const std::string& storage) {
  namespace fs = std::filesystem;
  const auto now = fs::file_time_type::clock::now();
  std::error_code listing;
  for (fs::directory_iterator entry(storage + "/bookmarks", listing);
       !listing && entry != fs::directory_iterator(); entry.increment(listing)) {
    std::error_code error;
    if (PathsInUse::instance().contains(entry->path().string())) {
      fs::last_write_time(entry->path(), now, error);
    } else if (const auto used = entry->last_write_time(error); !error && now - used > kUnusedBookmarksKept) {
      fs::remove(entry->path(), error);
    }
  }
}

Task<void> Bookmarks::remove_unused_daily(const Clock* clock, async::WorkerPool* disk, std::string storage) {
  // By then, discovery and placement have created the probes.
  auto due = clock->steady() + std::chrono::hours(1);
  while (!storage.empty()) {
    const bool is_running = co_await async::sleep_until(due);
    if (!is_running) co_return;
    disk->post([storage] { remove_unused(storage); }, kBookmarkWrites);
    due = clock->steady() + std::chrono::days(1);
  }
}

Bookmarks::Values& Bookmarks::values() {
  return state_->values;
}

storage::Parsed<Bookmarks::Values> Bookmarks::parse(std::string_view text) {
  Values values;
  auto damage = storage::read_records(text, kFormat.name, ' ', [&values](storage::Record words) {
    if (words.size() == 2 && !words[0].empty() && !words[1].empty()) values.emplace(words[0], words[1]);
    return words.size() == 2;
  });
  return {.value = std::move(values), .damage = std::move(damage)};
}

std::string Bookmarks::print(const Values& values) {
  auto text = fmt::format("{} 1\n", kFormat.name);
  for (const auto& [key, value] : values) text += fmt::format("{} {}\n", key, value);
  return text;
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
    } else if (disk_ != nullptr && clock_->steady() - *state.read_started < disk_->timeout()) {
      if (std::exchange(state.file->read_failed, false))
        disk_->post([file = state.file] { file->read(); }, kBookmarkReads);
      co_return false;
    } else {
      state.file->file.give_up("no read succeeded in time");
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
