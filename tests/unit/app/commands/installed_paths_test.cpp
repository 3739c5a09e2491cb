#include "daemon/app/commands/installed_paths.hpp"

#include <gtest/gtest.h>

#include <sstream>

namespace qw {
namespace {

/// "CONFIG|STORAGE|NOTE". Any paths that exist can stand for an installation.
std::string paths_of(const std::vector<std::string_view>& args,
                     const InstalledPaths& installed = {.config_file = "/dev/null", .storage_path = "/dev"}) {
  auto flags = parse_flags(args).value();
  std::ostringstream note;
  use_installed_paths(flags, installed, note);
  return flags.config_file + "|" + flags.storage_path + "|" +
         (note.str().contains("ignored") ? "ignored" : "");
}

TEST(InstalledPaths, AreUsedByCommandsThatWouldFail) {
  EXPECT_EQ(paths_of({"check"}), "/dev/null||");
  EXPECT_EQ(paths_of({"test-alert", "orders"}), "/dev/null||");
  EXPECT_EQ(paths_of({"once", "orders"}), "/dev/null||");
  EXPECT_EQ(paths_of({"report"}), "|/dev|");
  EXPECT_EQ(paths_of({"record", "orders"}), "|/dev|");
  EXPECT_EQ(paths_of({"replay"}), "/dev/null|/dev|");
}

TEST(InstalledPaths, ChangeNoCommandThatWorksWithoutThem) {
  EXPECT_EQ(paths_of({"run"}), "||");
  EXPECT_EQ(paths_of({"record"}), "||");
  EXPECT_EQ(paths_of({"once"}), "||ignored");
  EXPECT_EQ(paths_of({"once", "host/localhost"}), "||ignored");
  EXPECT_EQ(paths_of({"rules"}), "||ignored");
  EXPECT_EQ(paths_of({"once", "a.yml"}), "a.yml||");
  EXPECT_EQ(paths_of({"check", "--web.config.file=web.yml"}), "||");
  EXPECT_EQ(paths_of({"record", "orders", "--config.file=a.yml"}), "a.yml||");
  EXPECT_EQ(paths_of({"replay", "a.gz"}), "||");
  EXPECT_EQ(paths_of({"replay", "--storage.path=state"}), "|state|");
}

TEST(InstalledPaths, AreNotMentionedWithoutAnInstallation) {
  for (const auto* command : {"once", "check", "replay"})
    EXPECT_EQ(paths_of({command}, {.config_file = "/dev/absent", .storage_path = "/dev/absent"}), "||");
}

}  // namespace
}  // namespace qw
