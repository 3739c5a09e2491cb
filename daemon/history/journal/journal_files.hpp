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
  bool has_reached_end = true;  ///< false if ReadRange::continues_at has ended the reading
};
/// The part of the journal that a reader needs. Earlier events of the first file are passed on too.
struct ReadRange {
  WallTime since = WallTime::min();
  /// Whether the reader needs everything that was open at `since`, even if it must read old files for that.
  bool needs_open = true;
  /// Null: all targets. Events without a target are always read.
  std::function<bool(std::string_view name)> wants_target = nullptr;
  /// Whether to read a further file, which begins at this time. Null: always.
  std::function<bool(WallTime)> continues_at = nullptr;
};

/// Passes on the events, oldest first, and each only once. A missing folder is empty. Errors: internal, when
/// the folder cannot be listed or a file cannot be read.
Result<ReadOutcome> read_journal(const std::string& folder, const std::function<void(Event)>& take,
                                 const ReadRange& range = {});

/// Whole lines are appended.
class JournalFiles : public storage::FileSeries {
 public:
  explicit JournalFiles(std::string folder);
};

}  // namespace qw::journal
