#include "daemon/core/files/replace_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>
#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <system_error>

namespace qw::storage {
namespace {

/// A descriptor that is closed whatever happens.
class File {
 public:
  explicit File(int descriptor) : descriptor_(descriptor) {}
  ~File() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  int get() const { return descriptor_; }

 private:
  int descriptor_;
};

Result<void> write_synced(const std::string& path, std::string_view bytes) {
  const File file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (file.get() < 0) return io_error("open", path, errno);
  if (const int error = write_all(file.get(), bytes).second; error != 0)
    return io_error("write", path, error);
  if (::fsync(file.get()) != 0) return io_error("fsync", path, errno);
  return {};
}

}  // namespace

std::unexpected<Error> io_error(std::string_view what, const std::string& path, int error) {
  return fail(ErrorKind::internal,
              fmt::format("{} {}: {}", what, path, std::generic_category().message(error)));
}

std::pair<std::size_t, int> write_all(int file, std::string_view bytes) {
  std::size_t done = 0;
  while (done < bytes.size()) {
    const auto written = ::write(file, bytes.data() + done, bytes.size() - done);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return {done, errno};
    done += static_cast<std::size_t>(written);
  }
  return {done, 0};
}

Result<void> sync_directory(const std::string& path) {
  const File directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (directory.get() < 0) return io_error("open", path, errno);
  if (::fsync(directory.get()) != 0) return io_error("fsync", path, errno);
  return {};
}

Result<void> replace_file(const std::string& path, std::string_view bytes) {
  const auto temporary = path + ".tmp";
  auto written = write_synced(temporary, bytes);
  if (!written) {
    ::unlink(temporary.c_str());
    return written;
  }
  if (::rename(temporary.c_str(), path.c_str()) != 0) return io_error("rename", temporary, errno);
  const auto slash = path.rfind('/');
  return sync_directory(slash == std::string::npos ? "." : path.substr(0, std::max<std::size_t>(slash, 1)));
}

}  // namespace qw::storage
