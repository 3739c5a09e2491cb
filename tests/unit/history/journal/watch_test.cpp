#include "daemon/history/journal/watch.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>

#include "daemon/core/model/tuning.hpp"
#include "daemon/history/journal/incident_record.hpp"
#include "daemon/history/journal/problem_record.hpp"
#include "tests/unit/history/journal/rounds.hpp"

namespace qw::journal {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

/// A cluster of three that is well.
Rounds& well(Rounds& rounds, std::string_view leader = "a:1", double epoch = 7) {
  for (const std::string_view member : {"a:1", "b:1", "c:1"})
    rounds.say("leader_claim", member == leader ? 1 : 0, {{"member", member}});
  rounds.say("leaders", 1).say("leader_epoch", epoch).say("leader_views", 1).say("leader_absent_seconds", 0);
  for (const std::string_view kind : {"fenced", "unfenced", "identity"})
    rounds.say("split_brain", 0, {{"kind", kind}});
  return rounds.say("quorum_members", 3).say("quorum_failures_tolerated", 1);
}
Rounds& elections(Rounds& rounds, double planned, double unplanned, double failed = 0, double unknown = 0) {
  rounds.say("leader_elections_total", planned, {{"cause", "planned"}});
  rounds.say("leader_elections_total", unplanned, {{"cause", "unplanned"}});
  rounds.say("leader_elections_total", unknown, {{"cause", "unknown"}});
  return rounds.say("leader_elections_total", failed, {{"cause", "failed"}});
}

TEST(Watch, APreparedRoundGivesTheSameEvents) {
  JudgedWatch prepared, plain;
  Rounds rounds;
  std::size_t events = 0;
  for (int i = 0; i < 8; ++i) {
    if (i % 4 == 2) {
      rounds.say("leader_absent_seconds", 12);
    } else {
      well(rounds, i < 4 ? "a:1" : "b:1", 7 + (i / 4));
    }
    const auto round = elections(rounds, 5, 3 + (i / 4)).good(5 * i);
    prepared.preparation(round)();
    const auto expected = words(plain.on_round(round));
    EXPECT_EQ(words(prepared.on_round(round)), expected) << "round " << i;
    events += expected.size();
  }
  EXPECT_GE(events, 5U);
}

TEST(Watch, AFirstRoundHasConditionsAndNothingThatHappened) {
  JudgedWatch watch;
  Rounds rounds;
  elections(well(rounds), 5, 3, 1).say("leader_epoch_regressions_total", 2);
  EXPECT_THAT(watch.on_round(rounds.good(0)), IsEmpty());
  Rounds other("etcd", "two");
  elections(other, 5, 3).say("leader_absent_seconds", 12);
  EXPECT_THAT(words(watch.on_round(other.good(0))), ElementsAre("began no_leader"));
  ASSERT_EQ(watch.conditions().size(), 1U);
  EXPECT_EQ(std::chrono::round<std::chrono::seconds>(watch.conditions()[0].since), wall(-12));
}

TEST(Watch, LagEventsFollowTheConfiguredThresholds) {
  auto tuning = std::make_shared<Tuning>();
  tuning->thresholds[Threshold::replication_lag] = 120;
  tuning->thresholds[Threshold::replication_lag_critical] = 200;
  tuning->thresholds[Threshold::consumer_lag_critical] = 200;
  JudgedWatch watch;
  Rounds rounds;
  const auto at_lag = [&](int second, double lag) {
    rounds.say("replication_lag_seconds", lag, {{"member", "b:1"}});
    auto round = rounds.say("consumer_lag_seconds", lag, {{"topic", "jobs"}}).good(second);
    round.tuning = tuning;
    return words(watch.on_round(round));
  };
  EXPECT_THAT(at_lag(0, 100), IsEmpty());
  EXPECT_THAT(at_lag(60, 150), ElementsAre("began lag b:1"));
  EXPECT_THAT(at_lag(120, 250), UnorderedElementsAre("happened lag b:1", "began consumer_lag jobs"));
  for (const auto& condition : watch.conditions()) EXPECT_EQ(condition.severity, Severity::critical);
  EXPECT_THAT(at_lag(180, 190), ElementsAre("ended consumer_lag jobs")) << "it ends with its alert";
  EXPECT_THAT(at_lag(240, 70), ElementsAre("happened lag b:1")) << "the reported warning needs a calm period";
  EXPECT_THAT(at_lag(300, 70), ElementsAre("ended lag b:1"));
}

TEST(Watch, AnElectionIsToldWithItsCauseItsEpochAndWhoLeadsNow) {
  JudgedWatch watch;
  Rounds rounds;
  elections(well(rounds), 0, 0);
  watch.on_round(rounds.good(0));
  elections(well(rounds, "b:1", 8), 1, 0);
  auto events = watch.on_round(rounds.good(1));
  ASSERT_THAT(words(events), ElementsAre("happened planned b:1"));
  EXPECT_EQ(events[0].text, "became leader after a planned election, epoch 8; previous leader: a:1");
  EXPECT_EQ(events[0].severity, Severity::info);
  EXPECT_EQ(events[0].at, wall(1));
  EXPECT_THAT(events[0].evidence, testing::Contains(std::pair("quorumwatch_leader_epoch", "8")));
  elections(well(rounds, "c:1", 12), 1, 3, 1);
  events = watch.on_round(rounds.good(2));
  ASSERT_THAT(words(events), ElementsAre("happened unplanned c:1", "happened failed"));
  EXPECT_EQ(events[0].text, "became leader after 3 unplanned elections, epoch 12; previous leader: b:1");
  EXPECT_EQ(events[0].severity, Severity::warning);
  EXPECT_EQ(events[1].text, "1 epoch passed with no leader observed");
}

TEST(Watch, CountersThatBeginAnewGiveNoFalseEvents) {
  JudgedWatch watch;
  Rounds rounds;
  elections(well(rounds), 4, 4);
  watch.on_round(rounds.good(0));
  elections(well(rounds), 0, 1);
  EXPECT_THAT(watch.on_round(rounds.good(1)), IsEmpty()) << "they fell";
  elections(well(rounds), 0, 2);
  EXPECT_THAT(words(watch.on_round(rounds.good(2))), ElementsAre("happened unplanned a:1"));
  rounds.restart();
  elections(well(rounds), 9, 9);
  EXPECT_THAT(watch.on_round(rounds.good(3)), IsEmpty()) << "the target was made anew";
}

TEST(Watch, WhatHappensWhileTheTargetIsSilentIsToldWhenItAnswers) {
  JudgedWatch watch;
  Rounds rounds;
  elections(well(rounds), 0, 0);
  watch.on_round(rounds.good(0));
  watch.on_round(rounds.failed(1));
  elections(well(rounds, "b:1", 8), 0, 1);
  EXPECT_THAT(words(watch.on_round(rounds.good(2))), ElementsAre("ended silent", "happened unplanned b:1"));
}

TEST(Watch, AnAbsentLeaderBecomesCriticalAndEnds) {
  JudgedWatch watch;
  Rounds rounds;
  elections(well(rounds), 0, 0);
  watch.on_round(rounds.good(0));
  rounds.say("leader_absent_seconds", 3);
  auto events = watch.on_round(rounds.good(1));
  ASSERT_THAT(words(events), ElementsAre("began no_leader"));
  EXPECT_THAT(events[0].text, HasSubstr("last leader: a:1"));
  EXPECT_EQ(events[0].severity, Severity::warning);
  rounds.say("leader_absent_seconds", 10);
  EXPECT_THAT(watch.on_round(rounds.good(8)), IsEmpty()) << "it goes on";
  rounds.say("leader_absent_seconds", 46);
  events = watch.on_round(rounds.good(44));
  ASSERT_THAT(words(events), ElementsAre("happened no_leader"));
  EXPECT_EQ(events[0].severity, Severity::critical);
  events = watch.on_round(well(rounds, "b:1", 8).good(50));
  ASSERT_THAT(words(events), ElementsAre("happened no_leader")) << "the recovery is not confirmed";
  EXPECT_TRUE(is_update(events[0]) && has_recovered(events[0]));
  EXPECT_TRUE(watch.conditions().at(0).recovered_since);
  events = watch.on_round(well(rounds, "b:1", 8).good(70));
  ASSERT_THAT(words(events), ElementsAre("ended no_leader"));
  EXPECT_EQ(events[0].text, "b:1 is the leader");
  EXPECT_THAT(events[0].evidence, testing::Contains(std::pair("lasted_seconds", "69")));
  EXPECT_THAT(watch.conditions(), IsEmpty());
}

TEST(Watch, ASplitBrainHasItsBoundsAndItsBytesAsEvidence) {
  JudgedWatch watch;
  Rounds rounds("redis", "sessions");
  watch.on_round(well(rounds).good(0));
  for (const std::string_view member : {"a:1", "b:1"}) rounds.say("leader_claim", 1, {{"member", member}});
  rounds.say("split_brain", 1, {{"kind", "unfenced"}}).say("split_brain", 0, {{"kind", "fenced"}});
  rounds.say("split_brain_overlap_seconds", 2, {{"bound", "lower"}});
  rounds.say("split_brain_overlap_seconds", 3.5, {{"bound", "upper"}});
  rounds.say("split_brain_diverged_bytes", 48213).say("leader_views", 2).say("quorum_members", 3);
  rounds.say("quorum_failures_tolerated", -1);
  const auto events = watch.on_round(rounds.good(1));
  EXPECT_THAT(words(events),
              ElementsAre("began diverged_writes", "began views_disagree", "began unfenced", "began lost"))
      << "in the order of kinds";
  const auto& split = events.at(2);
  EXPECT_EQ(split.severity, Severity::critical);
  EXPECT_THAT(split.text, HasSubstr("a:1 and b:1 are leaders at the same time and accept writes"));
  EXPECT_THAT(split.text, HasSubstr("48 kB"));
  EXPECT_THAT(split.evidence,
              testing::IsSupersetOf({std::pair("quorumwatch_leader_claim", "a:1"),
                                     std::pair("quorumwatch_split_brain_diverged_bytes", "48213")}));
  EXPECT_THAT(events.at(3).text, HasSubstr("1 of 3 voters"));
  EXPECT_EQ(watch.conditions().front().severity, Severity::critical);
  // What nobody says any more is not over.
  well(rounds, "b:1", 8);
  EXPECT_THAT(words(watch.on_round(rounds.good(2))),
              UnorderedElementsAre("ended views_disagree", "ended unfenced", "ended lost"));
}

TEST(Watch, TwoVotersTolerateNothingByDesign) {
  JudgedWatch watch;
  Rounds rounds;
  rounds.say("quorum_members", 2).say("quorum_failures_tolerated", 0);
  EXPECT_THAT(watch.on_round(rounds.good(0)), IsEmpty());
  rounds.say("quorum_members", 3).say("quorum_failures_tolerated", 0);
  EXPECT_THAT(words(watch.on_round(rounds.good(1))), ElementsAre("began at_risk"));
}

TEST(Watch, AFailedRoundIsOneConditionAndMakesTheOthersUnknown) {
  JudgedWatch watch;
  Rounds rounds;
  rounds.say("leader_absent_seconds", 3).silent("b:1");
  EXPECT_THAT(words(watch.on_round(rounds.good(0))),
              ElementsAre("began member_silent b:1", "began no_leader"));
  auto events = watch.on_round(rounds.failed(1, "etcd one: <b>no</b> route\n"));
  ASSERT_THAT(words(events), ElementsAre("began silent"));
  EXPECT_EQ(events[0].text, "all probes failed: etcd one: <b>no</b> route ");
  EXPECT_THAT(watch.on_round(rounds.failed(2, "another reason")), IsEmpty());
  const auto conditions = watch.conditions();
  ASSERT_EQ(conditions.size(), 3U);
  EXPECT_EQ(conditions[0].what, "silent");
  EXPECT_FALSE(conditions[0].unknown_since);
  EXPECT_THAT(conditions[0].text, HasSubstr("another reason"));
  EXPECT_TRUE(conditions[1].unknown_since && conditions[2].unknown_since);

  rounds.say("leader_absent_seconds", 5);
  EXPECT_THAT(words(watch.on_round(rounds.good(3))),
              UnorderedElementsAre("ended silent", "ended member_silent b:1"));
  ASSERT_EQ(watch.conditions().size(), 1U);
  EXPECT_FALSE(watch.conditions()[0].unknown_since);
  EXPECT_LE(watch.conditions()[0].since, wall(0));
}

TEST(Watch, ANoteOutlastsAFailedRoundAndEndsWithoutClaimingARecovery) {
  JudgedWatch watch;
  Rounds rounds("redis", "one");
  rounds.say("clock_slewing", 1, {{"member", "gone:1"}});
  watch.on_round(rounds.good(0));
  EXPECT_THAT(words(watch.on_round(rounds.failed(1))), ElementsAre("began silent"));
  EXPECT_EQ(watch.conditions().back().unknown_since, wall(1));
  const auto events = watch.on_round(rounds.good(2));
  ASSERT_THAT(words(events), ElementsAre("ended silent", "ended slewing gone:1"));
  EXPECT_EQ(events[1].text, "no longer observed");
}

TEST(Watch, WhatWasWrongWithAMemberIsOverWhenItIsNoneAnyMore) {
  JudgedWatch watch;
  Rounds rounds("redis", "one");
  rounds.silent("a:1").silent("b:1").say("replication_link_up", 0, {{"member", "a:1"}});
  ASSERT_EQ(watch.on_round(rounds.good(0)).size(), 3U);
  const std::vector<std::string> gone{"a:1", "never:1"};
  const auto events = watch.forget_members({.system = "redis", .name = "one"}, gone, wall(1));
  EXPECT_THAT(words(events), UnorderedElementsAre("ended member_silent a:1", "ended link_down a:1"));
  EXPECT_EQ(events.at(0).text, "member was removed from the target");
  rounds.silent("b:1");
  EXPECT_THAT(watch.on_round(rounds.good(2)), IsEmpty());
  EXPECT_EQ(watch.conditions().size(), 1U);
  EXPECT_THAT(watch.forget_members({.system = "redis", .name = "other"}, gone, wall(1)), IsEmpty());
}

TEST(Watch, ReplicasLoseTheirLinkAndFallBehind) {
  JudgedWatch watch;
  Rounds rounds("redis", "one");
  const Samples::Label b{"member", "b:1"};
  rounds.say("replication_link_up", 1, {b}).say("replication_lag_seconds", 0, {b});
  EXPECT_THAT(watch.on_round(rounds.good(0)), IsEmpty());
  rounds.say("replication_link_up", 0, {b}).say("replication_lag_seconds", 31, {b});
  EXPECT_THAT(words(watch.on_round(rounds.good(1))), ElementsAre("began link_down b:1", "began lag b:1"));
  rounds.say("replication_link_up", 1, {b}).say("replication_lag_seconds", 30.5, {b});
  EXPECT_THAT(words(watch.on_round(rounds.good(2))), ElementsAre("ended link_down b:1"))
      << "still catching up";
  rounds.say("replication_link_up", 1, {b}).say("replication_lag_seconds", 601, {b});
  EXPECT_THAT(words(watch.on_round(rounds.good(3))), ElementsAre("happened lag b:1"));
  EXPECT_EQ(watch.conditions().at(0).severity, Severity::critical);
  rounds.say("replication_link_up", 1, {b}).say("replication_lag_seconds", 0, {b});
  EXPECT_THAT(words(watch.on_round(rounds.good(4))), ElementsAre("ended lag b:1"));
}

TEST(Watch, AReplicaThatBecomesTheLeaderHasNoLinkToLose) {
  JudgedWatch watch;
  Rounds rounds("redis", "one");
  const Samples::Label b{"member", "b:1"};
  rounds.say("replication_link_up", 0, {b}).say("replication_lag_seconds", 31, {b});
  watch.on_round(rounds.good(0));
  well(rounds, "b:1");
  EXPECT_THAT(words(watch.on_round(rounds.good(1))),
              UnorderedElementsAre("ended link_down b:1", "ended lag b:1"));
  EXPECT_THAT(watch.conditions(), IsEmpty());
}

void consumer(Rounds& rounds, std::string_view status, double lost = 0) {
  const Samples::Label group{"consumer_group", "billing"}, topic{"topic", "orders"};
  for (const std::string_view one : {"ok", "stopped", "stalled", "unknown"})
    rounds.say("consumer_status", one == status ? 1 : 0, {group, topic, {"status", one}});
  rounds.say("consumer_lag_messages", status == "ok" ? 0 : 8705, {group, topic});
  rounds.say("consumer_lost_messages_total", lost, {group, topic});
  rounds.say("consumer_members", status == "stopped" ? 0 : 2, {group});
}

TEST(Watch, AConsumersStatusBeginsChangesAndEnds) {
  JudgedWatch watch;
  Rounds rounds("kafka", "events");
  consumer(rounds, "ok");
  EXPECT_THAT(watch.on_round(rounds.good(0)), IsEmpty());
  consumer(rounds, "stopped");
  auto events = watch.on_round(rounds.good(1));
  ASSERT_THAT(words(events), ElementsAre("began stopped billing on orders"));
  EXPECT_EQ(events[0].text, "stopped; the group has no members, and 8705 messages are pending");
  consumer(rounds, "stalled");
  events = watch.on_round(rounds.good(3));
  ASSERT_THAT(words(events),
              ElementsAre("ended stopped billing on orders", "began stalled billing on orders"));
  consumer(rounds, "ok", 4);
  EXPECT_THAT(words(watch.on_round(rounds.good(4))),
              ElementsAre("ended stalled billing on orders", "happened messages_lost billing on orders"));
  EXPECT_THAT(watch.conditions(), IsEmpty());
}

TEST(Watch, LostMessagesAreCriticalOnlyIfTheirAlertIs) {
  const auto severity_of_loss = [](bool is_in_use, const std::string& of_last_rule) {
    health::Verdict verdict;
    verdict.policy().plain_alerts["QuorumwatchMessagesLost"] = {.severity = of_last_rule};
    Watch watch;
    watch.follow(verdict);
    Rounds rounds("kafka", "events");
    const auto tuning = std::make_shared<Tuning>();
    if (is_in_use) tuning->consumers.emplace_back().purpose = QueueUse::work;
    std::vector<Event> events;
    for (int second = 0; second < 2; ++second) {
      consumer(rounds, "ok", second);
      auto round = rounds.good(second);
      round.tuning = tuning;
      verdict.on_round(round);
      events = watch.on_round(round, verdict.problems_of(round.target));
    }
    return events.at(0).severity;
  };
  EXPECT_EQ(severity_of_loss(true, "warning"), Severity::critical);
  EXPECT_EQ(severity_of_loss(false, "warning"), Severity::warning);
  EXPECT_EQ(severity_of_loss(false, "critical"), Severity::critical) << "an override, or the rules of 0.6.0";
}

TEST(Watch, UndeclaredStoppedConsumersOnlyWarnHoweverManyTheyAre) {
  JudgedWatch watch;
  Rounds rounds("kafka", "events");
  for (int i = 2000; i > 0; --i) {
    const auto group = fmt::format("group-{}", i);
    rounds.say("consumer_status", 1, {{"consumer_group", group}, {"topic", "orders"}, {"status", "stopped"}});
  }
  watch.on_round(rounds.good(0));
  ASSERT_FALSE(watch.conditions().empty());
  EXPECT_EQ(watch.conditions().front().severity, Severity::warning);
}

TEST(Watch, RebalancesAreCounted) {
  JudgedWatch watch;
  Rounds rounds("kafka", "events");
  for (int i = 0; i < 3; ++i) {
    rounds.say("consumer_rebalances_total", i * 2, {{"consumer_group", "billing"}});
    const auto events = watch.on_round(rounds.good(i));
    EXPECT_EQ(events.size(), i == 0 ? 0U : 1U);
    if (i == 2) {
      EXPECT_THAT(events[0].text, HasSubstr("2 times"));
    }
  }
}

TEST(Watch, ALossHasItsDirectionWhereThatIsKnown) {
  JudgedWatch watch;
  Rounds rounds("nodes", "mesh");
  const auto wire = [&](double any, double forward, double slow, bool answers = true) {
    const Samples::Label member{"member", "10.0.0.2"}, method{"method", "stamp"};
    if (answers) rounds.say("rtt_seconds", 0.001, {member, method});
    rounds.say("rtt_loss_samples", 300, {member, method}).say("rtt_loss_ratio", 0.05, {member, method});
    rounds.say("rtt_loss_confirmed", any, {member, method, {"direction", "any"}});
    rounds.say("rtt_loss_confirmed", forward, {member, method, {"direction", "forward"}});
    rounds.say("rtt_loss_confirmed", 0, {member, method, {"direction", "backward"}});
    rounds.say("rtt_slow", slow, {member, method, {"part", "wire"}});
    rounds.say("rtt_slow", slow, {member, method, {"part", "self"}});
  };
  wire(0, 0, 0);
  EXPECT_THAT(watch.on_round(rounds.good(0)), IsEmpty());
  wire(1, 0, 0);
  EXPECT_THAT(words(watch.on_round(rounds.good(1))), ElementsAre("began loss 10.0.0.2 by stamp"));
  wire(1, 1, 1);
  EXPECT_THAT(watch.on_round(rounds.good(2)), IsEmpty());
  EXPECT_THAT(watch.conditions().at(0).text, HasSubstr("packet loss to the peer"));
  EXPECT_EQ(watch.conditions().size(), 3U) << "slow at once; whether it matters is seen later";
  wire(1, 1, 0, false);
  EXPECT_THAT(words(watch.on_round(rounds.good(3))), ElementsAre("began no_answer 10.0.0.2 by stamp"));
}

TEST(Watch, APeerThatRepliesToAnotherMethodIsNoProblem) {
  JudgedWatch watch;
  Rounds rounds("nodes", "mesh");
  const Samples::Label member{"member", "10.0.0.2"};
  rounds.say("rtt_loss_samples", 3, {member, {"method", "icmp"}});
  rounds.say("rtt_loss_samples", 50, {member, {"method", "stamp"}});
  rounds.say("rtt_seconds", 0.001, {member, {"method", "stamp"}});
  EXPECT_THAT(watch.on_round(rounds.good(0)), IsEmpty());
}

/// Rounds one second after the other in which we send late, or do not.
class Late {
 public:
  std::vector<std::string> look(bool late) {
    rounds_.say("rtt_slow", late ? 1 : 0, {{"member", "b"}, {"method", "stamp"}, {"part", "self"}});
    last_ = watch.on_round(rounds_.good(second_++));
    return words(last_);
  }
  const std::vector<Event>& last() const { return last_; }
  JudgedWatch watch;

