#include "daemon/core/base/words.hpp"

#include <gtest/gtest.h>

#include <limits>

namespace qw {
namespace {

TEST(AlertWords, MeasurementsHaveTwoSignificantDigits) {
  EXPECT_EQ(words::number(677.7), "680");
  EXPECT_EQ(words::number(0.3456), "0.35");
  EXPECT_EQ(words::number(1'234'567), "1,200,000");
  EXPECT_EQ(words::bytes(820), "820 bytes");
  EXPECT_EQ(words::bytes(1281), "1.3 kB");
  EXPECT_EQ(words::bytes(999'900), "1 MB");
  EXPECT_EQ(words::percent(0.1306), "13%");
  EXPECT_EQ(words::percent(0.999), "99%");
  EXPECT_EQ(words::percent(1), "100%");
}

TEST(AlertWords, DurationsUseOneUnit) {
  EXPECT_EQ(words::duration(0), "0 seconds");
  EXPECT_EQ(words::duration(0.09433), "94 ms");
  EXPECT_EQ(words::duration(0.9999), "1 second");
  EXPECT_EQ(words::duration(-2.5), "2.5 seconds");
  EXPECT_EQ(words::duration(59.92), "1 minute");
  EXPECT_EQ(words::duration(90), "90 seconds");
  EXPECT_EQ(words::duration(900), "15 minutes");
  EXPECT_EQ(words::duration(86'402), "1 day");
  EXPECT_EQ(words::duration(863'996), "10 days");
  EXPECT_EQ(words::duration(std::numeric_limits<double>::infinity()), "an unknown time");
}

TEST(AlertWords, CountsAgreeWithTheirNounsAndAreNeverOverstated) {
  EXPECT_EQ(words::count(1, "partition"), "1 partition");
  EXPECT_EQ(words::count(5461, "slot"), "5,461 slots");
  EXPECT_EQ(words::amount(99, "entry", "entries"), "99 entries");
  EXPECT_EQ(words::amount(6000, "message"), "6,000 messages");
  EXPECT_EQ(words::amount(6099, "message"), "over 6,000 messages");
}

TEST(AlertWords, ListsAreOrderedAndShortened) {
  EXPECT_EQ(words::list({}), "");
  EXPECT_EQ(words::list({"n10", "n9", "n9"}), "n9 and n10");
  EXPECT_EQ(words::list({"e", "d", "c", "b", "a"}), "a, b, c and 2 more");
  EXPECT_EQ(words::member("10.0.0.1:5432", "db-1"), "db-1 (10.0.0.1:5432)");
  EXPECT_EQ(words::member("10.0.0.1:5432", ""), "10.0.0.1:5432");
}

}  // namespace
}  // namespace qw
