#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// Numbered files in one directory (00000001.jsonl and so on). Data is appended to the newest, and the oldest
/// are deleted first. All calls block, so they run on a worker or in a command.
namespace qw::storage {

/// Data that is this much older than expected suggests that the clock is wrong, or was.
inline constexpr Nanoseconds kImplausibleAge = std::chrono::days(300);

struct SeriesFile {
  std::uint64_t number = 0;
  std::string path;
  std::size_t size = 0;
  WallTime changed;
};
/// Oldest first; empty if the directory is missing. Errors: internal, if it cannot be listed.
Result<std::vector<SeriesFile>> list_files(const std::string& directory, std::string_view suffix);
/// Passes the file's content to `take` in blocks. A missing file is treated as empty.
Result<void> read_file(const std::string& path, const std::function<void(std::string_view)>& take);

/// Appends to the files, and limits their total size and their age.
class FileSeries {
 public:
  struct Limits {
    Limits() = default;
    std::size_t max_bytes = 64U << 20U;
    Nanoseconds max_age = std::chrono::days(14);
  };
  enum class Content : std::uint8_t {
    lines,   ///< a later run continues the newest file, and starts a new line after a truncated one
    blocks,  ///< nothing can follow a truncated block, so each run starts a new file
  };
  FileSeries(std::string directory, std::string_view suffix, Content content)
      : directory_(std::move(directory)), suffix_(suffix), content_(content) {}
  ~FileSeries();
  FileSeries(const FileSeries&) = delete;
  FileSeries& operator=(const FileSeries&) = delete;

  /// Returns what a new file begins with, in at most `max_bytes`.
  using Header = std::function<std::string(std::size_t max_bytes, bool is_first_file)>;

  /// Appends all of the data or none. Lines are synced to disk; blocks are frequent, so they are left to the
  /// kernel. Creates the directory if it is missing.
  Result<void> append(std::string_view added, const Limits& limits, const Header& header = {});
  /// Updates the file's modification time to show that the daemon is running, and deletes expired files.
  void touch(const Limits& limits);
  /// Of all files, after the last append() or touch().
  std::size_t bytes() const;

 private:
  Result<void> open_newest();
  Result<void> open_next();
  void close();
  void make_room(std::size_t needed, const Limits& limits);
  void drop_old(const Limits& limits);
  void remove_oldest();
  bool is_gone() const;
  std::string path_of(std::uint64_t number) const;

  std::string directory_;
  std::string_view suffix_;
  Content content_;
  int descriptor_ = -1;
  std::uint64_t number_ = 0;                    ///< of the file that is open
  std::map<std::uint64_t, std::size_t> sizes_;  ///< of all files, the open one among them
  std::size_t header_size_ = 0;                 ///< of the open file, if this run wrote it
  bool torn_ = false;                           ///< the last line has no end
  std::optional<SteadyTime> dropped_;
  std::optional<SteadyTime> doubted_;  ///< since when the age of the oldest file is implausible
};

}  // namespace qw::storage
