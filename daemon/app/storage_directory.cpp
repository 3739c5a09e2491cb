#include "daemon/app/storage_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <future>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "daemon/alerting/evaluation/state_store.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

constexpr auto kLockTimeout = std::chrono::seconds(2);
constexpr auto kUnlockTimeout = std::chrono::milliseconds(500);

void warn(std::string_view what, const std::string& path) {
  log::warning(what, {{"path", path}, {"reason", std::generic_category().message(errno)}});
}

/// The owner's process ID and boot ID: "1234 6f2a...". Empty after a clean shutdown.
std::string text_of(int lock) {
  std::array<char, 64> text{};
  const auto size = ::pread(lock, text.data(), text.size(), 0);
  return size <= 0 ? "" : std::string(trim(std::string_view(text.data(), static_cast<std::size_t>(size))));
}

std::string owner_of(int lock) {
  const auto text = text_of(lock);
  const auto number = parse_uint64(text.substr(0, text.find(' ')));
  return number ? fmt::format("another daemon, process {},", *number) : "another daemon";
}

}  // namespace

/// Shared with the threads that use the file, which may outlive the StorageDirectory.
struct StorageDirectory::Lock {
  explicit Lock(std::string path_) : path(std::move(path_)) {}
  ~Lock() {
    if (descriptor >= 0) ::close(descriptor);
  }
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  /// Writes nothing if the lock file exists: on a frozen file system, mkdir and O_CREAT block even then.
  Result<void> acquire() {
    const auto file = path + "/" + kLockFile;
    const bool exists = ::access(file.c_str(), F_OK) == 0;
    if (::access(path.c_str(), F_OK) != 0 && ::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST)
      warn("cannot create the storage directory", path);
    descriptor = ::open(file.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | (exists ? 0 : O_CREAT), 0600);
    held = descriptor >= 0 && ::flock(descriptor, LOCK_EX | LOCK_NB) == 0;
    if (!held && errno == EWOULDBLOCK) {
      return fail(ErrorKind::config,
                  fmt::format("{} is already using {}; give each daemon its own --storage.path",
                              owner_of(descriptor), path));
    }
    if (!held) {
      warn("cannot lock the storage directory", path);
      return {};
    }
    const auto before = text_of(descriptor);
    if (before.empty()) disorder = false;
    if (!boot_id().empty() && before.ends_with(" " + boot_id())) disorder = true;
    return {};
  }

  void write(const std::string& text) const {
    if (held && (::ftruncate(descriptor, 0) != 0 || ::pwrite(descriptor, text.data(), text.size(), 0) < 0))
      warn("cannot write the lock file in the storage directory", path);
  }

  const std::string path;
  std::mutex mutex;  ///< held by the thread that uses the file
  int descriptor = -1;
  bool held = false;
  std::optional<bool> disorder;
};

Result<void> StorageDirectory::claim(const std::string& path) {
  if (path.empty()) return {};
  lock_ = std::make_shared<Lock>(path);
  std::promise<Result<void>> acquired;
  auto outcome = acquired.get_future();
  std::thread([lock = lock_, acquired = std::move(acquired)]() mutable {
    const auto owner = fmt::format("{} {}\n", ::getpid(), boot_id());
    const std::scoped_lock in_use(lock->mutex);
    acquired.set_value(lock->acquire());
    lock->write(owner);
  }).detach();
  if (outcome.wait_for(kLockTimeout) != std::future_status::ready) {
    log::warning("cannot lock the storage directory",
                 {{"path", path}, {"reason", "the file system does not respond"}});
    return {};
  }
  locked_ = lock_->held;
  disorder_ = lock_->disorder;
  return outcome.get();
}

void StorageDirectory::leave() {
  if (!lock_) return;
  std::promise<void> cleared;
  const auto outcome = cleared.get_future();
  std::thread([lock = lock_, cleared = std::move(cleared)]() mutable {
    const std::scoped_lock in_use(lock->mutex);
    lock->write("");
    cleared.set_value();
  }).detach();
  if (outcome.wait_for(kUnlockTimeout) != std::future_status::ready) {
    log::warning("cannot write the lock file in the storage directory",
                 {{"path", lock_->path}, {"reason", "the file system does not respond"}});
  }
}

}  // namespace qw
