#include "probes/signals/leadership/quorum.hpp"

#include <gtest/gtest.h>

#include "story.hpp"

namespace qw::signals {
namespace {

constexpr auto kNothing = std::nullopt;

TEST(Quorum, UnreachableMembersWithoutARoleDoNotEnlargeAKnownConfiguration) {
  Story alone(etcd());
  alone.round({Look(0, 2).leads("controller", 1).counts_voters("controller", 1)});
  alone.round({Look(5000, 5002).silent("controller").silent("broker")});
  EXPECT_EQ(alone.value("quorum_members"), 1);
  EXPECT_EQ(alone.value("quorum_failures_tolerated"), -1);

  Story three(etcd());
  three.round({Look(0, 2).leads("a", 1).follows("b", "a", 1).follows("c", "a", 1).counts_voters("a", 3)});
  three.round({Look(5000, 5002).silent("a").silent("broker").has_no_leader("b", 2).has_no_leader("c", 2)});
  EXPECT_EQ(three.value("quorum_members"), 3);
  EXPECT_EQ(three.value("quorum_failures_tolerated"), 0);
}

TEST(Quorum, CountsHowManyVotersMayFail) {
  struct Case {
    std::string_view name;
    Look poll;
    double members, tolerated, two;
  };
  const auto poll = [] { return Look(0, 2); };
  const Case cases[] = {
      {"one of three is down", poll().leads("a", 1).follows("b", "a", 1).silent("c").counts_voters("a", 3), 3,
       0, 0},
      {"two of three are down", poll().leads("a", 1).silent("b").silent("c").counts_voters("a", 3), 3, -1, 0},
      {"one of three follows nobody",
       poll().leads("a", 1).follows("b", "a", 1).has_no_leader("c", 4).counts_voters("a", 3), 3, 0, 0},
      {"an election: all three can vote",
       poll().has_no_leader("a", 1).has_no_leader("b", 1).has_no_leader("c", 1).counts_voters("a", 3), 3, 1,
       0},
      {"two voters tolerate nothing", poll().leads("a", 1).follows("b", "a", 1).counts_voters("a", 2), 2, 0,
       1},
      {"one voter", poll().leads("a", 1).counts_voters("a", 1), 1, 0, 0},
      {"the leader's view counts, not the others'",
       poll().leads("a", 1).follows("b", "a", 1).silent("c").counts_voters("a", 3).counts_voters("b", 5), 3,
       0, 0},
      {"without a leader most members' view counts",
       poll()
           .has_no_leader("a", 1)
           .has_no_leader("b", 1)
           .has_no_leader("c", 1)
           .counts_voters("a", 5)
           .counts_voters("b", 3)
           .counts_voters("c", 3),
       3, 1, 0},
      {"witnesses count when they answer",
       poll()
           .leads("r", {}, "x")
           .without_vote()
           .witnesses("s1", "r", 0)
           .witnesses("s2", "r", 0)
           .witnesses("s3", "q", 0),
       3, 1, 0},
      {"five voters",
       poll()
           .leads("a", 1)
           .follows("b", "a", 1)
           .follows("c", "a", 1)
           .follows("d", "a", 1)
           .follows("e", "a", 1)
           .counts_voters("a", 5),
       5, 2, 0},
  };
  for (const auto& test_case : cases) {
    Story story(etcd());
    story.round({test_case.poll});
    EXPECT_EQ(story.value("quorum_members"), test_case.members) << test_case.name;
    EXPECT_EQ(story.value("quorum_failures_tolerated"), test_case.tolerated) << test_case.name;
    EXPECT_EQ(story.value("quorum_two_members"), test_case.two) << test_case.name;
  }
}

TEST(Quorum, DoesNotTakeAMemberThatMayNotNameItsLeaderForADeadOne) {
  Story story(etcd());
  story.round({Look(0, 2).leads("a", 7).keeps_its_leader_to_itself("b").keeps_its_leader_to_itself("c")});
  EXPECT_EQ(story.value("leaders"), 1);
  EXPECT_EQ(story.value("quorum_members"), 3);
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
  // They may be following a leader.
  story.round({Look(1000, 1002).silent("a").keeps_its_leader_to_itself("b").keeps_its_leader_to_itself("c")});
  EXPECT_EQ(story.value("leaders"), kNothing);
  story.round({Look(2000, 2002)
                   .follows("a", "x", 8)
                   .keeps_its_leader_to_itself("b")
                   .keeps_its_leader_to_itself("c")});
  EXPECT_EQ(story.value("leaders"), kNothing);
}

TEST(Quorum, IsAbsentWithoutVoters) {
  Story story(redis());
  story.round({Look(0, 1).leads("r1", {}, "x").without_vote().follows("r2", "r1").without_vote()});
  EXPECT_EQ(story.value("quorum_members"), kNothing);
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
}

/// One leads, two more of the five voters are configured and follow it.
Look three_of_five(double t, std::optional<unsigned> heard) {
  return Look(t, t + 2)
      .leads("a", 7)
      .follows("b", "a", 7)
      .hearing()
      .follows("c", "a", 7)
      .hearing()
      .counts_voters("a", 5, heard);
}

TEST(Quorum, UnprobedVotersAreCountedByTheLeadersContacts) {
  Story story(etcd());
  story.round({three_of_five(0, 5)});
  EXPECT_EQ(story.value("quorum_members"), 5);
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 2);
  story.round({three_of_five(5000, 4)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 1);
  story.round({three_of_five(10'000, {})});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing) << "nobody tells how the other two are";
}

TEST(Quorum, IsLostForCertainWhereEvenTheUnknownVotersAreTooFew) {
  Story story(etcd());
  Look poll(0, 2);
  poll.has_no_leader("a", 7).counts_voters("a", 5).silent("b").silent("c").silent("d");
  story.round({poll});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), -1);
}

// Two of the first three members were replaced by others, and the configuration was not.
TEST(Quorum, IsUnknownFromOneFollowerOfAnUnconfiguredLeader) {
  Story story(etcd());
  story.round({Look(0, 2).follows("a", "id:7", 7).hearing().counts_voters("a", 3).silent("b").silent("c")});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
  EXPECT_EQ(story.value("leader_absent_seconds"), 0);
  story.round({Look(5000, 5002).has_no_leader("a", 8).counts_voters("a", 3).silent("b").silent("c")});
  EXPECT_NEAR(*story.value("leader_absent_seconds"), 5.003, 1e-9) << "the stranger is gone, and it votes";
}

TEST(Quorum, AVoterThatOnlyTheMonitorCannotReachLives) {
  Story story(etcd());
  const auto poll = [](double t, unsigned heard) {
    return Look(t, t + 2).leads("a", 7).follows("b", "a", 7).silent("c").counts_voters("a", 3, heard);
  };
  story.round({led_by(0)});
  story.round({poll(1000, 3)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0) << "it may have died since the leader last heard it";
  story.round({poll(5000, 3)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 1);
  story.round({poll(6000, 2)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0);
}

TEST(Quorum, AnUnprobedOrUnreachableLeaderIsConfirmedByItsFollowers) {
  Story story(etcd());
  const auto poll = [](double t, std::string_view leader, unsigned voters, unsigned heard) {
    Look out(t, t + 2);
    for (const std::string_view member : {"b", "c"})
      out.follows(member, leader, 7).hearing().counts_voters(member, voters, heard);
    return out;
  };
  story.round({poll(0, "id:7", 5, 5)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 2);
  story.round({poll(1000, "id:7", 5, 3)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0);

  Story cut_off(etcd());
  cut_off.round({led_by(0)});
  cut_off.round({poll(9000, "a", 3, 3).silent("a")});
  EXPECT_EQ(cut_off.value("quorum_failures_tolerated"), 1) << "only the monitor does not reach it";
  cut_off.round({poll(10'000, "a", 3, 2).silent("a")});
  EXPECT_EQ(cut_off.value("quorum_failures_tolerated"), 0);
}

TEST(Quorum, AVoterThatAnswersTheMonitorAloneIsNoneToCountOn) {
  Story story(etcd());
  story.round({Look(0, 2).leads("a", 7).follows("b", "a", 7).has_no_leader("c", 7).counts_voters("a", 3, 2)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0);
}

TEST(Quorum, IsNotLostWhileOnlyTheDaemonCannotReachTheLeader) {
  Story story(etcd());
  story.round({Look(0, 2).leads("a", 7).follows("b", "a", 7).follows("c", "a", 7)});
  story.round({Look(9000, 9002).silent("a").silent("c").follows("b", "a", 7).hearing()});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
  story.round({Look(14'000, 14'002).silent("a").silent("c").has_no_leader("b", 7)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), -1);
}

/// The number of Sentinels that each of three is in contact with. Unset: it monitors no primary. -1: it is
/// unreachable.
Look sentinels(double t, std::initializer_list<std::optional<int>> heard) {
  Look poll(t, t + 2);
  poll.leads("r1", {}, "x").without_vote();
  int number = 0;
  for (const auto& from : heard) {
    const auto name = "s" + std::to_string(++number);
    if (!from) {
      poll.abstains(name);
    } else if (*from < 0) {
      poll.silent(name);
    } else {
      poll.witnesses(name, "r1", 0).counts_voters(name, 3, static_cast<unsigned>(*from));
    }
  }
  return poll;
}

TEST(Quorum, OfWitnessesIsTheLargestConnectedGroup) {
  struct Case {
    std::string_view name;
    Look poll;
    double tolerated;
  };
  constexpr std::nullopt_t kWatchesNothing = std::nullopt;
  const Case cases[] = {
      {"all hear all", sentinels(60'000, {3, 3, 3}), 1},
      {"nobody hears anybody", sentinels(60'000, {1, 1, 1}), -1},
      {"one is cut off", sentinels(60'000, {2, 2, 1}), 0},
      {"one watches nothing, and the others count it", sentinels(60'000, {3, 3, kWatchesNothing}), 0},
      {"one watches nothing, at an address that the others do not know",
       sentinels(60'000, {2, 2, kWatchesNothing}), 0},
      {"one watches nothing, another has just died", sentinels(60'000, {3, -1, kWatchesNothing}), -1},
      {"the same when the last one has noticed", sentinels(60'000, {2, -1, kWatchesNothing}), -1},
      {"none watches anything", sentinels(60'000, {kWatchesNothing, kWatchesNothing, kWatchesNothing}), -2},
  };
  for (const auto& test_case : cases) {
    Story story(redis());
    story.round({sentinels(0, {3, 3, 3})});
    story.round({sentinels(59'000, {3, 3, 3})});
    story.round({test_case.poll});
    EXPECT_EQ(story.value("quorum_failures_tolerated"), test_case.tolerated) << test_case.name;
    EXPECT_EQ(story.value("quorum_members"), 3) << test_case.name;
  }
}

TEST(Quorum, ThatIsSetAboveTheMajorityToleratesLess) {
  Story story(redis());
  auto poll = Look(0, 2).leads("primary").without_vote();
  for (const auto* sentinel : {"s1", "s2", "s3"}) {
    poll.witnesses(sentinel, "primary", 1).counts_voters(sentinel, 3, 3).facts().memberships.back().quorum =
        3;
  }
  story.round({poll});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0);
  EXPECT_EQ(story.value("quorum_needed_members"), 3);
}

bool has_quorum_gap(Story& story) {
  std::vector<Warning> warnings;
  story.judgement().add_gaps(warnings);
  return std::ranges::count(warnings, "membership", &Warning::part) > 0;
}

TEST(Quorum, UnlistedVotersAreAGapOnlyIfTheyHideTheQuorum) {
  Story story(etcd());
  story.round({three_of_five(0, {})});
  EXPECT_FALSE(has_quorum_gap(story)) << "the listed voters are a majority";
  story.round({Look(5000, 5002).leads("a", 7).follows("b", "a", 7).silent("c").counts_voters("a", 5, 4)});
  EXPECT_FALSE(has_quorum_gap(story)) << "the leader reports the others";
  story.round({Look(9000, 9002).has_no_leader("a", 7).has_no_leader("b", 7).silent("c")});
  EXPECT_TRUE(has_quorum_gap(story));
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
  EXPECT_GT(story.value("leader_absent_seconds"), 0) << "the outage is still reported";
}

Look primary_listing_replicas(double t, std::string_view name) {
  auto poll = Look(t, t + 2).leads(name, {}, name).without_vote();
  poll.facts().claims.back().lists_replicas = true;
  return poll;
}

TEST(Quorum, IsUnknownAfterTheOnlyListedSentinelFailsWithThePrimary) {
  Story story(redis());
  story.round({sentinels(0, {3}).follows("r2", "r1").without_vote()});
  story.round({primary_listing_replicas(30'000, "r2").silent("r1").silent("s1")});
  EXPECT_EQ(story.value("quorum_members"), 3);
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
  EXPECT_EQ(story.value("leader_isolated{member=r2}"), kNothing);
  EXPECT_TRUE(has_quorum_gap(story));
}

TEST(Quorum, UnlistedSentinelsDoNotHideAnIsolatedPrimary) {
  Story story(redis());
  story.round({sentinels(0, {3}).follows("r2", "r1").without_vote().follows("r3", "r1").without_vote()});
  story.round({primary_listing_replicas(30'000, "r1").silent("r2").silent("r3").silent("s1")});
  EXPECT_EQ(story.value("leader_isolated{member=r1}"), 1);
}

TEST(Quorum, ALoneVoterThatStillNamesItsDeadLeaderIsNoMajority) {
  Story story(etcd());
  story.round({Look(0, 2).follows("a", "b", 7).silent("b").silent("c")});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), -1);
}

}  // namespace
}  // namespace qw::signals
