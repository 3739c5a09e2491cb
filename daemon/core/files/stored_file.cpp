#include "daemon/core/files/stored_file.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <thread>

#include "daemon/core/base/log.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/files/replace_file.hpp"

namespace qw::storage {
namespace {

constexpr std::size_t kHeadBytes = 64;
constexpr int kMaxReadAttempts = 3;
constexpr auto kReadPause = std::chrono::milliseconds(50);

struct Content {
  std::string text;
  bool is_whole = true, is_newer = false;
};

/// Empty if the file does not exist.
Result<std::optional<Content>> read_content(const std::string& path, const Format& format) {
  std::error_code error;
  const std::size_t size = std::filesystem::file_size(path, error);
  if (error.value() == ENOENT || error.value() == ENOTDIR) return std::nullopt;
  if (error) return io_error("read", path, error.value());

  std::ifstream file(path, std::ios::binary);
  std::string text;
  const auto read_up_to = [&](std::size_t bytes) {
    text.resize(std::min(size, bytes));
    return file.seekg(0).read(text.data(), std::ssize(text)).good();
  };
  if (!read_up_to(kHeadBytes)) return io_error("read", path, errno);
  const auto header = split(trim(split(text, '\n').front()), ' ');
  if (header.size() > 1 && header[0] == format.name && parse_uint64(header[1]) > 1U)
    return Content{.text = std::move(text), .is_newer = true};

  if (!read_up_to(std::max(format.max_bytes(text), kHeadBytes))) return io_error("read", path, errno);
  const bool is_whole = text.size() == size;
  if (!is_whole) log::warning("a stored file is too large; reading only its beginning", {{"file", path}});
  return Content{.text = std::move(text), .is_whole = is_whole};
}

}  // namespace

Result<bool> StoredFile::read_text(const std::function<void(std::string_view)>& take) try {
  auto content = read_content(used_path_, format_);
  for (int attempt = 1; !content && attempt < kMaxReadAttempts; ++attempt) {
    if (!std::exchange(failure_logged_, true))
      log::warning("cannot read a stored file; retrying", {{"reason", content.error().message()}});
    std::this_thread::sleep_for(kReadPause);
    content = read_content(used_path_, format_);
  }
  if (!content) return std::unexpected(content.error());

  const auto& found = *content;
  if (!found) return true;
  if (found->is_newer) {
    used_path_ += ".v1";
    log::warning("a stored file has a newer format; leaving it unchanged",
                 {{"file", path_}, {"using", used_path_}});
    return read_text(take);
  }
  take(found->text);
  return found->is_whole;
} catch (const std::bad_alloc&) {
  return io_error("read", used_path_, ENOMEM);
}

void StoredFile::repair(const std::string& damage, std::string_view readable) {
  log::error("a stored file is corrupt; keeping what is readable",
             {{"file", used_path_}, {"reason", damage}});
  aside_suffix_ = "corrupt";
  auto repaired = set_aside();
  if (repaired && !readable.empty()) repaired = replace_file(used_path_, readable);
  if (!repaired) log::warning("cannot repair a stored file", {{"reason", repaired.error().message()}});
}

void StoredFile::give_up(std::string_view reason) {
  aside_suffix_ = "unread";
  log::error("cannot read a stored file; continuing without it",
             {{"file", path_}, {"reason", std::string(reason)}});
}

Result<void> StoredFile::set_aside() {
  const char* const suffix = aside_suffix_;
  if (suffix == nullptr) return {};

  std::string aside;
  for (auto second = std::time(nullptr); aside.empty() || ::access(aside.c_str(), F_OK) == 0; ++second)
    aside = fmt::format("{}.{}-{}", used_path_, suffix, second);
  const bool moved = ::rename(used_path_.c_str(), aside.c_str()) == 0;
  if (!moved && errno != ENOENT) return io_error("rename", used_path_, errno);

  if (moved) log::warning("moved a stored file aside", {{"file", used_path_}, {"to", aside}});
  aside_suffix_ = nullptr;
  return {};
}

Result<void> StoredFile::write(std::string_view bytes) {
  const std::scoped_lock lock(mutex_);
  const auto moved = set_aside();
  return moved ? replace_file(used_path_, bytes) : moved;
}

}  // namespace qw::storage
