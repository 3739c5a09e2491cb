#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/base/error.hpp"
#include "daemon/base/time.hpp"

/// Files of one folder that go on from each other, 00000001.jsonl and so on: the newest is written to, the
/// oldest go first. All calls block: they run on a worker, or in a command.
namespace qw::storage {

struct SeriesFile {
  std::uint64_t number = 0;
  std::string path;
  std::size_t size = 0;
  WallTime changed;
};
/// The oldest first; none where there is no folder. Errors: internal, when it cannot be listed.
Result<std::vector<SeriesFile>> list_files(const std::string& folder, std::string_view suffix);
/// Gives on what is in a file, in blocks; one that is gone is empty.
Result<void> read_file(const std::string& path, const std::function<void(std::string_view)>& take);

/// Appends, and keeps all files together within bounds.
class FileSeries {
 public:
  struct Limits {
    Limits() = default;
    std::size_t max_bytes = 64U << 20U;
    Nanoseconds max_age = std::chrono::days(14);
  };
  enum class Content : std::uint8_t {
    lines,   ///< a later run goes on in the newest file, and begins a new line after one that was cut
    blocks,  ///< nothing can follow what was cut: each run begins a file
  };
  FileSeries(std::string folder, std::string_view suffix, Content content)
      : folder_(std::move(folder)), suffix_(suffix), content_(content) {}
  ~FileSeries();
  FileSeries(const FileSeries&) = delete;
  FileSeries& operator=(const FileSeries&) = delete;

  /// All of it or nothing. Lines are on disk when it returns; blocks, which come all the time, when the
  /// kernel writes them. The folder is made where it is missing.
  Result<void> append(std::string_view added, const Limits& limits);
  /// Shows in the file's time that we live, and deletes what is too old.
  void touch(const Limits& limits);
  /// Of all files, after the last append() or touch().
  std::size_t bytes() const;

 private:
  Result<void> open_newest();
  Result<void> open_next();
  void close();
  void make_room(std::size_t wanted, const Limits& limits);
  void drop_old(const Limits& limits);
  void remove_oldest();
  bool is_gone() const;
  std::string path_of(std::uint64_t number) const;

  std::string folder_;
  std::string_view suffix_;
  Content content_;
  int descriptor_ = -1;
  std::uint64_t number_ = 0;                    ///< of the file that is open
  std::map<std::uint64_t, std::size_t> sizes_;  ///< of all files, the open one among them
  bool torn_ = false;                           ///< the last line has no end
  std::optional<SteadyTime> dropped_;
};

}  // namespace qw::storage
