#pragma once
#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "daemon/core/base/error.hpp"

namespace qw::storage {

template <class Value>
struct Parsed {
  std::optional<Value> value = {};  ///< what was readable; empty if there is no file
  std::string damage = {};          ///< empty if the file is intact
};

struct Format {
  std::string_view name;  ///< the first line is "NAME VERSION"
  /// How much may be read of a file that begins with `head`.
  std::size_t (*max_bytes)(std::string_view head);
};

/// A file in the storage directory that is read at startup and replaced as a whole. Data that the daemon
/// could not use is never overwritten; README.md has the policy. read() and write() block, and are
/// thread-safe.
class StoredFile {
 public:
  StoredFile(std::string path, Format format) : path_(std::move(path)), format_(format) {}
  const std::string& path() const { return path_; }

  /// A damaged file is set aside, and replaced by its readable part. Errors: internal, after several
  /// attempts.
  template <class Value>
  Result<Parsed<Value>> read(Parsed<Value> (*parse)(std::string_view), std::string (*print)(const Value&)) {
    const std::scoped_lock lock(mutex_);
    Parsed<Value> parsed;
    const auto whole = read_text([&](std::string_view text) { parsed = parse(text); });
    if (!whole) return std::unexpected(whole.error());

    if (!*whole && parsed.damage.empty()) parsed.damage = "the file is too large";
    if (!parsed.damage.empty()) repair(parsed.damage, parsed.value ? print(*parsed.value) : "");
    return parsed;
  }
  /// Logs that the caller continues without the content. The next write sets the file aside. Does not block.
  void give_up(std::string_view reason);
  Result<void> write(std::string_view bytes);

 private:
  /// Returns false if `take` received only the beginning of the file.
  Result<bool> read_text(const std::function<void(std::string_view)>& take);
  void repair(const std::string& damage, std::string_view readable);
  Result<void> set_aside();

  const std::string path_;
  const Format format_;
  std::mutex mutex_;
  std::string used_path_ = path_;  ///< differs if `path_` has a newer format
  bool failure_logged_ = false;
  std::atomic<const char*> aside_suffix_ = nullptr;  ///< set while the file must not be overwritten
};

}  // namespace qw::storage
