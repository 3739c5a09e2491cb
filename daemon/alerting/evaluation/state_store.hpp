#pragma once
#include <memory>
#include <mutex>
#include <string>

#include "daemon/alerting/rules/state_file.hpp"
#include "daemon/core/files/stored_file.hpp"

namespace qw {

/// Which boot of the machine this is; empty where /proc does not say. Read once, by the first caller.
const std::string& boot_id();
/// Milliseconds since that boot, sleep included.
rules::Millis boot_time();

/// The state of alerts on disk. Both calls block: they run on a worker.
class StateStore {
 public:
  /// `folder` must be there; empty: nothing is kept.
  explicit StateStore(const std::string& folder)
      : shared_(folder.empty() ? nullptr : std::make_shared<Shared>(folder + "/alerts.state")) {}

  /// The other methods require this.
  bool keeps() const { return shared_ != nullptr; }
  storage::StoredFile& file() const { return shared_->file; }

  /// Whatever happens, even a power cut, the file is then the old state or the new one: temporary file,
  /// fsync, rename, fsync of the folder. Copies take turns, and a state older than the saved one is dropped:
  /// at a stop, the last save may meet one that is still under way.
  Result<void> save(const rules::SavedState& state) const;
  Result<storage::Parsed<rules::SavedState>> load() const;

 private:
  struct Shared {
    explicit Shared(const std::string& path)
        : file(path, {"quorumwatch-alerts", rules::declared_state_size}) {}
    storage::StoredFile file;
    std::mutex mutex;
    rules::Millis saved_at = 0;
  };
  std::shared_ptr<Shared> shared_;
};

}  // namespace qw
