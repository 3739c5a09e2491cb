#include "daemon/core/base/shown_name.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

TEST(ShownName, IsTheNameWhereItIsHarmless) {
  EXPECT_EQ(shown_name("заказы-1", 255), "заказы-1");
}

TEST(ShownName, TwoNamesNeverBecomeOne) {
  const std::string longest(300, 'g');
  const auto first = shown_name(longest + "1", 255), other = shown_name(longest + "2", 255);
  EXPECT_NE(first, other);
  EXPECT_EQ(first.size(), 255U);
  EXPECT_EQ(shown_name(first, 255), first);
  EXPECT_NE(shown_name("line one\nline two", 255), "line one line two");
}

TEST(OnOneLine, WritesControlCharactersOut) {
  EXPECT_EQ(on_one_line("/etc/a\nb\x1b[2J/ü.yml"), "/etc/a\\nb\\u001b[2J/ü.yml");
}

}  // namespace
}  // namespace qw
