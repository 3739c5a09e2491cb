#include "probes/common/connections/backoff.hpp"

#include <gmock/gmock.h>

#include <vector>

#include "probes/systems/mysql/mysql_connection.hpp"
#include "probes/systems/temporal/temporal_queue.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

const Error kDenied(ErrorKind::rejected, "access denied");

/// The seconds at which a probe that runs every 5 s and always fails makes an attempt.
std::vector<long> attempts_within(Backoff::Policy policy, std::chrono::seconds duration) {
  Backoff backoff(policy);
  std::vector<long> attempts;
  for (auto elapsed = 0s; elapsed < duration; elapsed += 5s) {
    if (backoff.check(SteadyTime(elapsed))) attempts.push_back(elapsed.count());
    backoff.failed(kDenied, SteadyTime(elapsed));
  }
  return attempts;
}

TEST(Backoff, DoublesUpToOneMinuteAfterFailedLogins) {
  EXPECT_THAT(attempts_within(Backoff::kLogin, 4min),
              ::testing::ElementsAre(0, 5, 10, 15, 25, 45, 85, 145, 205));
}

TEST(Backoff, StaysBelowMaxConnectErrorsOfMysqlForMonths) {
  EXPECT_EQ(attempts_within(kMysqlHandshakeBackoff, 24h).size(), 16U);
  EXPECT_LT(attempts_within(kMysqlHandshakeBackoff, 80 * 24h).size(), 100U);
}

TEST(Backoff, ReportsTheOriginalErrorUntilThePauseEndsOrAnAttemptSucceeds) {
  Backoff backoff(Backoff::kRateLimit);
  backoff.failed(kDenied, SteadyTime(0s), 30s);
  EXPECT_EQ(backoff.check(SteadyTime(29s)), std::unexpected(kDenied));
  EXPECT_TRUE(backoff.check(SteadyTime(30s)));
  backoff.failed(kDenied, SteadyTime(30s));
  EXPECT_FALSE(backoff.check(SteadyTime(31s)));
  backoff.succeeded();
  backoff.failed(kDenied, SteadyTime(31s));
  EXPECT_TRUE(backoff.check(SteadyTime(32s)));
}

TEST(RetryAfter, IsSecondsOrADateAndIsCapped) {
  const auto* const date = "Sat, 21 Nov 2026 09:33:00 GMT";
  EXPECT_EQ(parse_retry_after("7", ""), 7s);
  EXPECT_EQ(parse_retry_after("18446744073709551615", ""), 5min);
  EXPECT_EQ(parse_retry_after("Sat, 21 Nov 2026 09:33:45 GMT", date), 45s);
  EXPECT_EQ(parse_retry_after("Sun, 22 Nov 2026 09:33:45 GMT", date), 5min);
  for (const auto* const invalid : {"", "-1", "soon", "Sat, 21 Nov 2026 09:32:00 GMT"})
    EXPECT_EQ(parse_retry_after(invalid, date), 0s) << invalid;
}

TEST(TemporalListBudget, AllowsTwoRequestsASecondAfterASmallBurst) {
  TemporalListBudget budget;
  const auto spend_all = [&budget](SteadyTime now) {
    int requests = 0;
    for (; budget.allows(now); ++requests) budget.spend(now);
    return requests;
  };
  EXPECT_EQ(spend_all(SteadyTime(1h)), 4);
  EXPECT_EQ(spend_all(SteadyTime(1h + 1s)), 2);
  EXPECT_EQ(spend_all(SteadyTime(2h)), 4);
}

}  // namespace
}  // namespace qw::probes
