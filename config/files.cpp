#include "config/files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>

#include "config/problems.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::config {
namespace {

constexpr std::size_t kHashWhole = 1U << 20U;
constexpr std::string_view kEnvironment = "env:";
constexpr std::string_view kCredential = "credential:";
constexpr std::size_t kLongestPath = 4096;  // PATH_MAX; a path that is cut names no file

class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  ~Descriptor() {
    if (fd_ >= 0) ::close(fd_);
  }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  int get() const { return fd_; }

 private:
  int fd_;
};

std::unexpected<Error> unreadable(const std::string& path, const std::string& why) {
  return fail(ErrorKind::config, fmt::format("cannot read {}: {}", quote(path, kLongestPath), why));
}

std::unexpected<Error> unreadable(const std::string& path, int error) {
  std::string why = std::generic_category().message(error);
  if (!why.empty() && why[0] >= 'A' && why[0] <= 'Z') why[0] = static_cast<char>(why[0] - 'A' + 'a');
  return unreadable(path, why);
}

// Opens without waiting for anybody: O_NONBLOCK matters for what is then refused, a pipe without a writer.
Result<struct stat> look_at(const std::string& path, const Descriptor& file) {
  struct stat status{};
  if (file.get() < 0 || ::fstat(file.get(), &status) != 0) return unreadable(path, errno);
  if (!S_ISREG(status.st_mode)) return unreadable(path, "not a regular file");
  return status;
}

int open_file(const std::string& path) {
  return ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
}

void wipe(std::string& text) {
  explicit_bzero(text.data(), text.size());
}

// As large as the file is, not as it may be. One that grows meanwhile, or tells no size as those of /proc do,
// gets more room; what it leaves is wiped, as a secret must not stay behind in freed memory.
Result<std::string> read_up_to(const std::string& path, const Descriptor& file, off_t expected,
                               std::size_t max_bytes) {
  // One byte more, so that the end of the file is seen, or that there is more than allowed.
  const auto most = max_bytes + 1;
  std::string text(std::min(static_cast<std::size_t>(expected) + 1, most), '\0');
  std::size_t size = 0;
  while (true) {
    if (size == text.size()) {
      if (size == most) break;
      std::string larger(std::min(size * 2 + 4096, most), '\0');
      std::copy_n(text.begin(), size, larger.begin());
      wipe(text);
      text = std::move(larger);
    }
    const ssize_t n = ::read(file.get(), text.data() + size, text.size() - size);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return unreadable(path, errno);
    if (n == 0) break;
    size += static_cast<std::size_t>(n);
  }
  if (size > max_bytes) return unreadable(path, fmt::format("larger than {} KiB", max_bytes >> 10U));
  text.resize(size);
  return text;
}

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

/// What an editor adds is not part of the secret.
std::string_view without_marks(std::string_view text) {
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
  return text;
}

Result<Secret> make_secret(std::string_view text, std::string_view source) {
  if (text.empty()) return fail(ErrorKind::config, fmt::format("{} is empty", quote(source, kLongestPath)));
  if (text.size() > kMaxSecret) {
    return fail(ErrorKind::config,
                fmt::format("{} is larger than {} KiB", quote(source, kLongestPath), kMaxSecret >> 10U));
  }
  // Client libraries and login protocols would end the secret at that byte.
  if (text.contains('\0')) {
    return fail(ErrorKind::config,
                fmt::format("{} contains a NUL byte; save it as UTF-8", quote(source, kLongestPath)));
  }
  return Secret(std::string(text));
}

Result<Secret> read_secret_file(const std::string& path) {
  auto text = read_text_file(path, kMaxSecret);
  if (!text) return std::unexpected(text.error());
  auto secret = make_secret(without_marks(*text), path);
  wipe(*text);
  return secret;
}

Result<Secret> read_environment(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  if (value == nullptr)
    return fail(ErrorKind::config, fmt::format("environment variable {} is not set", quote(name)));
  return make_secret(value, "env:" + name);
}

std::string credential_path(const std::string& name) {
  const char* directory = std::getenv("CREDENTIALS_DIRECTORY");
  return directory == nullptr ? "" : (std::filesystem::path(directory) / name).string();
}

Result<Secret> read_credential(const std::string& name) {
  if (name.empty() || name == "." || name == ".." || name.contains('/')) {
    return fail(ErrorKind::config, fmt::format("expected the name of a credential, got {}", quote(name)));
  }
  const auto path = credential_path(name);
  if (path.empty()) {
    return fail(
        ErrorKind::config,
        fmt::format("no credential {}: $CREDENTIALS_DIRECTORY is not set. systemd sets it for a service with "
                    "LoadCredential=; from a shell, run this command as root while the service is running",
                    quote(name)));
  }
  return read_secret_file(path);
}

}  // namespace

std::string resolve_path(std::string_view path, const std::string& file) {
  // An absolute path replaces the folder, as operator/ does it.
  return (std::filesystem::path(file).parent_path() / std::filesystem::path(path)).string();
}

Result<std::string> read_text_file(const std::string& path, std::size_t max_bytes) {
  const Descriptor file(open_file(path));
  const auto status = look_at(path, file);
  if (!status) return std::unexpected(status.error());
  return read_up_to(path, file, status->st_size, max_bytes);
}

std::string secret_path(std::string_view source, const std::string& configuration_file) {
  if (source.starts_with(kEnvironment)) return {};
  if (source.starts_with(kCredential)) return credential_path(std::string(source.substr(kCredential.size())));
  return resolve_path(source, configuration_file);
}

FileStamp stamp_of(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return {};
  const auto nanoseconds = [](const timespec& time) {
    return static_cast<std::int64_t>(time.tv_sec) * 1'000'000'000 + time.tv_nsec;
  };
  return {.device = status.st_dev,
          .inode = status.st_ino,
          .size = static_cast<std::uint64_t>(status.st_size),
          .modified = nanoseconds(status.st_mtim),
          .changed = nanoseconds(status.st_ctim)};
}

Result<Secret> read_secret(std::string_view source, const std::string& configuration_file) {
  if (source.starts_with(kEnvironment))
    return read_environment(std::string(source.substr(kEnvironment.size())));
  if (source.starts_with(kCredential)) return read_credential(std::string(source.substr(kCredential.size())));
  return read_secret_file(resolve_path(source, configuration_file));
}

Result<std::uint64_t> hash_file(const std::string& path) {
  const Descriptor file(open_file(path));
  const auto status = look_at(path, file);
  if (!status) return std::unexpected(status.error());
  if (status->st_size > static_cast<off_t>(kHashWhole)) {
    return stable_hash(
        fmt::format("{}.{:09} {}", status->st_mtim.tv_sec, status->st_mtim.tv_nsec, status->st_size));
  }
  auto text = read_up_to(path, file, status->st_size, kHashWhole);
  if (!text) return std::unexpected(text.error());
  const auto hash = stable_hash(*text);
  wipe(*text);
  return hash;
}

}  // namespace qw::config
