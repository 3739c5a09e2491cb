#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/files/file_series.hpp"
#include "daemon/history/journal/event.hpp"

/// The journal on disk: each line an event. All calls block: they run on a worker, or in a command.
namespace qw::journal {

/// As of storage::list_files().
Result<std::vector<storage::SeriesFile>> list_journal(const std::string& folder);

struct ReadOutcome {
  std::uint64_t lines = 0;
  std::uint64_t skipped = 0;  ///< lines that were torn, damaged or of another version
  /// When the newest file was written or touched last: a daemon that ran then lived.
  std::optional<WallTime> last_alive;
};
/// Reads all files, the oldest first, and gives each event on. A folder that is not there is empty. Errors:
/// internal, when the folder cannot be listed or a file cannot be read.
Result<ReadOutcome> read_journal(const std::string& folder, const std::function<void(Event)>& take);

/// Whole lines are appended.
class JournalFiles : public storage::FileSeries {
 public:
  explicit JournalFiles(std::string folder);
};

}  // namespace qw::journal
