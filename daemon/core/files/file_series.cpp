#include "daemon/core/files/file_series.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <vector>

#include "daemon/core/base/log.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/files/replace_file.hpp"

namespace qw::storage {
namespace {

constexpr std::size_t kDigits = 8;
/// Each file takes a sixteenth of the limit, so that deleting the oldest one loses little.
constexpr std::size_t kFiles = 16;
/// A reader of lines starts at the beginning of a file, so these files are smaller.
constexpr std::size_t kFilesOfLines = 64;
constexpr std::size_t kHeadersInLimit = 8;
constexpr std::size_t kLeastFile = 64U << 10U;
/// At most one expired file is deleted in this time, so that a temporarily wrong clock cannot empty the
/// directory.
constexpr Nanoseconds kDropEvery = std::chrono::hours(1);

WallTime time_of(const timespec& time) {
  return WallTime(std::chrono::seconds(time.tv_sec) + Nanoseconds(time.tv_nsec));
}

}  // namespace

Result<std::vector<SeriesFile>> list_files(const std::string& directory, std::string_view suffix) {
  std::vector<SeriesFile> out;
  std::error_code error;
  std::filesystem::directory_iterator at(directory, error);
  if (error == std::errc::no_such_file_or_directory) return out;
  if (error) return io_error("read", directory, error.value());
  for (const auto end = std::filesystem::directory_iterator(); at != end; at.increment(error)) {
    if (error) return io_error("read", directory, error.value());
    const auto name = at->path().filename().string();
    if (name.size() != kDigits + suffix.size() || !name.ends_with(suffix)) continue;
    const auto number = parse_uint64(std::string_view(name).substr(0, kDigits));
    struct stat status{};
    if (!number || ::lstat(at->path().c_str(), &status) != 0 || !S_ISREG(status.st_mode)) continue;
    out.push_back({.number = *number,
                   .path = at->path().string(),
                   .size = static_cast<std::size_t>(status.st_size),
                   .changed = time_of(status.st_mtim)});
  }
  std::ranges::sort(out, {}, &SeriesFile::number);
  return out;
}

Result<void> read_file(const std::string& path, const std::function<void(std::string_view)>& take) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
  // The file may have been deleted since the directory was listed.
  if (file < 0 && errno == ENOENT) return {};
  if (file < 0) return io_error("open", path, errno);
  std::vector<char> block(64U << 10U);
  for (;;) {
    const auto size = ::read(file, block.data(), block.size());
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) {
      const int error = errno;
      ::close(file);
      if (size < 0) return io_error("read", path, error);
      return {};
    }
    take({block.data(), static_cast<std::size_t>(size)});
  }
}

FileSeries::~FileSeries() {
  close();
}

void FileSeries::close() {
  if (descriptor_ >= 0) ::close(descriptor_);
  descriptor_ = -1;
}

std::string FileSeries::path_of(std::uint64_t number) const {
  return fmt::format("{}/{:08}{}", directory_, number, suffix_);
}

std::size_t FileSeries::bytes() const {
  std::size_t sum = 0;
  for (const auto& [number, size] : sizes_) sum += size;
  return sum;
}

/// Whether the open file was deleted, so that further writes would be lost.
bool FileSeries::is_gone() const {
  struct stat status{};
  return ::fstat(descriptor_, &status) != 0 || status.st_nlink == 0;
}

Result<void> FileSeries::open_newest() {
  if (::mkdir(directory_.c_str(), 0700) != 0 && errno != EEXIST) return io_error("mkdir", directory_, errno);
  const auto found = list_files(directory_, suffix_);
  if (!found) return std::unexpected(found.error());
  sizes_.clear();
  for (const auto& file : *found) sizes_[file.number] = file.size;
  if (sizes_.empty()) {
    number_ = 0;
    return open_next();
  }
  number_ = sizes_.rbegin()->first;
  if (content_ == Content::blocks) return open_next();
  const auto path = path_of(number_);
  const int file = ::open(path.c_str(), O_RDWR | O_APPEND | O_CLOEXEC | O_NOFOLLOW);
  if (file < 0) return io_error("open", path, errno);
  descriptor_ = file;
  char last = '\n';
  const auto size = sizes_[number_];
  torn_ = size > 0 && ::pread(file, &last, 1, static_cast<off_t>(size) - 1) == 1 && last != '\n';
  return {};
}

