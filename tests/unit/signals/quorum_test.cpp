#include "probes/signals/leadership/quorum.hpp"

#include <gtest/gtest.h>

#include "story.hpp"

namespace qw::signals {
namespace {

constexpr auto kNothing = std::nullopt;

TEST(Quorum, CountsHowManyVotersMayFail) {
  struct Case {
    std::string_view name;
    Look look;
    double members, tolerated, two;
  };
  const auto look = [] { return Look(0, 2); };
  const Case cases[] = {
      {"one of three is down", look().leads("a", 1).follows("b", "a", 1).silent("c").counts_voters("a", 3), 3,
       0, 0},
      {"two of three are down", look().leads("a", 1).silent("b").silent("c").counts_voters("a", 3), 3, -1, 0},
      {"one of three follows nobody",
       look().leads("a", 1).follows("b", "a", 1).has_no_leader("c", 4).counts_voters("a", 3), 3, 0, 0},
      {"an election: all three can vote",
       look().has_no_leader("a", 1).has_no_leader("b", 1).has_no_leader("c", 1).counts_voters("a", 3), 3, 1,
       0},
      {"two voters tolerate nothing", look().leads("a", 1).follows("b", "a", 1).counts_voters("a", 2), 2, 0,
       1},
      {"one voter", look().leads("a", 1).counts_voters("a", 1), 1, 0, 0},
      {"the leader's view counts, not the others'",
       look().leads("a", 1).follows("b", "a", 1).silent("c").counts_voters("a", 3).counts_voters("b", 5), 3,
       0, 0},
      {"without a leader most members' view counts",
       look()
           .has_no_leader("a", 1)
           .has_no_leader("b", 1)
           .has_no_leader("c", 1)
           .counts_voters("a", 5)
           .counts_voters("b", 3)
           .counts_voters("c", 3),
       3, 1, 0},
      {"witnesses count when they answer",
       look()
           .leads("r", {}, "x")
           .without_vote()
           .witnesses("s1", "r", 0)
           .witnesses("s2", "r", 0)
           .witnesses("s3", "q", 0),
       3, 1, 0},
      {"five voters",
       look()
           .leads("a", 1)
           .follows("b", "a", 1)
           .follows("c", "a", 1)
           .follows("d", "a", 1)
           .follows("e", "a", 1)
           .counts_voters("a", 5),
       5, 2, 0},
  };
  for (const auto& one : cases) {
    Story story(etcd());
    story.round({one.look});
    EXPECT_EQ(story.value("quorum_members"), one.members) << one.name;
    EXPECT_EQ(story.value("quorum_failures_tolerated"), one.tolerated) << one.name;
    EXPECT_EQ(story.value("quorum_two_members"), one.two) << one.name;
  }
}

TEST(Quorum, DoesNotTakeAMemberThatMayNotNameItsLeaderForADeadOne) {
  Story story(etcd());
  story.round({Look(0, 2).leads("a", 7).keeps_its_leader_to_itself("b").keeps_its_leader_to_itself("c")});
  EXPECT_EQ(story.value("leaders"), 1);
  EXPECT_EQ(story.value("quorum_members"), 3);
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
  // They may well follow somebody.
  story.round({Look(1000, 1002).silent("a").keeps_its_leader_to_itself("b").keeps_its_leader_to_itself("c")});
  EXPECT_EQ(story.value("leaders"), kNothing);
  story.round({Look(2000, 2002)
                   .follows("a", "x", 8)
                   .keeps_its_leader_to_itself("b")
                   .keeps_its_leader_to_itself("c")});
  EXPECT_EQ(story.value("leaders"), kNothing);
}

TEST(Quorum, IsNoneWhereNobodyVotes) {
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

TEST(Quorum, VotersThatNobodyAsksAreCountedAsTheirLeaderHearsThem) {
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
  Look look(0, 2);
  look.has_no_leader("a", 7).counts_voters("a", 5).silent("b").silent("c").silent("d");
  story.round({look});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), -1);
}

// Two of the first three members were replaced by others, and the configuration was not.
TEST(Quorum, IsNotKnownToWhoAsksAFollowerOfAStrangerAlone) {
  Story story(etcd());
  story.round({Look(0, 2).follows("a", "id:7", 7).hearing().counts_voters("a", 3).silent("b").silent("c")});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
  EXPECT_EQ(story.value("leader_absent_seconds"), 0);
  story.round({Look(5000, 5002).has_no_leader("a", 8).counts_voters("a", 3).silent("b").silent("c")});
  EXPECT_NEAR(*story.value("leader_absent_seconds"), 5.003, 1e-9) << "the stranger is gone, and it votes";
}

TEST(Quorum, AVoterThatOnlyTheMonitorCannotReachLives) {
  Story story(etcd());
  const auto look = [](double t, unsigned heard) {
    return Look(t, t + 2).leads("a", 7).follows("b", "a", 7).silent("c").counts_voters("a", 3, heard);
  };
  story.round({led_by(0)});
  story.round({look(1000, 3)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0) << "it may have died since the leader last heard it";
  story.round({look(5000, 3)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 1);
  story.round({look(6000, 2)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0);
}

TEST(Quorum, ALeaderThatNobodyAsksOrReachesIsHeardByThoseThatFollowIt) {
  Story story(etcd());
  const auto look = [](double t, std::string_view leader, unsigned voters, unsigned heard) {
    Look out(t, t + 2);
    for (const std::string_view member : {"b", "c"})
      out.follows(member, leader, 7).hearing().counts_voters(member, voters, heard);
    return out;
  };
  story.round({look(0, "id:7", 5, 5)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 2);
  story.round({look(1000, "id:7", 5, 3)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0);

  Story cut_off(etcd());
  cut_off.round({led_by(0)});
  cut_off.round({look(9000, "a", 3, 3).silent("a")});
  EXPECT_EQ(cut_off.value("quorum_failures_tolerated"), 1) << "only the monitor does not reach it";
  cut_off.round({look(10'000, "a", 3, 2).silent("a")});
  EXPECT_EQ(cut_off.value("quorum_failures_tolerated"), 0);
}

TEST(Quorum, AVoterThatAnswersTheMonitorAloneIsNoneToCountOn) {
  Story story(etcd());
  story.round({Look(0, 2).leads("a", 7).follows("b", "a", 7).has_no_leader("c", 7).counts_voters("a", 3, 2)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0);
}

TEST(Quorum, IsNotLostWhileAVoterHearsFromALeaderThatOnlyWeCannotReach) {
  Story story(etcd());
  story.round({Look(0, 2).leads("a", 7).follows("b", "a", 7).follows("c", "a", 7)});
  story.round({Look(9000, 9002).silent("a").silent("c").follows("b", "a", 7).hearing()});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), kNothing);
  story.round({Look(14'000, 14'002).silent("a").silent("c").has_no_leader("b", 7)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), -1);
}

/// What three Sentinels say: how many of themselves each hears from; nothing: it watches no primary; -1: it
/// is silent.
Look sentinels(double t, std::initializer_list<std::optional<int>> heard) {
  Look look(t, t + 2);
  look.leads("r1", {}, "x").without_vote();
  int number = 0;
  for (const auto& from : heard) {
    const auto name = "s" + std::to_string(++number);
    if (!from) {
      look.abstains(name);
    } else if (*from < 0) {
      look.silent(name);
    } else {
      look.witnesses(name, "r1", 0).counts_voters(name, 3, static_cast<unsigned>(*from));
    }
  }
  return look;
}

TEST(Quorum, OfWitnessesIsTheLargestGroupThatHearEachOther) {
  struct Case {
    std::string_view name;
    Look look;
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
  for (const auto& one : cases) {
    Story story(redis());
    story.round({sentinels(0, {3, 3, 3})});
    story.round({sentinels(59'000, {3, 3, 3})});
    story.round({one.look});
    EXPECT_EQ(story.value("quorum_failures_tolerated"), one.tolerated) << one.name;
    EXPECT_EQ(story.value("quorum_members"), 3) << one.name;
  }
}

TEST(Quorum, ThatIsSetAboveTheMajorityToleratesLess) {
  Story story(redis());
  auto look = Look(0, 2).leads("primary").without_vote();
  for (const auto* sentinel : {"s1", "s2", "s3"}) {
    look.witnesses(sentinel, "primary", 1).counts_voters(sentinel, 3, 3).facts().memberships.back().quorum =
        3;
  }
  story.round({look});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), 0);
  EXPECT_EQ(story.value("quorum_needed_members"), 3);
}

}  // namespace
}  // namespace qw::signals
