#include "daemon/app/secret_files.hpp"

#include <gtest/gtest.h>

#include <cstdio>

#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

TEST(SecretFiles, AreRenewedOnceTheyStopChanging) {
  const test::TempFolder directory;
  const auto file = directory.write("token", "first");
  std::vector<config::FileRead> read{{.path = file, .stamp = config::stamp_of(file)}};
  SecretFiles files;
  EXPECT_FALSE(files.are_renewed(read));
  EXPECT_FALSE(files.are_renewed(read));
  directory.write("token", "sec");
  EXPECT_FALSE(files.are_renewed(read)) << "it may be half written";
  directory.write("token", "second");
  EXPECT_FALSE(files.are_renewed(read)) << "it was";
  EXPECT_TRUE(files.are_renewed(read));
  EXPECT_FALSE(files.are_renewed(read)) << "told once, as it may be of no use";
  read[0].stamp = config::stamp_of(file);
  EXPECT_FALSE(files.are_renewed(read));
  std::remove(file.c_str());
  EXPECT_FALSE(files.are_renewed(read));
  EXPECT_TRUE(files.are_renewed(read)) << "gone is a change too";
}

}  // namespace
}  // namespace qw
