#include "daemon/alerting/health/figures.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace qw::health {
namespace {

std::string rounded(std::string_view text, const std::vector<std::string>& figures) {
  return stabilize(text, figures, {}, {}).text;
}

TEST(Figures, AreRoundedDownAndReadAtLeast) {
  EXPECT_EQ(rounded("no primary for 45 seconds.", {"45 seconds"}), "no primary for at least 20 seconds.");
  EXPECT_EQ(rounded("over 6,400 messages are waiting.", {"over 6,400 messages are"}),
            "at least 5,000 messages are waiting.");
  EXPECT_EQ(rounded("it is about 1.5 hours behind.", {"about 1.5 hours"}), "it is at least 1 hour behind.");
  EXPECT_EQ(rounded("the clock is about 1.5 ms ahead.", {"1.5 ms"}), "the clock is at least 1 ms ahead.");
  EXPECT_EQ(rounded("about 0.35% are lost.", {"about 0.35%"}), "at least 0.2% are lost.");
  EXPECT_EQ(rounded("at least 7 ranges are unavailable.", {"7"}), "at least 5 ranges are unavailable.");
}

TEST(Figures, LeaveNamesAndThresholdsAlone) {
  EXPECT_EQ(rounded("10.0.0.3:5432 has lost 3 slots.", {"3"}), "10.0.0.3:5432 has lost at least 2 slots.");
  EXPECT_EQ(rounded("it is about 12 minutes behind. The threshold is 12 minutes.", {"about 12 minutes"}),
            "it is at least 10 minutes behind. The threshold is 12 minutes.");
  EXPECT_EQ(rounded(R"(it waits in the topic "t7".)", {R"(the topic "t7")"}),
            R"(it waits in the topic "t7".)");
  EXPECT_EQ(rounded("it retains 0 bytes.", {"0 bytes"}), "it retains 0 bytes.");
}

TEST(Figures, EqualFiguresOfTwoSentencesAreBothRounded) {
  EXPECT_EQ(
      rounded("no leader for 33 seconds. Also, writes fail for 33 seconds.", {"33 seconds", "33 seconds"}),
      "no leader for at least 20 seconds. Also, writes fail for at least 20 seconds.");
}

TEST(Figures, AChangingListKeepsItsWordsForFiveMinutesUnlessTheFactsChange) {
  const auto word = [](const std::string& fact, const std::string& list, const StableText& earlier,
                       int minute) {
    return stabilize(fact + list, std::vector{list}, earlier, SteadyTime(std::chrono::minutes(minute)));
  };
  const auto first = word("It lags.", " This affects partition 1.", {}, 0);
  EXPECT_EQ(word("It lags.", " This affects partition 2.", first, 4).text,
            "It lags. This affects partition 1.");
  EXPECT_EQ(word("It lags.", " This affects partition 2.", first, 5).text,
            "It lags. This affects partition 2.");
  EXPECT_EQ(word("It stalls.", " This affects partition 2.", first, 1).text,
            "It stalls. This affects partition 2.");
}

}  // namespace
}  // namespace qw::health
