#pragma once
#include <memory>
#include <optional>
#include <string>

#include "daemon/core/base/error.hpp"

namespace qw {

/// The lock on the storage directory, without which two daemons would overwrite each other's alert state. All
/// I/O runs on other threads, so a disk that hangs delays the start and the exit only briefly.
class StorageDirectory {
 public:
  static constexpr const char* kLockFile = "lock";

  /// Creates the directory if its parent exists, and locks it until this object is destroyed. Returns an
  /// error only if another daemon holds the lock; other problems are logged. Does nothing if `path` is empty.
  Result<void> claim(const std::string& path);
  /// Whether claim() has locked the directory.
  bool is_locked() const { return locked_; }
  /// Whether the previous daemon crashed or was killed. Empty if that is unknown, as after a reboot.
  std::optional<bool> was_left_in_disorder() const { return disorder_; }
  /// Records a clean shutdown.
  void leave();

 private:
  struct Lock;
  std::shared_ptr<Lock> lock_;
  bool locked_ = false;
  std::optional<bool> disorder_;
};

}  // namespace qw