Result<void> FileSeries::open_next() {
  close();
  ++number_;
  const auto path = path_of(number_);
  const int file = ::open(path.c_str(), O_RDWR | O_APPEND | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return io_error("open", path, errno);
  descriptor_ = file;
  sizes_[number_] = header_size_ = 0;
  torn_ = false;
  return sync_directory(directory_);
}

void FileSeries::remove_oldest() {
  const auto oldest = sizes_.begin();
  ::unlink(path_of(oldest->first).c_str());
  sizes_.erase(oldest);
}

void FileSeries::make_room(std::size_t needed, const Limits& limits) {
  while (sizes_.size() > 1 && bytes() + needed > limits.max_bytes) remove_oldest();
}

void FileSeries::drop_old(const Limits& limits) {
  const SystemClock clock;
  if (dropped_ && clock.steady() - *dropped_ < kDropEvery) return;
  dropped_ = clock.steady();
  if (sizes_.size() < 2) return;
  struct stat status{};
  if (::stat(path_of(sizes_.begin()->first).c_str(), &status) != 0) return;

  const auto age = clock.wall() - time_of(status.st_mtim);
  if (age <= limits.max_age || age - limits.max_age < kImplausibleAge) {
    doubted_.reset();
  } else if (!doubted_) {
    doubted_ = clock.steady();
    log::warning("the clock is far ahead of the stored files; keeping them", {{"directory", directory_}});
  }
  if ((doubted_ ? clock.steady() - *doubted_ : age) > limits.max_age) remove_oldest();
}

Result<void> FileSeries::append(std::string_view added, const Limits& limits, const Header& header) {
  if (added.empty()) return {};
  if (descriptor_ >= 0 && (is_gone() || (torn_ && content_ == Content::blocks))) close();
  if (descriptor_ < 0) {
    if (auto opened = open_newest(); !opened) return opened;
  }
  // A large header takes at most half of its file.
  const auto most = std::max({limits.max_bytes / (content_ == Content::lines ? kFilesOfLines : kFiles),
                              kLeastFile, header_size_}) +
                    header_size_;
  if (sizes_[number_] > 0 && sizes_[number_] + added.size() > most) {
    if (auto opened = open_next(); !opened) {
      // The next call tries again, from what is there.
      close();
      return opened;
    }
  }
  std::string whole = torn_ ? "\n" : "";
  if (header && sizes_[number_] == 0) {
    whole = header(limits.max_bytes / kHeadersInLimit, number_ == 1);
    header_size_ = whole.size();
  }
  whole += added;
  make_room(whole.size(), limits);
  drop_old(limits);
  const auto before = sizes_[number_];
  const auto [written, error] = write_all(descriptor_, whole);
  if (error != 0) {
    // A partial line could not be read.
    torn_ = written > 0 && ::ftruncate(descriptor_, static_cast<off_t>(before)) != 0;
    sizes_[number_] = torn_ ? before + written : before;
    return io_error("write", path_of(number_), error);
  }
  torn_ = false;
  sizes_[number_] = before + whole.size();
  // The data is written even if this fails, so a retry would duplicate it.
  if (content_ == Content::lines) ::fdatasync(descriptor_);
  return {};
}

void FileSeries::touch(const Limits& limits) {
  if (descriptor_ < 0 || is_gone()) return;
  ::futimens(descriptor_, nullptr);
  drop_old(limits);
}

}  // namespace qw::storage
