#include "daemon/web/pages/html.hpp"

#include <gtest/gtest.h>

#include "daemon/web/pages/page.hpp"

namespace qw::status {
namespace {

TEST(Lines, StayLinesAndAreCutAsAWhole) {
  EXPECT_EQ(escaped_lines("a <b>\n  c\x1b\n\nd", 100), "a &lt;b&gt;\n  c \n\nd");
  EXPECT_EQ(escaped_lines("one\ntwo\nthree", 6), "one\n\xE2\x80\xA6\n");
  EXPECT_EQ(escaped_lines("", 6), "");
}

TEST(AlertPage, ShowsTheExplanationAsItStands) {
  const auto page =
      alert_page(View(), "Some", "/alert/Some", "/api/v1/explain?alert=Some", "a > 1\n  a\n    = 2\n");
  EXPECT_NE(page.find("<pre>a &gt; 1\n  a\n    = 2\n</pre>"), std::string::npos) << page;
}

}  // namespace
}  // namespace qw::status
