#include <gtest/gtest.h>

#include "tests/unit/signals/story.hpp"

namespace qw::signals {
namespace {

using namespace std::chrono_literals;
using Causes = std::vector<double>;  ///< planned, unplanned, unknown

Grant held_by(const std::string& holder, std::optional<std::uint64_t> token) {
  return {.scope = "l",
          .member = "keeper",
          .asked = {},
          .holder = holder,
          .tenure = holder,
          .token = token,
          .token_counts = true};
}
Grant lease(const std::string& holder, std::uint64_t transitions, int renewed) {
  auto grant = held_by(holder, transitions);
  grant.ttl = holder.empty() ? 1s : 15s;
  grant.renewed = WallTime(std::chrono::seconds(renewed));
  grant.released = holder.empty();
  return grant;
}
Grant session(const std::string& holder, std::uint64_t lock_index) {
  auto grant = held_by(holder, lock_index);
  if (holder.empty()) return grant;
  grant.ttl = 10s;
  grant.delay = 15s;
  return grant;
}
Grant expiring(const std::string& holder, Nanoseconds left) {
  auto grant = held_by(holder, std::nullopt);
  grant.left = left;
  return grant;
}

class LockTest : public testing::Test {
 protected:
  void see(double second, Grant grant, double round_trip_ms = 0) {
    Look poll(second * 1000, second * 1000 + round_trip_ms);
    grant.asked = asked(second * 1000, poll.end());
    poll.facts().grants.push_back(std::move(grant));
    story_.round({poll});
  }
  std::optional<double> of(const std::string& family) const { return story_.value(family + "{scope=l}"); }
  Causes causes() const {
    return {story_.elections("planned,scope=l"), story_.elections("unplanned,scope=l"),
            story_.elections("unknown,scope=l")};
  }

