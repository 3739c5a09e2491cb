#pragma once
#include <functional>
#include <string>

#include "daemon/core/async/worker.hpp"
#include "daemon/history/week/week_file.hpp"

namespace qw {

/// Extends the seven days of history from the status page's last 30 minutes, and keeps them in the storage
/// directory.
class WeekKeeper {
 public:
  struct Parts {
    const Clock* clock;
    async::WorkerPool* pool;
    async::WorkerPool* disk;
    std::function<status::HistoryPtr()> history;
    std::string folder;  ///< empty: the week is lost at a restart
  };
  explicit WeekKeeper(Parts parts);

  /// Runs until it is cancelled.
  Task<void> run();
  /// Adds the latest history and writes the file.
  Task<void> save();
  /// Null until the file has been read.
  const status::WeekPtr& week() const { return week_; }

 private:
  Task<void> load(SteadyTime deadline);

  Parts parts_;
  std::shared_ptr<storage::StoredFile> file_;
  status::WeekPtr week_;
};

}  // namespace qw
