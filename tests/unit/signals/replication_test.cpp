#include "probes/signals/replication/replication.hpp"

#include <gtest/gtest.h>

#include "story.hpp"

namespace qw::signals {
namespace {

constexpr auto kNothing = std::nullopt;
const std::string kLag = "replication_lag_seconds{member=r}";
const std::string kBytes = "replication_lag_bytes{member=r}";
const std::string kLink = "replication_link_up{member=r}";
const std::string kLowerBound = "replication_lag_is_lower_bound{member=r}";

Look pair(double t, std::uint64_t leader, std::uint64_t replica, Link link = Link::up) {
  return Look(t, t + 2).stands("l", Role::leader, "x", leader).stands("r", Role::replica, "x", replica, link);
}

TEST(Replication, IsZeroWhileIdle) {
  Story story(redis());
  for (double t = 0; t < 100'000; t += 1000) {
    story.round({pair(t, 5000, 5000)});
    EXPECT_EQ(story.value(kLag), 0);
    EXPECT_EQ(story.value(kBytes), 0);
    EXPECT_EQ(story.value(kLink), 1);
    EXPECT_EQ(story.value(kLowerBound), 0);
  }
}

TEST(Replication, SaysNothingOfTheLeaderItself) {
  Story story(redis());
  story.round({pair(0, 10, 5)});
  for (const auto& [series, value] : story.values())
    EXPECT_EQ(series.find("member=l"), std::string::npos) << series;
}

TEST(Replication, DatesTheReplicasPositionInTheLeadersHistory) {
  Story story(redis());
  for (double t = 0; t <= 10'000; t += 1000) {
    story.round({pair(t, static_cast<std::uint64_t>(t), t < 4500 ? static_cast<std::uint64_t>(t) : 4500)});
  }
  EXPECT_EQ(story.value(kBytes), 5500);
  // The leader came to 4501 at 4.502 s (its readings are dated in their middle), and the replica answered
  // by 10.002 s.
  EXPECT_NEAR(*story.value(kLag), 5.5, 1e-6);
}

TEST(Replication, DoesNotGrowWhileTheLeaderStandsStillAfterAWriteThatArrived) {
  Story story(redis());
  story.round({pair(0, 100, 100)});
  story.round({pair(1000, 200, 100)});
  EXPECT_GT(*story.value(kLag), 0);
  EXPECT_LE(*story.value(kLag), 1.002);
  for (double t = 2000; t < 60'000; t += 1000) story.round({pair(t, 200, 200)});
  EXPECT_EQ(story.value(kLag), 0);
  story.round({pair(61'000, 300, 200)});
  EXPECT_LE(*story.value(kLag), 2.003)
      << "the lag began with the write, not with the hour of silence before it";
}

TEST(Replication, GrowsWhileTheLinkIsDownAlthoughThePositionsAreEqual) {
  // The formula of postgres_exporter says 0 here (facts section 0, finding 5).
  Story story(redis());
  story.round({pair(0, 5000, 5000)});
  for (double t = 1000; t < 10'000; t += 1000) {
    story.round({pair(t, 5000, 5000, Link::down)});
    EXPECT_NEAR(*story.value(kLag), (t + 3 - 2) / 1000, 1e-6);
    EXPECT_EQ(story.value(kBytes), 0);
    EXPECT_EQ(story.value(kLink), 0);
  }
  story.round({pair(11'000, 5000, 5000)});
  EXPECT_EQ(story.value(kLag), 0);
}

TEST(Replication, GrowsFromTheCutWhileTheLeaderWritesOn) {
  Story story(redis());
  for (double t = 0; t <= 5000; t += 1000)
    story.round({pair(t, static_cast<std::uint64_t>(t), static_cast<std::uint64_t>(t))});
  for (double t = 6000; t <= 60'000; t += 1000) {
    story.round({pair(t, static_cast<std::uint64_t>(t), 5000, Link::down)});
    EXPECT_NEAR(*story.value(kLag), (t - 5000) / 1000, 0.005);
    EXPECT_EQ(story.value(kBytes), t - 5000);
  }
}

TEST(Replication, StaysAtItsLastKnownValueWhileTheLeaderIsUnreachable) {
  Story story(redis());
  for (double t = 1000; t <= 60'000; t += 1000)
    story.round({pair(t, static_cast<std::uint64_t>(t), static_cast<std::uint64_t>(t) / 4)});
  EXPECT_NEAR(*story.value(kLag), 45, 0.01);
  for (const double t : {61'000.0, 900'000.0}) {
    story.round({Look(t, t + 2).stands("r", Role::replica, "x", 15'000, Link::up)});
    EXPECT_NEAR(*story.value(kLag), 45, 0.01);
    EXPECT_EQ(story.value(kLowerBound), 1);
    EXPECT_EQ(story.value(kBytes), kNothing);
  }
  story.round({Look(901'000, 901'002).stands("r", Role::replica, "x", 60'000, Link::up)});
  EXPECT_EQ(story.value(kLag), kNothing) << "it has everything that the leader was seen to write";
  EXPECT_EQ(story.value(kLink), 1);
}

TEST(Replication, NamesTheFurthestReplicaAndNoLagWhenTheLeaderIsDead) {
  Story story(redis());
  story.round({pair(0, 100, 100).stands("s", Role::replica, "x", 90, Link::up)});
  EXPECT_EQ(story.value("replication_furthest_ahead{member=r}"), kNothing);
  const auto dead = [](const char* lineage) {
    return Look(700'000, 700'002)
        .stands("r", Role::replica, "x", 100, Link::down)
        .stands("s", Role::replica, lineage, 90, Link::down);
  };
  story.round({dead("x")});
  EXPECT_EQ(story.value(kLag), kNothing);
  EXPECT_EQ(story.value("replication_lag_seconds{member=s}"), 0);
  EXPECT_EQ(story.value("replication_furthest_ahead{member=r}"), 1);
  EXPECT_EQ(story.value("replication_furthest_ahead{member=s}"), 0);
  story.round({dead("y")});
  EXPECT_EQ(story.value("replication_furthest_ahead{member=r}"), kNothing);
}

TEST(Replication, GrowsForAReplicaThatWasLeftBehindByAFailover) {
  Story story(redis());
  story.round({pair(0, 100, 100)});
  story.round({Look(60'000, 60'002)
                   .stands("n", Role::leader, "y", 500)
                   .stands("r", Role::replica, "x", 100, Link::down)});
  EXPECT_NEAR(*story.value(kLag), 60, 0.01);
}

TEST(Replication, ALeaderThatIsCutOffLagsFromItsLastDayInOfficeNotFromTheStart) {
  Story story(etcd());
  const auto position = [](Look look, const char* member, Role role, std::uint64_t at, Link link) {
    return look.stands(member, role, "x", at, link);
  };
  for (double t = 0; t <= 60'000; t += 1000) {
    story.round({position(pair(t, 8, 8), "r", Role::leader, 8, Link::unknown)});
  }
  // `l` has succeeded it and written one entry; `r` is cut off.
  for (double t = 62'000; t < 70'000; t += 1000) {
    story.round({pair(t, 9, 8, Link::down)});
    EXPECT_NEAR(*story.value(kLag), (t - 60'000) / 1000, 0.01);
  }
}

TEST(Replication, IsAbsentWhereItWasNeverKnown) {
  Story story(redis());
  story.round({Look(0, 2).stands("r", Role::replica, "x", 100, Link::up)});
  EXPECT_EQ(story.value(kLag), kNothing);
  EXPECT_EQ(story.value(kBytes), kNothing);
  EXPECT_EQ(story.value(kLink), 1);
}

TEST(Replication, IsAbsentWhileTheReplicaIsSilent) {
  Story story(redis());
  story.round({pair(0, 100, 50)});
  story.round({Look(1000, 1002).stands("l", Role::leader, "x", 100)});
  EXPECT_EQ(story.value(kLag), kNothing);
  EXPECT_EQ(story.value(kLink), kNothing);
}

TEST(Replication, IsALowerBoundWhenItBeganBeforeTheHistory) {
  Story story(redis());
  story.round({pair(0, 1000, 10)});
  EXPECT_EQ(story.value(kLowerBound), 1);
  EXPECT_EQ(story.value(kBytes), 990);
  story.round({pair(5000, 1000, 10)});
  EXPECT_EQ(story.value(kLowerBound), 1);
  EXPECT_NEAR(*story.value(kLag), 4.998, 1e-6) << "from the first answer to the last question";
  story.round({pair(10'000, 1000, 1000)});
  EXPECT_EQ(story.value(kLag), 0);
  EXPECT_EQ(story.value(kLowerBound), 0);
}

TEST(Replication, ALinkThatWasDownFromTheStartIsNeverZeroEither) {
  Story story(redis());
  story.round({pair(0, 1000, 1000, Link::down)});
  EXPECT_GT(*story.value(kLag), 0);
  EXPECT_EQ(story.value(kLowerBound), 1);
  story.round({pair(5000, 1000, 1000, Link::down)});
  EXPECT_NEAR(*story.value(kLag), 5.001, 1e-6);
  EXPECT_EQ(story.value(kLowerBound), 1);
}

TEST(Replication, TheLowerBoundIsFromWhenItWasKnownBehindAndNotFromWhenItWasFirstSeen) {
  Story story(redis());
  // For a minute there is no leader to compare with, and nothing says that the replica was behind.
  for (double t = 0; t < 60'000; t += 1000)
    story.round({Look(t, t + 2).stands("r", Role::replica, "x", 10, Link::up)});
  story.round({pair(60'000, 1000, 10)});
  story.round({Look(65'000, 65'002).stands("r", Role::replica, "x", 10, Link::up)});
  EXPECT_EQ(story.value(kLowerBound), 1);
  EXPECT_EQ(story.value(kLag), 0) << "as of the leader's only answer";
  story.round({pair(70'000, 1000, 10, Link::down)});
  EXPECT_EQ(story.value(kLowerBound), 1);
  EXPECT_NEAR(*story.value(kLag), 10.001, 1e-6);
}

TEST(Replication, ALinkThatMayHaveBeenUpMeanwhileBoundsNothing) {
  Story story(redis());
  story.round({pair(0, 1000, 1000, Link::down)});
  for (double t = 1000; t < 60'000; t += 1000)
    story.round({Look(t, t + 2).stands("l", Role::leader, "x", 1000)});
  story.round({pair(60'000, 1000, 1000, Link::down)});
  EXPECT_NEAR(*story.value(kLag), 0.001, 1e-6);
  EXPECT_EQ(story.value(kLowerBound), 1);
}

TEST(Replication, AMemberThatComesBackCutOffIsBehindFromWhatItHasAndNotFromWhenItWasLastHeard) {
  Story story(redis());
  const auto written = [](double t) { return static_cast<std::uint64_t>(t); };
  for (double t = 1000; t < 10'000; t += 1000) story.round({pair(t, written(t), written(t))});
  // For an hour we cannot reach it; the leader can.
  for (double t = 10'000; t < 3'610'000; t += 1000)
    story.round({Look(t, t + 2).stands("l", Role::leader, "x", written(t))});
  story.round({pair(3'610'000, 3'610'000, 3'608'500, Link::down)});
  EXPECT_LE(*story.value(kLag), 1.503);
  EXPECT_GE(*story.value(kLag), 1.5);
  EXPECT_EQ(story.value(kLowerBound), 0);
}

// As etcd was seen: an idle cluster whose leader is killed, and which elects another one.
TEST(Replication, ALeaderThatWasKilledIsBehindFromItsSuccessorsFirstEntry) {
  Story story(etcd());
  const auto look = [](double t, std::string_view leader, std::uint64_t position, std::uint64_t dead) {
    Look look(t, t + 2);
    look.stands(leader, Role::leader, "c", position, Link::up).in_entries();
    look.reports(leader, "dead", Role::replica, "c", dead).in_entries();
    return look;
  };
  for (double t = 0; t <= 22'000; t += 1000)
    story.round({Look(t, t + 2).stands("dead", Role::leader, "c", 9, Link::up).in_entries()});
  for (double t = 23'000; t <= 24'000; t += 1000)
    story.round({Look(t, t + 2).stands("b", Role::replica, "c", 9, Link::down).in_entries()});
  for (double t = 25'000; t <= 72'000; t += 1000) {
    story.round({look(t, "b", 12, 9)});
    const double outage = (t - 22'000) / 1000, reign = (t - 25'000) / 1000;
    EXPECT_EQ(story.value("replication_lag_entries{member=dead}"), 3);
    EXPECT_EQ(story.value("replication_lag_is_lower_bound{member=dead}"), 1);
    EXPECT_LE(*story.value("replication_lag_seconds{member=dead}"), outage);
    EXPECT_NEAR(*story.value("replication_lag_seconds{member=dead}"), reign, 0.003)
        << "nobody saw in which of three seconds it was written";
  }
}

TEST(Replication, PrefersWhatTheReplicaSaysOfItself) {
  Story story(redis());
  story.round({pair(0, 100, 90, Link::up).reports("l", "r", Role::replica, "x", 40, Link::down)});
  EXPECT_EQ(story.value(kBytes), 10);
  EXPECT_EQ(story.value(kLink), 1);
  story.round({Look(1000, 1002)
                   .stands("l", Role::leader, "x", 100)
                   .reports("l", "r", Role::replica, "x", 40, Link::down)});
  EXPECT_EQ(story.value(kBytes), 60);
  EXPECT_EQ(story.value(kLink), 0);
}

TEST(Replication, CountsInEntriesWhereTheSystemDoes) {
  Story story(etcd());
  story.round({Look(0, 2)
                   .stands("l", Role::leader, "c", 10)
                   .in_entries()
                   .stands("r", Role::replica, "c", 7)
                   .in_entries()});
  EXPECT_EQ(story.value("replication_lag_entries{member=r}"), 3);
  EXPECT_EQ(story.value(kBytes), kNothing);
  EXPECT_EQ(story.value(kLink), kNothing);
}

TEST(Replication, ADeposedLeaderOfTheSameLineageDoesNotTurnTheHistoryBack) {
  Story story(etcd());
  for (double t = 0; t < 20'000; t += 1000) {
    const auto position = static_cast<std::uint64_t>(t);
    story.round({Look(t, t + 2)
                     .stands("l", Role::leader, "c", 1000 + position)
                     .stands("old", Role::leader, "c", 1000)
                     .stands("r", Role::replica, "c", 1000 + position)});
    EXPECT_EQ(story.value(kLag), 0);
    EXPECT_EQ(story.value(kBytes), 0);
  }
}

TEST(Replication, ComparesNothingAcrossLineages) {
  Story story(redis());
  story.round(
      {Look(0, 2).stands("l", Role::leader, "x", 1000).stands("r", Role::replica, "q", 10, Link::up)});
  EXPECT_EQ(story.value(kLag), kNothing);
  EXPECT_EQ(story.value(kBytes), kNothing);
}

TEST(Replication, KeepsTheHistoryOfALeaderWhileOtherLineagesComeAndGo) {
  Story story(redis());
  story.round({pair(0, 100, 100)});
  story.round({pair(1000, 200, 100)});
  const auto first_lag = story.value(kLag).value_or(-1);
  for (int second = 2; second < 30; ++second) {
    const auto lineage = "restart-" + std::to_string(second);
    story.round({pair(second * 1000, 200, 100).stands("rival", Role::leader, lineage, 5)});
    EXPECT_EQ(story.value(kBytes), 100);
    EXPECT_NEAR(story.value(kLag).value_or(-1), first_lag + second - 1, 1e-6);
    EXPECT_EQ(story.value(kLowerBound), 0);
  }
}

TEST(Replication, MeasuresLagBehindEachOfManyLeaders) {
  constexpr std::uint64_t kLeaders = 20;
  Story story(redis());
  Look look(0, 2);
  for (std::uint64_t i = 0; i < kLeaders; ++i) {
    const auto lineage = std::to_string(i);
    look.stands("l" + lineage, Role::leader, lineage, 100 + i)
        .stands("r" + lineage, Role::replica, lineage, 100, Link::up);
  }
  story.round({look});
  for (std::uint64_t i = 0; i < kLeaders; ++i)
    EXPECT_EQ(story.value("replication_lag_bytes{member=r" + std::to_string(i) + "}"), i);
}

TEST(Replication, FollowsALineageThroughTheForkOfItsSuccessor) {
  Story story(redis());
  for (double t = 0; t <= 5000; t += 1000)
    story.round({pair(t, static_cast<std::uint64_t>(t), static_cast<std::uint64_t>(t) / 2)});
  const auto promoted = [](double t, std::uint64_t position, std::uint64_t replica) {
    return Look(t, t + 2)
        .stands("n", Role::leader, "y", position)
        .forked("x", 4000)
        .stands("r", Role::replica, "x", replica, Link::up);
  };
  story.round({promoted(6000, 4100, 2500)});
  EXPECT_EQ(story.value(kBytes), 1600);
  EXPECT_NEAR(*story.value(kLag), 6.002 - 2.502, 1e-6) << "dated in the part of the history that both share";
  story.round({promoted(7000, 4100, 4500)});
  EXPECT_EQ(story.value(kBytes), kNothing) << "beyond the fork it has what the new leader never had";
  EXPECT_EQ(story.value(kLag), kNothing);
}

TEST(Replication, DivergesByWhatLiesBeyondTheFork) {
  Replication replication;
  replication.begin();
  Facts facts = Look(0, 2)
                    .stands("old", Role::leader, "x", 202)
                    .stands("new", Role::leader, "y", 900)
                    .forked("x", 148)
                    .stands("r", Role::replica, "x", 100)
                    .facts();
  replication.observe(facts);
  EXPECT_EQ(replication.diverged("old", "new"), 54);
  EXPECT_EQ(replication.diverged("r", "new"), 0);
  EXPECT_EQ(replication.diverged("new", "old"), kNothing);
  EXPECT_EQ(replication.diverged("old", "r"), kNothing) << "one lineage: behind is not apart";
  EXPECT_EQ(replication.diverged("old", "unheard of"), kNothing);
}

TEST(Replication, TrafficOfTheSystemItselfBeyondTheForkIsNothingLost) {
  Replication replication;
  replication.begin();
  Facts facts = Look(0, 2)
                    .stands("old", Role::leader, "x", 202)
                    .stands("new", Role::leader, "y", 900)
                    .forked("x", 148)
                    .facts();
  facts.positions[0].data_until = 148;
  replication.observe(facts);
  EXPECT_EQ(replication.diverged("old", "new"), 0);
  facts.positions[0].data_until = 150;
  replication.observe(facts);
  EXPECT_EQ(replication.diverged("old", "new"), 2);
}

TEST(Replication, TheLossStopsGrowingWhenClientsStopWriting) {
  Replication replication;
  const auto loss_at = [&replication](std::uint64_t position, ClientWrites writes) {
    Facts facts = Look(0, 2)
                      .stands("old", Role::leader, "x", position)
                      .stands("new", Role::leader, "y", 900)
                      .forked("x", 100)
                      .facts();
    facts.positions[0].writes = writes;
    replication.begin();
    replication.observe(facts);
    return replication.diverged("old", "new");
  };
  EXPECT_EQ(loss_at(150, ClientWrites::some), 50);
  EXPECT_EQ(loss_at(160, ClientWrites::none), 60);
  EXPECT_EQ(loss_at(500, ClientWrites::none), 60);
  EXPECT_EQ(loss_at(600, ClientWrites::possible), 500);
}

TEST(Replication, TakesUpAPositionThatWentBack) {
  Story story(redis());
  story.round({pair(0, 1'000'000, 1'000'000)});
  story.round({pair(1000, 10, 10)});  // restored from a backup
  EXPECT_EQ(story.value(kLag), 0);
  story.round({pair(2000, 30, 10)});
  EXPECT_EQ(story.value(kBytes), 20);
  EXPECT_LE(*story.value(kLag), 1.002);
}

TEST(Replication, ADisconnectedReplicaOfARewoundLeaderIsNeverCaughtUp) {
  Story story(redis());
  story.round({pair(0, 5000, 5000)});
  for (std::uint64_t second = 1; second < 100; ++second) {
    story.round({pair(static_cast<double>(second) * 1000, second * 100, 5000, Link::down)});
    ASSERT_GE(story.value(kLag), static_cast<double>(second - 1));
    ASSERT_EQ(story.value(kLowerBound), 1);
    ASSERT_EQ(story.value(kBytes), kNothing);
  }
  story.round({pair(100'000, 10'000, 10'000)});
  EXPECT_EQ(story.value(kLag), 0);
}

TEST(Replication, AConnectedReplicaOfARewoundLeaderHasAnUnknownLag) {
  Story story(redis());
  story.round({pair(0, 5000, 5000)});
  story.round({pair(1000, 100, 5000)});
  EXPECT_EQ(story.value(kLag), kNothing);
  story.round({pair(2000, 200, 200)});
  story.round({pair(3000, 300, 310)});
  EXPECT_EQ(story.value(kLag), 0) << "the replica was only polled later";
}

TEST(Replication, ALinkAloneIsAllThatSomeReplicasTell) {
  Story story(redis());
  for (double t = 0; t < 5000; t += 1000) {
    const Link link = t < 3000 ? Link::up : Link::down;
    story.round({Look(t, t + 2).stands("l", Role::leader, "", 0).stands("r", Role::replica, "", 0, link)});
    EXPECT_EQ(story.value(kLink), link == Link::up ? 1 : 0);
    EXPECT_EQ(story.value(kLag), kNothing);
    EXPECT_EQ(story.value(kBytes), kNothing);
  }
  story.round({pair(6000, 100, 90, Link::up)});
  story.round({Look(7000, 7002)
                   .stands("l", Role::leader, "x", 100)
                   .stands("r", Role::replica, "", 0, Link::down)
                   .reports("l", "r", Role::replica, "x", 90, Link::up)});
  EXPECT_EQ(story.value(kLink), 0) << "its own word";
  EXPECT_EQ(story.value(kBytes), 10) << "its leader's, where it says nothing";
}

TEST(Replication, WhoIsKeptBehindOnPurposeLagsByWhatIsBeyondThat) {
  Story story(redis());
  const auto look = [](double t, double replica, Link link) {
    Look one = pair(t, static_cast<std::uint64_t>(t), static_cast<std::uint64_t>(replica), link);
    one.facts().positions.back().delay = std::chrono::seconds(60);
    return one;
  };
  double t = 0;
  for (; t <= 300'000; t += 1000) {
    story.round({look(t, std::max(0.0, t - 60'000), Link::up)});
    EXPECT_LE(*story.value(kLag), 0.01) << t;
  }
  EXPECT_NEAR(*story.value(kBytes), 60'000, 1) << "what it has not is told as it is";
  const double stopped = t - 60'000;
  for (; t <= 400'000; t += 1000) story.round({look(t, stopped, Link::up)});
  EXPECT_NEAR(*story.value(kLag), 99, 1.1) << "it does not go on applying";
}

TEST(Replication, IsUnknownOnceALeaderThatNobodyAsksHasTakenOver) {
  Story story(redis());
  story.round({Look(0, 2)
                   .leads("a")
                   .follows("b", "a")
                   .stands("a", Role::leader, "log", 9)
                   .stands("b", Role::replica, "log", 9)});
  EXPECT_EQ(story.value("replication_lag_seconds{member=b}"), 0);
  story.round(
      {Look(60'000, 60'002).silent("a").follows("b", "a").hearing().stands("b", Role::replica, "log", 8)});
  EXPECT_EQ(story.value("replication_lag_is_lower_bound{member=b}"), 1);
  story.round(
      {Look(65'000, 65'002).silent("a").follows("b", "z").hearing().stands("b", Role::replica, "log", 8)});
  EXPECT_FALSE(story.value("replication_lag_seconds{member=b}"));
}

/// The leader writes one byte a millisecond for a minute. The replica's positions are at most `applied` and
/// `received`.
std::string locate(std::uint64_t applied, std::optional<std::uint64_t> received, Nanoseconds delay = {}) {
  Story story(redis());
  for (std::uint64_t t = 0; t <= 60'000; t += 1000) {
    auto look = pair(static_cast<double>(t), t, std::min(t, applied));
    story.round(
        {look.delayed(delay).received(received.transform([t](auto most) { return std::min(t, most); }))});
  }
  std::string out;
  for (const std::string place : {"unreceived", "unapplied"}) {
    if (story.value("replication_lag_location{member=r,part=" + place + "}")) out += place + " ";
  }
  return out;
}

TEST(Replication, LocatesTheLagBeforeOrAfterTheReceiver) {
  EXPECT_EQ(locate(5000, 60'000), "unapplied ");
  EXPECT_EQ(locate(5000, 5000), "unreceived ");
  EXPECT_EQ(locate(5000, 30'000), "unreceived unapplied ");
  EXPECT_EQ(locate(5000, 5100), "unreceived ") << "a part of a record cannot be applied";
  EXPECT_EQ(locate(5000, 5000 + 25'000, std::chrono::seconds(25)), "unreceived ") << "the delay is intended";
  EXPECT_EQ(locate(5000, kNothing), "");
  EXPECT_EQ(locate(55'000, 60'000), "");
}

}  // namespace
}  // namespace qw::signals
