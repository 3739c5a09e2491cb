#include "daemon/core/base/rfc3339.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

TEST(FormatTime, IsUtcWithMilliseconds) {
  const WallTime at(std::chrono::milliseconds(1'795'253'614'123));
  EXPECT_EQ(format_time(at), "2026-11-21T09:33:34.123Z");
  EXPECT_EQ(format_time_of_day(at), "09:33:34");
  EXPECT_EQ(format_time(WallTime(-std::chrono::milliseconds(1))), "1969-12-31T23:59:59.999Z");
}

TEST(PrintShortest, HasNoDigitTooMany) {
  const auto at = [](std::int64_t ns) { return print_shortest(WallTime(Nanoseconds(ns))); };
  EXPECT_EQ(at(0), "1970-01-01T00:00:00Z");
  EXPECT_EQ(at(1'795'213'471'730'914'610), "2026-11-20T22:24:31.73091461Z");
}

TEST(Timestamp, IsReadAsItIsPrinted) {
  for (const auto* text : {"1970-01-01T00:00:00.000000000Z", "2026-02-28T23:59:59.999999999Z",
                           "2200-12-31T00:00:00.000000001Z"}) {
    const auto time = parse_timestamp(text);
    ASSERT_TRUE(time) << text;
    EXPECT_EQ(print_timestamp(*time), text);
  }
  EXPECT_EQ(parse_timestamp("2026-02-28T00:59:59.5+01:30"), parse_timestamp("2026-02-27T23:29:59.500Z"));
  EXPECT_EQ(parse_timestamp("2026-02-28T00:59:59-00:01"), parse_timestamp("2026-02-28T01:00:59Z"));
  EXPECT_FALSE(parse_timestamp("1969-12-31T23:59:59.999Z")) << "WallTime could hold it, nobody means it";
  EXPECT_FALSE(parse_timestamp("0001-01-01T00:00:00Z")) << "Go's zero";
  EXPECT_FALSE(parse_timestamp("9999-11-21T09:33:34Z"));
}

TEST(Rfc3339, NamesAnyTimeAndNothingElse) {
  const auto zero = parse_rfc3339("0001-01-01T00:00:00.0000000019Z");
  ASSERT_TRUE(zero);
  EXPECT_EQ(zero->seconds, -62'135'596'800);
  EXPECT_EQ(zero->nanoseconds, 1);
  for (const auto* text :
       {"", "2026-02-29T00:00:00Z", "2026-11-21T24:00:00Z", "2026-11-21T09:60:00Z", "2026-11-21T09:33:60Z",
        "2026-11-21 09:33:34Z", "2026-11-21T09:33:34", "2026-11-21T09:33:34.Z", "2026-11-21T09:33:34Zx",
        "2026-11-21T09:33:34+24:00", "2026-11-21T09:33:34+0100", "2026-11-21t09:33:34z"}) {
    EXPECT_FALSE(parse_rfc3339(text)) << text;
  }
}

}  // namespace
}  // namespace qw
