#include "daemon/app/commands/user_state.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <system_error>
#include <thread>

#include "daemon/app/storage_directory.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

/// A symbolic link that tells people and `replay` which configuration a directory belongs to.
constexpr const char* kConfigLink = "configuration";
constexpr std::size_t kLongestStem = 64;

/// The XDG Base Directory Specification ignores relative paths.
std::filesystem::path absolute_path_in(const char* variable) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the environment changes only before the first thread starts.
  const char* value = std::getenv(variable);
  return value != nullptr && *value == '/' ? value : "";
}

std::unexpected<Error> cannot_write(const std::filesystem::path& path, int error) {
  return fail(ErrorKind::config,
              fmt::format("cannot write to {}: {}", path.string(), std::generic_category().message(error)));
}

}  // namespace

bool uses_user_state() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): as above.
  return std::getenv("STATE_DIRECTORY") == nullptr;
}

std::string user_state_root() {
  if (const auto state = absolute_path_in("XDG_STATE_HOME"); !state.empty()) return state / "quorumwatch";
  // System accounts have a home such as /nonexistent, which must not be created.
  const auto home = absolute_path_in("HOME");
  std::error_code error;
  return std::filesystem::is_directory(home, error) ? home / ".local/state/quorumwatch" : "";
}

UserState user_state(const std::string& root, const std::string& config_file) {
  if (config_file.empty()) return {.path = root + "/default", .config_file = ""};
  // Symbolic links are not resolved, because a deployment may point the same path to a new file.
  std::error_code error;
  const auto file = std::filesystem::absolute(config_file, error).lexically_normal();
  return {.path = fmt::format("{}/{}-{:016x}", root, file.stem().string().substr(0, kLongestStem),
                              stable_hash(file.string())),
          .config_file = file};
}

Result<void> create_user_state(const UserState& state) {
  std::filesystem::path directory;
  std::error_code ignored;
  for (const auto& name : std::filesystem::path(state.path)) {
    directory /= name;
    if (std::filesystem::is_directory(directory, ignored)) continue;
    if (::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)
      return cannot_write(directory.parent_path(), errno);
  }
  if (::access(directory.c_str(), W_OK) != 0) return cannot_write(directory, errno);
  // The link exists after the first start.
  if (!state.config_file.empty())
    std::filesystem::create_symlink(state.config_file, directory / kConfigLink, ignored);
  return {};
}

Result<UserState> prepare_user_state(const std::string& config_file) {
  constexpr auto kPatience = std::chrono::seconds(2);
  std::packaged_task<Result<UserState>()> task([config_file]() -> Result<UserState> {
    const auto root = user_state_root();
    if (root.empty()) return fail(ErrorKind::config, "this user has no home directory");
    const auto state = user_state(root, config_file);
    return create_user_state(state).transform([&state] { return state; });
  });
  auto outcome = task.get_future();
  std::thread(std::move(task)).detach();
  if (outcome.wait_for(kPatience) != std::future_status::ready)
    return fail(ErrorKind::timeout, "the file system of the home directory does not respond");
  return outcome.get();
}

std::optional<UserState> latest_user_state(const std::string& root) {
  std::optional<UserState> latest;
  auto latest_use = std::filesystem::file_time_type::min();
  std::error_code error;
  for (std::filesystem::directory_iterator entry(root, error), end; entry != end; entry.increment(error)) {
    // The time of a missing file is the minimum.
    const auto used = std::filesystem::last_write_time(entry->path() / StorageDirectory::kLockFile, error);
    if (used <= latest_use) continue;
    latest_use = used;
    latest = {.path = entry->path(),
              .config_file = std::filesystem::read_symlink(entry->path() / kConfigLink, error)};
  }
  return latest;
}

}  // namespace qw
