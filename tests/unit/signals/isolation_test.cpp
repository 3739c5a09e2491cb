#include <gtest/gtest.h>

#include "tests/unit/signals/story.hpp"

namespace qw::signals {
namespace {

const std::string kIsolatedA = "leader_isolated{member=a:1}";

/// The primary a:1, at `position`. It lists its replicas unless `lists` is false.
Look primary_at(double sent, std::uint64_t position, bool lists = true) {
  Look poll(sent, sent + 2);
  poll.leads("a:1", {}, "run").without_vote().stands("a:1", Role::leader, "h", position);
  poll.facts().claims.back().lists_replicas = lists;
  return poll;
}

Look& acknowledged(Look& poll, std::string_view replica, std::uint64_t position) {
  return poll.reports("a:1", replica, Role::replica, "h", position, Link::up);
}

Look& refusing(Look& poll, std::string_view member) {
  poll.silent(member).facts().unanswered.back().error = Error(ErrorKind::refused, "connection refused");
  return poll;
}

Look replicated(double sent, std::uint64_t position, bool lists = true) {
  auto poll = primary_at(sent, position, lists);
  for (const std::string_view replica : {"b:1", "c:1"}) {
    poll.follows(replica, "a:1").without_vote().hearing();
    if (lists) acknowledged(poll, replica, position);
  }
  return poll;
}

/// Both replicas time out, and the primary lists them at `theirs`.
Look replicas_unreachable(double sent, std::uint64_t position, std::uint64_t theirs) {
  auto poll = primary_at(sent, position);
  for (const std::string_view replica : {"b:1", "c:1"}) acknowledged(poll, replica, theirs).silent(replica);
  return poll;
}

Look& with_sentinels(Look& poll, std::initializer_list<std::string_view> responding, unsigned heard,
                     std::string_view named = "a:1") {
  for (const std::string_view sentinel : {"a:2", "b:2", "c:2"}) {
    if (std::ranges::find(responding, sentinel) == responding.end()) {
      poll.silent(sentinel);
    } else {
      poll.witnesses(sentinel, named, 1).counts_voters(sentinel, 3, heard);
    }
  }
  return poll;
}

TEST(Isolation, APrimaryWhoseReplicasStopAcknowledgingIsIsolated) {
  Story story(redis());
  story.round({replicated(0, 100)});
  story.round({replicas_unreachable(5'000, 200, 150)});
  EXPECT_FALSE(story.value(kIsolatedA)) << "the replicas have advanced since the last round";
  story.round({replicas_unreachable(10'000, 300, 150)});
  EXPECT_EQ(story.value(kIsolatedA), 1);
  story.round({replicated(15'000, 400)});
  EXPECT_FALSE(story.value(kIsolatedA));
}

TEST(Isolation, ReplicasThatOnlyTheDaemonHasLostDoNotCount) {
  Story story(redis());
  story.round({replicated(0, 100)});
  for (unsigned round = 1; round < 5; ++round) {
    story.round({replicas_unreachable(5'000.0 * round, 200 * round, 200 * round - 10)});
    EXPECT_FALSE(story.value(kIsolatedA));
  }
}

TEST(Isolation, StoppedReplicasCannotBePromoted) {
  Story story(redis());
  story.round({replicated(0, 100)});
  auto poll = primary_at(5'000, 200);
  story.round({refusing(refusing(poll, "b:1"), "c:1")});
  EXPECT_FALSE(story.value(kIsolatedA));
  EXPECT_EQ(story.split_brain("unfenced"), 0);
}

TEST(Isolation, ARebootOfOneReplicaIsQuiet) {
  Story three(redis());
  three.round({replicated(0, 100)});
  three.round({primary_at(5'000, 200).silent("b:1").has_no_leader("c:1").without_vote()});
  EXPECT_FALSE(three.value(kIsolatedA));
  Story pair(redis());
  pair.round({primary_at(0, 100).follows("b:1", "a:1").without_vote()});
  pair.round({primary_at(5'000, 200).silent("b:1")});
  EXPECT_FALSE(pair.value(kIsolatedA));
  EXPECT_EQ(pair.value("leader_unfenced{member=a:1}"), 1) << "Prometheus can still find a second leader";
}

TEST(Isolation, APartitionOlderThanTheDaemonIsFound) {
  Story story(redis());
  story.round({primary_at(0, 100).silent("b:1").silent("c:1")});
  EXPECT_EQ(story.value(kIsolatedA), 1);
  Story firewalled(redis());
  auto poll = primary_at(0, 100);
  firewalled.round({acknowledged(acknowledged(poll, "x", 100), "y", 100).silent("b:1").silent("c:1")});
  EXPECT_FALSE(firewalled.value(kIsolatedA));
}

TEST(Isolation, WithoutAListOfReplicasItIsDetectedOnlyOnTheLeadersHost) {
  for (const std::string_view own_host : {"", "b", "a"}) {
    auto traits = redis();
    traits.own_host = own_host;
    Story story(traits);
    story.round({replicated(0, 100, false)});
    story.round({primary_at(5'000, 200, false).silent("b:1").silent("c:1")});
    EXPECT_EQ(story.value(kIsolatedA).has_value(), own_host == "a") << own_host;
  }
}

TEST(Isolation, SentinelsDecideWhatTheMajorityIs) {
  for (const bool sentinels_lost : {true, false}) {
    Story story(redis());
    auto healthy = replicated(0, 100);
    story.round({with_sentinels(healthy, {"a:2", "b:2", "c:2"}, 3)});
    auto cut = primary_at(5'000, 200).silent("b:1").silent("c:1");
    story.round({sentinels_lost ? with_sentinels(cut, {"a:2"}, 1) : with_sentinels(cut, {"a:2", "b:2"}, 2)});
    EXPECT_EQ(story.value(kIsolatedA).has_value(), sentinels_lost);
  }
}

TEST(Isolation, LostSentinelsAloneAreALostQuorum) {
  Story story(redis());
  auto healthy = replicated(0, 100);
  story.round({with_sentinels(healthy, {"a:2", "b:2", "c:2"}, 3)});
  auto cut = replicated(5'000, 200);
  story.round({with_sentinels(cut, {"a:2"}, 1)});
  EXPECT_EQ(story.value("quorum_failures_tolerated"), -1);
  EXPECT_FALSE(story.value(kIsolatedA));
  EXPECT_EQ(story.split_brain("unfenced"), 0) << "a Sentinel cannot be a second leader";
}

TEST(Isolation, SentinelsThatNameAnUnreachablePrimaryOutvoteTheOldOne) {
  Story story(redis());
  auto poll = primary_at(0, 100).silent("b:1");
  for (auto& claim : with_sentinels(poll, {"b:2", "c:2"}, 2, "b:1").facts().claims)
    claim.hears_leader = claim.follows.has_value();
  story.round({poll});
  EXPECT_EQ(story.value(kIsolatedA), 1);
}

TEST(Isolation, APromotedReplicaIsNotOutvotedBySentinelsThatHaveLostTheOldPrimary) {
  Story story(redis());
  auto poll = primary_at(0, 100).silent("b:1");
  story.round({with_sentinels(poll, {"b:2", "c:2"}, 2, "b:1")});
  EXPECT_FALSE(story.value(kIsolatedA));
}

TEST(Isolation, AClusterViewDecidesIfThereIsOne) {
  const auto isolated = [](unsigned alive, std::optional<bool> accepts_writes) {
    Story story(redis());
    auto poll = primary_at(0, 100, false).silent("b:1").silent("c:1");
    poll.facts().views.push_back({.member = "a:1",
                                  .asked = asked(0, 2),
                                  .alive = alive,
                                  .nodes = 3,
                                  .accepts_writes = accepts_writes});
    story.round({poll});
    return story.value(kIsolatedA).has_value();
  };
  EXPECT_TRUE(isolated(1, std::nullopt));
  EXPECT_FALSE(isolated(1, false));
  EXPECT_FALSE(isolated(3, true));
}

TEST(Isolation, ALeaderThatCannotWriteAloneIsNotReported) {
  Story raft(etcd());
  raft.round({primary_at(0, 100).silent("b:1").silent("c:1")});
  EXPECT_FALSE(raft.value(kIsolatedA));
  EXPECT_FALSE(raft.value("leader_unfenced{member=a:1}"));
  Story story(redis());
  auto poll = primary_at(0, 100).silent("b:1").silent("c:1");
  poll.facts().claims.back().fences_itself = true;
  story.round({poll});
  EXPECT_FALSE(story.value(kIsolatedA));
}

TEST(Isolation, AProvenSplitBrainTakesItsPlace) {
  Story story(redis());
  for (const double sent : {0.0, 20'000.0, 40'000.0})
    story.round({primary_at(sent, 100).leads("b:1", {}, "other").without_vote().silent("c:1")});
  story.round({primary_at(45'000, 100).silent("b:1").silent("c:1")});
  EXPECT_EQ(story.split_brain("unfenced"), 1);
  EXPECT_FALSE(story.value(kIsolatedA));
}

TEST(Isolation, ASplitBrainIsNotRuledOutWhileAPossibleLeaderIsUnreachable) {
  for (const auto& traits : {redis(), etcd()}) {
    Story story(traits);
    story.round({led_by(0)});
    story.round({Look(5'000, 5'002).leads("a", 7).follows("b", "a", 7).silent("c")});
    for (const auto* kind : {"fenced", "unfenced", "identity"})
      EXPECT_EQ(story.split_brain(kind), -1) << kind;
    EXPECT_EQ(story.value("split_brain_unchecked{member=c}"), 1);
    story.round({led_by(10'000)});
    EXPECT_EQ(story.split_brain("unfenced"), 0);
    EXPECT_FALSE(story.value("split_brain_unchecked{member=c}"));
  }
}

TEST(Isolation, AMemberThatRefusesTheDaemonMayLeadWhileItFeedsAReplica) {
  for (const bool is_streaming : {true, false}) {
    Story story(redis());
    auto poll = Look(0, 2).leads("a").follows("b", "c").silent("c");
    poll.facts().claims.back().hears_leader = is_streaming;
    poll.facts().unanswered.back().error = Error(ErrorKind::refused, "connection refused");
    story.round({poll});
    EXPECT_EQ(story.value("split_brain_unchecked{member=c}").has_value(), is_streaming);
  }
}

TEST(Isolation, AnUnreachableBrokerIsNoControllerOnceAllVotersAreKnown) {
  Story story(etcd());
  story.round({led_by(0).silent("broker")});
  EXPECT_EQ(story.split_brain("fenced"), 0);
}

TEST(Isolation, ClustersWithoutALeaderAreUncheckedToo) {
  Story story(redis());
  Look poll(0, 2);
  poll.silent("b").facts().views.push_back({.member = "a", .asked = asked(0, 2), .accepts_writes = true});
  story.round({poll});
  EXPECT_EQ(story.split_brain("unfenced"), -1);
  EXPECT_EQ(story.value("split_brain_unchecked{member=b}"), 1);
}

}  // namespace
}  // namespace qw::signals