  Story story_{etcd()};
};

TEST_F(LockTest, ALeaseThatIsReleasedChangesHandsAsPlanned) {
  see(0, lease("a", 3, 100));
  see(5, lease("", 3, 104));
  EXPECT_EQ(of("lock_held"), 0);
  EXPECT_EQ(of("leader_absent_limit_seconds"), 30) << "by the last holder's duration";
  see(10, lease("b", 4, 106));
  see(15, lease("c", 5, 114));
  EXPECT_EQ(causes(), (Causes{2, 0, 0})) << "also where no look met it free";
  EXPECT_EQ(story_.value("lock_holder{holder=c,scope=l}"), 1);
}

TEST_F(LockTest, TheAbsenceOfALeaseCountsFromItsExpiry) {
  for (const int second : {0, 5, 10, 15}) see(second, lease("a", 3, 100));
  EXPECT_EQ(of("leader_absent_seconds"), 0);
  EXPECT_EQ(of("lock_unrenewed_seconds"), 15);
  see(20, lease("a", 3, 100));
  EXPECT_EQ(of("lock_held"), 0);
  EXPECT_NEAR(*of("leader_absent_seconds"), 5, 0.01);
  see(25, lease("b", 4, 7));  // by another clock
  EXPECT_EQ(causes(), (Causes{0, 1, 0}));
}

TEST_F(LockTest, AHolderThatHandsOverHasNotFailed) {
  auto yielding = lease("a", 3, 100);
  yielding.handing_over = true;
  see(0, yielding);
  see(14, yielding);
  see(19, lease("c", 4, 118));
  EXPECT_EQ(causes(), (Causes{1, 0, 0}));
}

TEST_F(LockTest, ALeaseOfLastMonthIsNotInUseUntilItMoves) {
  auto old = lease("a", 3, 100);
  old.age = 30 * 24h;
  see(0, old);
  see(600, old);
  EXPECT_EQ(of("lock_in_use"), 0);
  EXPECT_FALSE(of("leader_absent_seconds"));
  *old.renewed += 2s;  // its holder's clock is a month behind
  see(605, old);
  EXPECT_EQ(of("lock_held"), 1);
}

TEST_F(LockTest, AKeyThatWasNeverSeenHeldIsAWarningAndNoAbsence) {
  auto free = held_by("", std::nullopt);
  free.seen_held = false;
  for (const int second : {0, 600}) see(second, free);
  EXPECT_EQ(of("lock_in_use"), 0);
  EXPECT_FALSE(of("leader_absent_seconds"));
  std::vector<Warning> warnings;
  story_.judgement().add_gaps(warnings);
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_TRUE(warnings[0].text.contains("ever been seen for the lock l:")) << warnings[0].text;

  free.token = 1;  // Consul counted a holder between two probes
  for (const int second : {605, 610}) see(second, free);
  EXPECT_NEAR(of("leader_absent_seconds").value_or(0), 5, 0.01);
}

TEST_F(LockTest, AFreeKeyInARecordingWithoutHistoryIsAnAbsence) {
  for (const int second : {0, 60}) see(second, held_by("", std::nullopt));
  EXPECT_NEAR(of("leader_absent_seconds").value_or(0), 60, 0.01);
}

TEST_F(LockTest, ALeaseThatAnEarlierRunSawHeldStaysInUse) {
  auto old = lease("a", 3, 100);
  old.age = 19h;
  old.seen_held = true;
  for (const int second : {0, 60}) see(second, old);
  EXPECT_GT(of("leader_absent_seconds"), of("leader_absent_limit_seconds"));
}

TEST_F(LockTest, TheAbsenceOfAnOldLeaseContinuesAfterARestart) {
  auto old = lease("a", 3, 100);
  old.age = 2h;
  old.seen_held = false;
  see(7000, old);
  story_.judgement().resume_absence("l", at(0));
  see(7005, old);
  EXPECT_NEAR(of("leader_absent_seconds").value_or(0), 7005, 0.01);
}

TEST_F(LockTest, ALeaseThatExpiredBeforeTheStartIsAbsentFromTheFirstPoll) {
  auto old = lease("a", 3, 100);
  old.age = 10min;
  see(0, old);
  EXPECT_EQ(of("lock_held"), 0);
  see(5, old);
  EXPECT_NEAR(*of("leader_absent_seconds"), 5, 0.01);
}

TEST_F(LockTest, ATokenThatRisesWithEachRenewalCountsNothing) {
  see(0, lease("a", 3, 100));
  see(5, lease("a", 5, 104));
  see(10, lease("b", 8, 109));
  EXPECT_EQ(causes(), (Causes{1, 0, 0}));
}

TEST_F(LockTest, CountsChangesBetweenPollsButNotATokenReset) {
  see(0, session("a", 1));
  see(60, session("a", 48));
  see(61, session("a", 0));
  EXPECT_EQ(story_.value("leader_elections_recent{scope=l,window=1m}"), 47);
  auto made_again = session("b", 2);
  made_again.lineage = "another";
  see(62, made_again);
  EXPECT_EQ(story_.value("leader_elections_recent{scope=l,window=1m}"), 49);
}

TEST_F(LockTest, TheDepartureOfAnUnobservedHolderHasNoKnownCause) {
  see(0, session("a", 1));
  see(5, session("", 2));
  see(10, session("a", 3));
  EXPECT_EQ(causes(), (Causes{1, 0, 1}));
}

TEST_F(LockTest, ItsDelayIsNoAbsence) {
  see(0, session("a", 1));
  see(10, session("", 1));
  EXPECT_EQ(of("lock_delayed"), 1);
  EXPECT_EQ(of("leader_absent_seconds"), 0);
  EXPECT_EQ(of("leader_absent_limit_seconds"), 2 * 10 + 15 + 15);
  see(16, session("", 1));
  EXPECT_EQ(of("lock_delayed"), 0);
  EXPECT_NEAR(*of("leader_absent_seconds"), 16, 0.01);
}

TEST_F(LockTest, AKeyThatGoesBeforeItsTimeWasGivenBack) {
  see(0, expiring("a", 30s));
  see(5, expiring("b", 30s));
  see(33, expiring("b", 2s));
  EXPECT_EQ(of("lock_unrenewed_seconds"), 28);
  see(38, expiring("a", 28s));
  EXPECT_EQ(causes(), (Causes{1, 1, 0}));
}

TEST_F(LockTest, OneThatCannotBeReadIsUnknown) {
  see(0, session("a", 1));
  story_.round({led_by(5000)});
  EXPECT_FALSE(of("lock_held"));
  EXPECT_FALSE(of("leader_absent_seconds"));
}

TEST_F(LockTest, ReportsSettingsThatMakeTwoLeadersLikely) {
  auto risky = session("a", 1);
  risky.ttl = 1s;
  risky.delay = 0s;
  see(0, risky, 500);
  EXPECT_EQ(story_.value("lock_risk{reason=short_ttl,scope=l}"), 1);
  EXPECT_EQ(story_.value("lock_risk{reason=no_delay,scope=l}"), 1);
  see(5, risky, 1);
  see(10, risky, 500);
  EXPECT_EQ(story_.value("lock_risk{reason=short_ttl,scope=l}"), 0) << "one slow answer";
}

TEST_F(LockTest, AnExpiredLockThatItsHolderAcquiresAgainIsALapse) {
  const auto hold = [](int number, Nanoseconds left) {
    auto grant = expiring("a", left);
    grant.tenure = std::to_string(number);
    grant.ttl = 5s;
    return grant;
  };
  for (int number = 0; number < 4; ++number) {
    EXPECT_NE(story_.value("lock_risk{reason=lapses,scope=l}"), 1);
    see(10 * number, hold(number, 1s));
    see(10 * number + 5, held_by("", std::nullopt));
  }
  EXPECT_EQ(story_.value("lock_risk{reason=lapses,scope=l}"), 1);
  EXPECT_EQ(causes(), (Causes{0, 0, 2}));
  for (int second = 40; second <= 100; second += 5) see(second, hold(4, 4s));
  EXPECT_EQ(story_.value("lock_risk{reason=lapses,scope=l}"), 0);
}

TEST_F(LockTest, ALockThatIsAcquiredAgainAtEveryPollIsNoElectionStorm) {
  auto grant = expiring("a", 4s);
  grant.ttl = 5s;
  for (int second = 0; second < 120; second += 5) {
    grant.tenure = std::to_string(second);
    see(second, grant);
  }
  EXPECT_EQ(story_.value("lock_risk{reason=lapses,scope=l}"), 1);
  EXPECT_EQ(causes(), (Causes{0, 0, 2}));
}

/// Of the members a and b, those that lead without the lock, which was read a second before.
std::string without_lock(Story& story, double second, std::string_view leaders, const std::string& holder) {
  const double sent = second * 1000;
  Look poll(sent, sent + 2);
  for (const std::string member : {"a", "b"}) {
    poll.facts().lock_claims.push_back({.member = member,
                                        .scope = "l",
                                        .asked = asked(sent, sent + 2),
                                        .leads = leaders.contains(member),
                                        .holds = holder == member,
                                        .lock_asked = asked(sent - 1000, sent - 998),
                                        .holder = holder,
                                        .ttl = 10s});
  }
  story.round({poll});
  std::string out;
  for (const std::string member : {"a", "b"}) {
    if (story.value("leader_without_lock{member=" + member + ",scope=l}") == 1) out += member;
  }
  return out;
}

TEST(LockClaims, ALeaderWhoseLockExpiresBetweenRenewalsIsReportedUntilThatStops) {
  Story story(redis());
  const auto lapsing = [&](int second) {
    return without_lock(story, second, "a", second % 10 == 0 ? "a" : "");
  };
  for (int second = 0; second < 30; second += 5) EXPECT_EQ(lapsing(second), "") << second;
  for (int second = 30; second <= 600; second += 5) ASSERT_EQ(lapsing(second), "a") << second;
  EXPECT_EQ(story.value("lock_risk{reason=lapses,scope=l}"), 1);
  EXPECT_EQ(without_lock(story, 605, "a", "a"), "a");
  EXPECT_EQ(without_lock(story, 665, "a", "a"), "");
  EXPECT_EQ(story.value("lock_risk{reason=lapses,scope=l}"), 0);
}

TEST(LockClaims, RareLapsesAreNotReported) {
  Story story(redis());
  for (int second = 0; second < 1800; second += 5)
    ASSERT_EQ(without_lock(story, second, "a", second % 200 == 100 ? "" : "a"), "") << second;
}

TEST(LockClaims, TheHolderIsNotBlamedForALockThatWasReadBeforeItLed) {
  Story story(redis());
  EXPECT_EQ(without_lock(story, 0, "a", "a"), "");
  EXPECT_EQ(without_lock(story, 5, "ab", "a"), "");
  EXPECT_EQ(without_lock(story, 10, "ab", "b"), "a");
  EXPECT_EQ(without_lock(story, 15, "b", "b"), "");
}

TEST(LockClaims, ALoneLeaderHasTheTimeToLiveToNotice) {
  Story story(redis());
  for (const int second : {0, 5, 10, 15}) EXPECT_EQ(without_lock(story, second, "a", ""), "") << second;
  EXPECT_EQ(without_lock(story, 20, "a", ""), "a");
  EXPECT_EQ(without_lock(story, 25, "a", "a"), "");
}

TEST_F(LockTest, AnOverdueAbsenceStaysWhileTheLockCannotBeRead) {
  see(0, session("a", 1));
  see(5, session("", 1));
  story_.round({Look(10'000, 10'000)});
  EXPECT_FALSE(of("leader_absent_seconds")) << "too short for an alert";
  see(30, session("", 1));
  see(600, session("", 1));
  story_.round({Look(900'000, 900'000)});
  EXPECT_NEAR(of("leader_absent_seconds").value_or(0), 600, 0.01);
  EXPECT_LT(of("leader_absent_limit_seconds"), 600);
  EXPECT_FALSE(of("lock_held"));
}

}  // namespace
}  // namespace qw::signals
