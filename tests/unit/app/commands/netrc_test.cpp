#include "daemon/app/commands/netrc.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

std::string login(std::string_view netrc, std::string_view host) {
  const auto found = find_login(netrc, host);
  return found ? found->user + " " + std::string(found->password.reveal()) : "none";
}

TEST(Netrc, TheFirstEntryThatFitsCounts) {
  constexpr std::string_view kFile =
      "# on call\n"
      "machine mon-1 login ann password one\n"
      "machine mon-2\n\tpassword \"two # words\\\"\"\n\tlogin bob account x\n"
      "macdef init\nmachine mon-3 login no password no\n\n"
      "machine mon-3 login eve password three\n"
      "default login any password four\n";
  EXPECT_EQ(login(kFile, "mon-1"), "ann one");
  EXPECT_EQ(login(kFile, "mon-2"), "bob two # words\"");
  EXPECT_EQ(login(kFile, "mon-3"), "eve three");
  EXPECT_EQ(login(kFile, "mon-4"), "any four");
  EXPECT_EQ(login("machine a login b password c", "mon-1"), "none");
}

TEST(Netrc, WhatBreaksOffIsReadAsFarAsItGoes) {
  for (const std::string_view text :
       {"", "machine", "machine a login", "machine a password \"b", "default", "macdef"})
    EXPECT_NO_FATAL_FAILURE(login(text, "a")) << text;
  EXPECT_EQ(login("machine a login b", "a"), "b ");
}

}  // namespace
}  // namespace qw
