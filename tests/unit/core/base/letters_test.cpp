#include "daemon/core/base/letters.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

TEST(Letters, HaveACaseInEveryScript) {
  EXPECT_EQ(upper_case("éclair, Zürich 7 straße"), "ÉCLAIR, ZÜRICH 7 STRAßE");
  EXPECT_EQ(lower_case("ÄÖÜ ΣΟΦΙΑ МОСКВА"), "äöü σοφια москва");
  EXPECT_EQ(upper_case("ÿ ąćęł ǆ ა 日本語"), "Ÿ ĄĆĘŁ Ǆ Ა 日本語");
  EXPECT_EQ(lower_case("İSTANBUL ŽIŽKA"), "istanbul žižka");
  EXPECT_EQ(upper_case("cut \xC3"), "CUT \xEF\xBF\xBD");
}

// As in the tests of Go's strings.Title.
TEST(Letters, BeginWordsAsInGo) {
  EXPECT_EQ(title_case("123a456"), "123a456");
  EXPECT_EQ(title_case("double-blind"), "Double-Blind");
  EXPECT_EQ(title_case("ÿøû"), "Ÿøû");
  EXPECT_EQ(title_case("with_underscore"), "With_underscore");
  EXPECT_EQ(title_case("unicode \xe2\x80\xa8 line separator"), "Unicode \xe2\x80\xa8 Line Separator");
  EXPECT_EQ(title_case("ǆungla"), "ǅungla");
}

TEST(Letters, AreKnownBeyondAscii) {
  for (const char32_t letter : {U'a', U'Z', U'9', U'ü', U'Ж', U'語', U'٣'})
    EXPECT_TRUE(is_letter_or_digit(letter)) << static_cast<unsigned>(letter);
  for (const char32_t other : {U'_', U'-', U' ', U'…', U'²', U'\u200b'})
    EXPECT_FALSE(is_letter_or_digit(other)) << static_cast<unsigned>(other);
}

}  // namespace
}  // namespace qw
