#include "daemon/app/storage_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "daemon/base/log.hpp"
#include "daemon/base/text.hpp"
#include "daemon/evaluation/state_store.hpp"

namespace qw {
namespace {

void warn(std::string_view what, const std::string& path) {
  log::warning(what, {{"path", path}, {"reason", std::generic_category().message(errno)}});
}

/// What the owner wrote into the lock: its process and the boot of the machine, "1234 6f2a...". Empty once it
/// has ended in order.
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

StorageFolder::~StorageFolder() {
  if (lock_ >= 0) ::close(lock_);
}

Result<void> StorageFolder::claim(const std::string& path) {
  if (path.empty()) return {};
  if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) warn("cannot create the storage directory", path);
  const auto file = path + "/lock";
  lock_ = ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
  if (lock_ < 0) {
    warn("cannot lock the storage directory", path);
    return {};
  }
  if (::flock(lock_, LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK) {
      return fail(ErrorKind::config,
                  fmt::format("{} is already using {}; give each daemon its own --storage.path",
                              owner_of(lock_), path));
    }
    warn("cannot lock the storage directory", path);
    return {};
  }
  const auto before = text_of(lock_);
  if (before.empty()) disorder_ = false;
  if (!boot_id().empty() && before.ends_with(" " + boot_id())) disorder_ = true;
  const auto own = fmt::format("{} {}\n", ::getpid(), boot_id());
  if (::ftruncate(lock_, 0) != 0 || ::pwrite(lock_, own.data(), own.size(), 0) < 0)
    warn("cannot write the lock file in the storage directory", path);
  return {};
}

void StorageFolder::leave() {
  if (lock_ >= 0 && ::ftruncate(lock_, 0) != 0)
    log::warning("cannot write the lock file in the storage directory");
}

}  // namespace qw
