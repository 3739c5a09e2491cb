#include "daemon/alerting/health/lag_history.hpp"

#include <gtest/gtest.h>

namespace qw::health {
namespace {

constexpr double kDayInSeconds = 24 * 3600;

void run_job_after(ClearedLags& lags, double lag) {
  lags.follow(lag, /*is_working=*/false, lag);
  lags.follow(0, /*is_working=*/true, 0);
}

TEST(ClearedLags, TheUsualLagIsTheSecondLongestOfFifteenDays) {
  ClearedLags lags;
  run_job_after(lags, 7200);
  EXPECT_EQ(lags.usual(), 0);
  run_job_after(lags, 5000);
  for (int i = 0; i < 14 * 24; ++i) run_job_after(lags, 3600);
  EXPECT_EQ(lags.usual(), 5000);
  for (int i = 0; i < 24; ++i) run_job_after(lags, 3600);
  EXPECT_EQ(lags.usual(), 3600);
  EXPECT_LE(lags.kept.size(), ClearedLags::kMaxKept);
  lags.follow(0, /*is_working=*/false, 16 * kDayInSeconds);
  EXPECT_EQ(lags.usual(), 0);
}

TEST(ClearedLags, AWeekendIsUsualAfterTwoWeeks) {
  ClearedLags lags;
  for (int week = 0; week < 6; ++week) {
    for (int day = 0; day < 4; ++day) run_job_after(lags, kDayInSeconds);
    lags.follow(3 * kDayInSeconds, /*is_working=*/false, 3 * kDayInSeconds);
    EXPECT_EQ(lags.usual(), week < 2 ? kDayInSeconds : 3 * kDayInSeconds) << week;
    lags.follow(0, /*is_working=*/true, 0);
  }
}

TEST(ClearedLags, ALagThatExpiresOrOnlyWaversIsNotCleared) {
  ClearedLags lags;
  for (int i = 0; i < 3; ++i) {
    lags.follow(3600, /*is_working=*/false, 3600);
    lags.follow(0, /*is_working=*/false, 5);
  }
  for (const double lag : {700, 500, 700, 500, 700, 500}) lags.follow(lag, /*is_working=*/true, 60);
  EXPECT_EQ(lags.usual(), 0);
}

TEST(ClearedLags, ARunThatTakesSomeTimeCountsOnce) {
  ClearedLags lags;
  for (int lag = 1000; lag >= 0; lag -= 50) lags.follow(lag, /*is_working=*/true, 5);
  EXPECT_EQ(lags.kept.size(), 1U);
}

TEST(LagTrend, EitherAFallingLagOrAFallingBacklogIsCatchingUp) {
  LagTrend trend;
  const auto stays_behind_at = [&trend](double lag, std::uint64_t backlog) {
    trend.follow(lag + 100, backlog + 100, /*has_progressed=*/false, 55);
    trend.follow(lag, backlog, /*has_progressed=*/true, 5);
    return trend.stays_behind();
  };
  EXPECT_FALSE(stays_behind_at(10, 10));
  EXPECT_FALSE(stays_behind_at(90'000, 5000)) << "a replay begins";
  EXPECT_FALSE(stays_behind_at(90'060, 4990));
  EXPECT_FALSE(stays_behind_at(90'050, 6000));
  EXPECT_TRUE(stays_behind_at(90'050, 6000));
}

}  // namespace
}  // namespace qw::health
