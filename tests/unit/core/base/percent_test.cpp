#include "daemon/core/base/percent.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

TEST(Percent, EncodesAllButUnreservedCharacters) {
  EXPECT_EQ(percent_encode(""), "");
  EXPECT_EQ(percent_encode("azAZ09-._~"), "azAZ09-._~");
  EXPECT_EQ(percent_encode("a b+c/%\n\xC3\xA9"), "a%20b%2Bc%2F%25%0A%C3%A9");
  EXPECT_EQ(percent_encode("a b/c:d", "/ "), "a b/c%3Ad");
}

TEST(Percent, DecodesEitherCaseAndKeepsPlus) {
  EXPECT_EQ(percent_decode(""), "");
  EXPECT_EQ(percent_decode("a+b%2f%2F%2541"), "a+b//%41");
}

TEST(Percent, EveryByteSurvivesARoundTrip) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  EXPECT_EQ(percent_decode(percent_encode(bytes)), bytes);
  EXPECT_EQ(percent_decode_leniently(percent_encode(bytes)), bytes);
}

TEST(Percent, AMalformedEscapeFailsOrIsKept) {
  for (const std::string_view text : {"%", "%4", "a%", "ab%4", "%zz", "%4z", "%-1", "100% sure"}) {
    EXPECT_FALSE(percent_decode(text).has_value()) << text;
    EXPECT_EQ(percent_decode_leniently(text), text);
  }
  EXPECT_EQ(percent_decode_leniently("%%41%4%42%"), "%A%4B%");
}

}  // namespace
}  // namespace qw
