#include "probes/systems/postgres/wire/postgres_text.hpp"

#include <gtest/gtest.h>

namespace qw::wire {
namespace {

TEST(PostgresText, ReadsPositions) {
  EXPECT_EQ(parse_lsn("16/B374D848"), 0x16B374D848u);
  EXPECT_EQ(parse_lsn("0/0"), 0u);
  EXPECT_EQ(parse_lsn("FFFFFFFF/FFFFFFFF"), UINT64_MAX);
  for (const auto* bad :
       {"", "/", "1/", "/1", "1/2/3", "100000000/0", "0/100000000", "g/1", "-1/1", " 1/1"}) {
    EXPECT_FALSE(parse_lsn(bad)) << bad;
  }
}

TEST(PostgresText, ReadsTheTimelineOfASegment) {
  EXPECT_EQ(timeline_of_segment("0000000A0000000000000003"), 10u);
  for (const auto* bad :
       {"", "00000000000000000000000A", "000000010000000000000003.partial", "00000001000000000000000x"}) {
    EXPECT_FALSE(timeline_of_segment(bad)) << bad;
  }
}

TEST(PostgresText, ReadsTheHistoryOfATimeline) {
  const auto read =
      parse_timeline_history("1\t0/3000688\tno recovery target specified\n\n2\t1/0\tat\trestore point\n");
  ASSERT_TRUE(read);
  EXPECT_EQ(*read, (std::vector<TimelineSwitch>{{1, 0x3000688}, {2, 0x100000000}}));
  EXPECT_EQ(parse_timeline_history("# a comment\n")->size(), 0u);
  for (const auto* bad :
       {"1", "1 0/1", "0\t0/1\tx", "1\tnowhere\tx", "2\t0/1\tx\n1\t0/2\ty", "5000000000\t0/1\tx"}) {
    EXPECT_FALSE(parse_timeline_history(bad)) << bad;
  }
  std::string many;
  for (int i = 1; i <= 1001; ++i) many += std::to_string(i) + "\t0/1\tx\n";
  const auto refused = parse_timeline_history(many);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().kind(), ErrorKind::too_large);
}

TEST(PostgresText, ParsesTheConnectionsOfADatabase) {
  EXPECT_EQ(parse_database_connections("18 20 my shop"), (DatabaseConnections{18, 20, "my shop"}));
  for (const auto* bad : {"", "18", "18 20", "x 20 shop", "18 -1 shop", " 20 shop"}) {
    EXPECT_FALSE(parse_database_connections(bad)) << bad;
  }
}

TEST(PostgresText, ReadsTheErrorsOfSubscriptionsAndSkipsInvalidLines) {
  const auto rows = parse_subscription_errors("1 1 0 x 0 0 a\n16393 1 0 1 2 25 new orders\n7 1 0 1 0 25\n");
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_EQ(rows[0].id, 16393U);
  EXPECT_TRUE(rows[0].enabled && !rows[0].disables_on_error && rows[0].is_copying);
  EXPECT_EQ(rows[0].apply_errors, 2U);
  EXPECT_EQ(rows[0].copy_errors, 25U);
  EXPECT_EQ(rows[0].name, "new orders");
}

}  // namespace
}  // namespace qw::wire
