#include "daemon/app/commands/installed_paths.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <sstream>

#include "tests/unit/config/scratch_folder.hpp"

namespace qw {
namespace {

/// "CONFIG|STORAGE". Any paths that exist can stand for an installation.
std::string paths_of(const std::vector<std::string_view>& args,
                     const InstalledPaths& installed = {
                         .config_file = "/dev/null", .storage_path = "/dev", .user_state = ""}) {
  auto flags = parse_flags(args).value();
  std::ostringstream note;
  use_installed_paths(flags, installed, note);
  return flags.config_file + "|" + flags.storage_path;
}

TEST(InstalledPaths, AreTheDefault) {
  for (const auto* command : {"check", "once", "rules"})
    EXPECT_EQ(paths_of({command}), "/dev/null|") << command;
  EXPECT_EQ(paths_of({"test-alert", "orders"}), "/dev/null|");
  EXPECT_EQ(paths_of({"once", "orders"}), "/dev/null|");
  EXPECT_EQ(paths_of({"report"}), "|/dev");
  EXPECT_EQ(paths_of({"record", "orders"}), "|/dev");
  EXPECT_EQ(paths_of({"record", "--since=1h"}), "|/dev");
  EXPECT_EQ(paths_of({"replay"}), "/dev/null|/dev");
  EXPECT_EQ(paths_of({"replay", "--config.file=a.yml"}), "a.yml|/dev");
}

TEST(InstalledPaths, ChangeNoCommandThatNamesItsOwnInput) {
  EXPECT_EQ(paths_of({"run"}), "|");
  EXPECT_EQ(paths_of({"record"}), "|");
  EXPECT_EQ(paths_of({"once", "a.yml"}), "a.yml|");
  EXPECT_EQ(paths_of({"check", "--web.config.file=web.yml"}), "|");
  EXPECT_EQ(paths_of({"record", "orders", "--config.file=a.yml"}), "a.yml|");
  EXPECT_EQ(paths_of({"record", "--since=1h", "--config.file=a.yml"}), "a.yml|");
  EXPECT_EQ(paths_of({"replay", "a.gz"}), "|");
  EXPECT_EQ(paths_of({"replay", "--storage.path=state"}), "|state");
}

TEST(InstalledPaths, AreNotUsedWithoutAnInstallation) {
  const InstalledPaths absent{
      .config_file = "/dev/absent", .storage_path = "/dev/absent", .user_state = "/dev/absent"};
  for (const auto* command : {"once", "check", "replay", "report"})
    EXPECT_EQ(paths_of({command}, absent), "|");
}

TEST(InstalledPaths, FindTheStorageOfADaemonInTheForeground) {
  const config::ScratchFolder folder;
  const std::string root = folder.path();
  const auto started = [&](const std::string& file, std::chrono::hours ago) {
    const auto state = user_state(root, file);
    EXPECT_TRUE(create_user_state(state));
    const auto lock = folder.write(std::filesystem::path(state.path).filename() / "lock", "");
    std::filesystem::last_write_time(lock, std::filesystem::last_write_time(lock) - ago);
    return state.path;
  };
  const auto latest = started("/a/q.yml", std::chrono::hours(1));
  const auto older = started("/b/q.yml", std::chrono::hours(2));
  started("/dev/null", std::chrono::hours(3));

  InstalledPaths paths{.config_file = "/dev/null", .storage_path = "/dev/absent", .user_state = root};
  EXPECT_EQ(paths_of({"replay"}, paths), "/a/q.yml|" + latest);
  EXPECT_EQ(paths_of({"replay", "--config.file=/new.yml"}, paths), "/new.yml|" + latest);
  EXPECT_EQ(paths_of({"report", "--config.file=/b/./q.yml"}, paths), "/b/./q.yml|" + older);
  EXPECT_EQ(paths_of({"report", "--config.file=/new.yml"}, paths),
            "/new.yml|" + user_state(root, "/new.yml").path);
  EXPECT_EQ(paths_of({"record", "--config.file=/b/q.yml", "--since=1h"}, paths), "/b/q.yml|" + older);
  EXPECT_EQ(paths_of({"record", "--config.file=/b/q.yml"}, paths), "/b/q.yml|");

  paths.storage_path = "/dev";
  EXPECT_EQ(paths_of({"report"}, paths), "|/dev");
  EXPECT_EQ(paths_of({"report", "--config.file=/dev/null"}, paths), "/dev/null|/dev");
  EXPECT_EQ(paths_of({"report", "--config.file=/b/q.yml"}, paths), "/b/q.yml|" + older);
}

}  // namespace
}  // namespace qw