 private:
  Rounds rounds_{"nodes", "mesh"};
  int second_ = 0;
  std::vector<Event> last_;
};

TEST(Watch, SaysHowLongAPeerHoldsPackets) {
  JudgedWatch watch;
  Rounds rounds("nodes", "mesh");
  const Samples::Label member{"member", "b"}, method{"method", "stamp"};
  rounds.say("rtt_slow", 1, {member, method, {"part", "peer"}})
      .say("rtt_peer_held_seconds", 0.045, {member, method});
  rounds.say("rtt_seconds", 0.0011, {member, method});
  watch.on_round(rounds.good(0));
  ASSERT_EQ(watch.conditions().size(), 1U);
  EXPECT_EQ(watch.conditions()[0].text,
            "peer is CPU-starved and delays its replies by 45ms; round-trip time is 1.1ms");
  rounds.say("rtt_slow", 1, {member, method, {"part", "peer"}})
      .say("rtt_peer_held_seconds", 0.000033, {member, method});
  watch.on_round(rounds.good(1));
  EXPECT_EQ(watch.conditions()[0].text, "peer is CPU-starved and delays its replies") << "some, not most";
}

TEST(Watch, WhatFlickersForAMomentIsNoEventAndIsGoneAtOnce) {
  Late late;
  for (int second = 0; second < 200; ++second) {
    // Up to 9 s at a time, and every time longer apart than it matters.
    const bool now = second % 40 < 9;
    EXPECT_THAT(late.look(now), IsEmpty()) << second;
    const auto conditions = late.watch.conditions();
    EXPECT_EQ(conditions.size(), now ? 1U : 0U) << second;
  }
}

TEST(Watch, WhatAnEarlierRunToldOfWhatFlickersIsNotToldAgain) {
  Late late;
  EXPECT_THAT(late.look(true), IsEmpty());
  Event began;
  began.at = wall(-100);
  began.kind = Kind::round_trip;
  began.change = Change::began;
  began.target = {.system = "nodes", .name = "mesh"};
  began.what = "slow_self";
  late.watch.restore(std::span(&began, 1));
  for (int second = 1; second < 30; ++second) EXPECT_THAT(late.look(true), IsEmpty()) << second;
  ASSERT_THAT(late.look(false), ElementsAre("ended slow_self"));
  EXPECT_EQ(evidence_named(late.last()[0], "lasted_seconds"), "130");
}

TEST(Watch, ANoteThatFlickersIsRecordedOnceItHasLastedAndKeepsItsStart) {
  Late late;
  for (int second = 0; second < 10; ++second) EXPECT_THAT(late.look(true), IsEmpty()) << second;
  ASSERT_THAT(late.look(true), ElementsAre("began slow_self"));
  EXPECT_EQ(late.last()[0].at, wall(0));
  ASSERT_THAT(late.look(false), ElementsAre("ended slow_self"));
  EXPECT_THAT(late.watch.conditions(), IsEmpty());
}

TEST(Watch, ClocksAreProvedSkewedAndSet) {
  JudgedWatch watch;
  Rounds rounds("clocks", "ntp");
  const auto clock = [&](double offset, bool skewed, double steps) {
    const Samples::Label member{"member", "ntp://a"};
    rounds.say("clock_offset_seconds", offset, {member, {"source", "all"}});
    rounds.say("clock_bound_seconds", 0.001, {member, {"source", "all"}});
    rounds.say("clock_limit_seconds", 0.1, {{"profile", "default"}, {"severity", "critical"}});
    rounds.say("clock_state", skewed ? 1 : 0, {member, {"state", "proved_skewed"}});
    rounds.say("clock_state", skewed ? 0 : 1, {member, {"state", "proved_in_sync"}});
    rounds.say("clock_steps_total", steps, {member, {"direction", "forward"}});
    if (steps > 0) rounds.say("clock_last_step_seconds", 2.5, {member});
    rounds.say("clock_own_steps_total", steps, {{"direction", "forward"}});
  };
  clock(0, false, 0);
  EXPECT_THAT(watch.on_round(rounds.good(0)), IsEmpty());
  clock(2.5, true, 1);
  const auto events = watch.on_round(rounds.good(1));
  ASSERT_THAT(words(events), UnorderedElementsAre("began skewed ntp://a", "happened own_step forward",
                                                  "happened step ntp://a"));
  EXPECT_THAT(events.back().text, HasSubstr("forward by about 2.5s"));
  // The same step of our own clock, as another target tells of it.
  Rounds other("host", "here");
  other.say("clock_own_steps_total", 0, {{"direction", "forward"}});
  watch.on_round(other.good(0));
  other.say("clock_own_steps_total", 1, {{"direction", "forward"}});
  EXPECT_THAT(watch.on_round(other.good(2)), IsEmpty());
  other.say("clock_own_steps_total", 2, {{"direction", "forward"}});
  EXPECT_THAT(words(watch.on_round(other.good(3))), ElementsAre("happened own_step forward"));
}

TEST(Watch, AStepThatIsConfirmedARoundLaterHasItsTrueSize) {
  JudgedWatch watch;
  Rounds rounds("clocks", "ntp");
  const Samples::Label member{"member", "ntp://a"};
  std::vector<Event> events;
  for (const int steps : {0, 1}) {
    rounds.say("clock_offset_seconds", 0.75 + (steps * 1e-7), {member, {"source", "all"}});
    rounds.say("clock_steps_total", steps, {member, {"direction", "forward"}});
    if (steps > 0) rounds.say("clock_last_step_seconds", 0.75, {member});
    events = watch.on_round(rounds.good(steps));
  }
  ASSERT_THAT(words(events), ElementsAre("happened step ntp://a"));
  EXPECT_EQ(events[0].text, "clock was stepped forward by about 750ms");
}

TEST(Watch, AFamilyDescribesItsOwnEvents) {
  static constexpr MetricFamily kAlarm{"alarm",
                                       MetricType::gauge,
                                       "x",
                                       "member alarm",
                                       {.when = FaultWhen::not_zero, .what = "flag", .label = "alarm"}};
  static constexpr MetricFamily kServing{
      "serving", MetricType::gauge, "x", "member", {.when = FaultWhen::zero, .what = "idle"}};
  static constexpr MetricFamily kLost{
      "lost", MetricType::counter, "x", "", {.when = FaultWhen::rises, .what = "lost"}};
  JudgedWatch watch;
  Rounds rounds;
  const auto round = [&](int second, double alarm, double serving, double lost) {
    rounds.say(kAlarm, alarm, {{"member", "a:1"}, {"alarm", "NOSPACE"}});
    rounds.say(kServing, serving, {{"member", "b:1"}}).say(kLost, lost);
    return words(watch.on_round(rounds.good(second)));
  };
  EXPECT_THAT(round(0, 1, 0, 5), testing::UnorderedElementsAre("began flag a:1 NOSPACE", "began idle b:1"));
  EXPECT_THAT(round(1, 0, 1, 6),
              testing::UnorderedElementsAre("ended flag a:1 NOSPACE", "ended idle b:1", "happened lost"));
}

TEST(Watch, AFaultThatNeedsAllMembersIsAWarningUntilThen) {
  static constexpr MetricFamily kTilt{
      "quorumwatch_sentinel_tilt",
      MetricType::gauge,
      "x",
      "member",
      {.when = FaultWhen::not_zero, .severity = Severity::critical, .what = "tilt", .needs_all = true}};
  JudgedWatch watch;
  Rounds rounds("redis");
  for (const int second : {0, 1}) {
    watch.on_round(
        rounds.say(kTilt, 1, {{"member", "a:1"}}).say(kTilt, second, {{"member", "b:1"}}).good(second));
    ASSERT_EQ(std::ssize(watch.conditions()), second == 0 ? 1 : 3);
    for (const auto& condition : watch.conditions())
      EXPECT_EQ(condition.severity, condition.subject.empty() ? Severity::critical : Severity::warning);
  }
}

TEST(Watch, WarningsStandAsLongAsTheyAreTold) {
  JudgedWatch watch;
  Rounds rounds("postgres", "orders");
  auto warned = well(rounds).good(0);
  warned.facts->warnings = {{.member = "a:1", .text = "columns are hidden"}};
  EXPECT_THAT(words(watch.on_round(warned)), ElementsAre("began warned a:1"));
  ASSERT_EQ(watch.conditions().size(), 1U);
  EXPECT_EQ(watch.conditions()[0].severity, Severity::info) << "nothing is in trouble";
  EXPECT_EQ(watch.conditions()[0].text, "columns are hidden");
  EXPECT_THAT(words(watch.on_round(well(rounds).good(1))), ElementsAre("ended warned a:1"));
}

TEST(Watch, APartThatStaysUnmonitoredIsAWarning) {
  JudgedWatch watch;
  Rounds rounds("postgres", "orders");
  const auto with_gap = [&](int second) {
    auto round = well(rounds).say("target_incomplete", 1, {{"part", "replication"}}).good(second);
    round.facts->warnings = {{.member = "a:1", .text = "no permission", .part = "replication"}};
    return words(watch.on_round(round));
  };
  EXPECT_THAT(with_gap(0), ElementsAre("began warned a:1"));
  EXPECT_THAT(with_gap(59), ElementsAre());
  EXPECT_THAT(with_gap(60), ElementsAre("began incomplete replication"));
  EXPECT_EQ(watch.conditions()[0].severity, Severity::warning);
  EXPECT_THAT(words(watch.on_round(well(rounds).good(61))),
              testing::Contains("ended incomplete replication"));
}

TEST(Watch, AnotherClusterAtTheSameAddressesIsToldOnce) {
  JudgedWatch watch;
  Rounds rounds;
  int second = 0;
  const auto led = [&](std::initializer_list<std::string> clusters) {
    auto round = well(rounds).good(++second);
    for (const auto& cluster : clusters) {
      LeadershipClaim claim;
      claim.claim = Claim::leader;
      claim.tenure.lineage = cluster;
      round.facts->claims.push_back(std::move(claim));
    }
    return words(watch.on_round(round));
  };
  EXPECT_THAT(led({"a"}), IsEmpty());
  EXPECT_THAT(led({}), IsEmpty()) << "nobody leads just now";
  EXPECT_THAT(led({""}), IsEmpty()) << "which cluster it is was not told";
  EXPECT_THAT(led({"a", "b"}), IsEmpty()) << "a split, which is told as such";
  EXPECT_THAT(led({"b"}), ElementsAre("happened another_cluster"));
  EXPECT_THAT(led({"b"}), IsEmpty());

  auto denied = well(rounds).good(++second);
  denied.facts->claims.emplace_back().claim = Claim::leader;
  denied.facts->claims.back().tenure.lineage = "substitute";
  denied.facts->warnings.push_back({"", "the login failed", "membership", GapReason::permission});
  EXPECT_THAT(words(watch.on_round(denied)), ::testing::Not(::testing::Contains("happened another_cluster")));
}

TEST(Watch, IsBoundedForOneRoundAndForOneTarget) {
  JudgedWatch watch;
  Rounds rounds;
  for (int i = 0; i < 1000; ++i)
    rounds.silent(fmt::format("member-{:04}:1", i), std::string(1'000'000, '\xff'));
  const auto events = watch.on_round(rounds.good(0));
  EXPECT_EQ(events.size(), ProblemRecord::kMaxEvents);
  EXPECT_LT(events[0].text.size(), 2000U);
  EXPECT_EQ(watch.conditions().size(), health::kMaxProblemsOfCode);
  EXPECT_GE(watch.left_out(), health::kMaxProblemsOfCode - ProblemRecord::kMaxEvents);
  const auto ends = watch.on_round(rounds.good(1));
  EXPECT_THAT(ends, testing::Each(testing::Field(&Event::change, Change::ended)));
  EXPECT_EQ(ends.size(), ProblemRecord::kMaxEvents) << "what was not told to begin is not told to end";
  EXPECT_THAT(watch.conditions(), IsEmpty());
}

TEST(Watch, WhatFlapsForHoursDoesNotFillTheJournal) {
  JudgedWatch watch;
  Rounds rounds;
  std::size_t began = 0, ended = 0;
  for (int i = 0; i < 3600; ++i) {
    rounds.say("leader_views", i % 2 == 0 ? 2 : 1);
    for (const auto& event : watch.on_round(rounds.good(i))) {
      began += event.change == Change::began ? 1 : 0;
      ended += event.change == Change::ended ? 1 : 0;
    }
  }
  EXPECT_EQ(began, ended);
  EXPECT_GE(began, 60U);
  EXPECT_LE(began, 12U + 60U + 1U);
}

TEST(Watch, AnEarlierRunsConditionsGoOnWhereTheyBegan) {
  JudgedWatch before;
  Rounds rounds;
  rounds.say("leader_absent_seconds", 3).silent("b:1");
  const auto open = before.on_round(rounds.good(0));
  JudgedWatch watch;
  Rounds again;
  again.silent("b:1");
  ASSERT_EQ(watch.on_round(again.good(100)).size(), 1U) << "a round before the journal is read";
  watch.restore(open);
  well(again);
  const auto events = watch.on_round(again.good(101));
  EXPECT_THAT(words(events), ElementsAre("ended member_silent b:1", "ended no_leader"));
  for (const auto& event : events) EXPECT_EQ(evidence_named(event, "lasted_seconds"), "101") << event.what;
}

TEST(Watch, AProblemOfTheVerdictHasNoOtherSource) {
  Rounds rounds;
  rounds.silent("b:1").say("leader_absent_seconds", 99).say("split_brain", 1, {{"kind", "unfenced"}});
  rounds.say("quorum_members", 3).say("quorum_failures_tolerated", -1);
  const auto round = rounds.say("replication_link_up", 0, {{"member", "b:1"}}).good(0);
  EXPECT_THAT(JudgedWatch().Watch::on_round(round, {}), IsEmpty());
  std::vector<std::string> released;
  for (const auto& event : JudgedWatch().on_round(round))
    released.push_back(fmt::format("{} {}", name(event.kind), event.what));
  EXPECT_THAT(released, ElementsAre("target member_silent", "election no_leader", "split_brain unfenced",
                                    "quorum lost", "replication link_down"));
}

TEST(Watch, AConditionFromAnOlderReleaseEndsWithTheVerdict) {
  Rounds rounds;
  auto open = JudgedWatch().on_round(rounds.say("quorum_failures_tolerated", -1).good(0));
  open.at(0).evidence.clear();
  JudgedWatch watch;
  watch.restore(open);
  EXPECT_THAT(words(watch.on_round(well(rounds).good(2))), ElementsAre("ended lost"));
}

TEST(Watch, AForgottenTargetHasNoConditions) {
  JudgedWatch watch;
  Rounds rounds;
  watch.on_round(rounds.failed(0));
  EXPECT_THAT(words(watch.forget({.system = "etcd", .name = "one"}, wall(1), "removed")),
              ElementsAre("ended silent"));
  EXPECT_THAT(watch.conditions(), IsEmpty());
}

}  // namespace
}  // namespace qw::journal
