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

TEST(Letters, ArePrintableAsInGo) {
  for (const char32_t shown : {U' ', U'~', U'ü', U'\u0301', U'…', U'\U0001F600', U'\U000E0100'})
    EXPECT_TRUE(is_printable(shown)) << static_cast<unsigned>(shown);
  for (const char32_t hidden :
       {U'\n', U'\x7f', U'\u00a0', U'\u00ad', U'\u0378', U'\u0600', U'\u2028', U'\ue000', U'\ufeff'})
    EXPECT_FALSE(is_printable(hidden)) << static_cast<unsigned>(hidden);
}

}  // namespace
}  // namespace qw
