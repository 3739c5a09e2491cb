#include "daemon/core/base/escape.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

std::string as_json_string(std::string_view text, std::size_t max_bytes = std::string_view::npos) {
  std::string out;
  append_json(out, text, max_bytes);
  return out;
}

TEST(Escape, HtmlIsEscapedAsInGo) {
  std::string out = "<p>";
  append_html(out, std::string("<a b=\"c\">'&\xC3\xA9") + '\0');
  EXPECT_EQ(out, "<p>&lt;a b=&#34;c&#34;&gt;&#39;&amp;\xC3\xA9\xEF\xBF\xBD");
}

TEST(Escape, JsonHasNoControlCharacters) {
  EXPECT_EQ(as_json_string(""), "\"\"");
  EXPECT_EQ(as_json_string("a\"\\\n\r\t/"), "\"a\\\"\\\\\\n\\r\\t/\"");
  EXPECT_EQ(as_json_string("\x1B\x7F\xC2\x9B\xE2\x80\xA8"), "\"\\u001b\\u007f\\u009b\\u2028\"");
}

TEST(Escape, JsonIsValidUtf8) {
  EXPECT_EQ(as_json_string("\xC3\xA9\xFF\xC3"), "\"\xC3\xA9\xEF\xBF\xBD\xEF\xBF\xBD\"");
}

TEST(Escape, JsonIsTruncatedBetweenCharacters) {
  EXPECT_EQ(as_json_string("abc", 3), "\"abc\"");
  EXPECT_EQ(as_json_string("abcd", 3), "\"abc...\"");
  EXPECT_EQ(as_json_string("ab\xC3\xA9z", 3), "\"ab\xC3\xA9...\"");
}

}  // namespace
}  // namespace qw
