#include "daemon/targets/schedule/scheduler.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/targets/schedule/scheduler_fixture.hpp"

namespace qw::schedule {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST_F(SchedulerTest, MeasuresEachTargetOnItsGrid) {
  auto scheduler = make();
  ASSERT_THAT(scheduler->replace({entry("a", Behaviour::answers, milliseconds(20), milliseconds(20)),
                                  entry("b", Behaviour::answers, milliseconds(50), milliseconds(50))}),
              IsEmpty());
  EXPECT_EQ(scheduler->size(), 2U);
  ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= 6 && notes.rounds["b"].size() >= 3; }));
  for (const auto& [name, interval] : {std::pair("a", milliseconds(20)), std::pair("b", milliseconds(50))}) {
    const auto& dues = notes.dues[name];
    for (std::size_t i = 0; i < dues.size(); ++i) {
      EXPECT_EQ((dues[i] - dues[0]) % interval, Nanoseconds(0));
      EXPECT_EQ(notes.rounds[name][i]->number, i + 1);
      EXPECT_GE(notes.rounds[name][i]->started, dues[i]);
      EXPECT_TRUE(notes.rounds[name][i]->success);
    }
  }
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, NeverRunsTwoRoundsOfATargetAndCountsExactlyWhatItMissed) {
  auto scheduler = make();
  scheduler->replace({entry("slow", Behaviour::slow, milliseconds(10), seconds(1), 1, milliseconds(25))});
  ASSERT_TRUE(run_until([&] { return notes.rounds["slow"].size() >= 6; }));
  EXPECT_FALSE(seen.overlapped);
  const auto& dues = notes.dues["slow"];
  for (std::size_t i = 1; i < dues.size(); ++i) {
    const auto grid_points = static_cast<std::uint64_t>((dues[i] - dues[0]) / milliseconds(10));
    EXPECT_EQ(grid_points, i + notes.missed_before["slow"][i]);
  }
  EXPECT_GE(notes.missed["slow"], 2 * (dues.size() - 1)) << "25 ms take up three grid points of 10 ms";
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, AHungTargetDelaysNobody) {
  auto scheduler = make();
  std::vector<Entry> entries;
  for (int i = 0; i < 20; ++i) {
    entries.push_back(
        entry("hung" + std::to_string(i), Behaviour::hangs, milliseconds(100), qw::test::kLongTimeout));
  }
  entries.push_back(entry("good", Behaviour::answers, milliseconds(20), milliseconds(20)));
  scheduler->replace(std::move(entries));
  ASSERT_TRUE(run_until([&] { return seen.asking >= 20; }));
  const auto so_far = notes.rounds["good"].size();
  ASSERT_TRUE(run_until([&] { return notes.rounds["good"].size() >= so_far + 20; }));
  EXPECT_EQ(notes.rounds.size(), 1U) << "no hung round has ended";
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, APhaseIsTheSameAfterARestartAndAReload) {
  const auto grid = [](SteadyTime due) { return due.time_since_epoch() % milliseconds(30); };
  auto scheduler = make();
  scheduler->replace({entry("a", Behaviour::answers, milliseconds(30), milliseconds(30))});
  ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= 2; }));
  const auto phase = grid(notes.dues["a"].front());
  ASSERT_TRUE(stop(*scheduler));

  notes.dues.clear();
  auto again = make();
  again->replace({entry("a", Behaviour::answers, milliseconds(30), milliseconds(30))});
  ASSERT_TRUE(run_until([&] { return notes.dues["a"].size() >= 2; }));
  again->replace({entry("a", Behaviour::answers, milliseconds(30), milliseconds(30), 2),
                  entry("b", Behaviour::answers, seconds(1), seconds(1))});
  const auto so_far = notes.dues["a"].size();
  ASSERT_TRUE(run_until([&] { return notes.dues["a"].size() >= so_far + 2; }));
  for (const auto due : notes.dues["a"]) EXPECT_EQ(grid(due), phase);
  EXPECT_TRUE(stop(*again));
}

TEST_F(SchedulerTest, ReplaceKeepsUnchangedTargetsWithTheirHistory) {
  auto scheduler = make();
  scheduler->replace({entry("a", Behaviour::answers, milliseconds(10), milliseconds(10))});
  ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= 3; }));
  EXPECT_THAT(scheduler->replace({entry("b", Behaviour::answers, milliseconds(10), milliseconds(10)),
                                  entry("a", Behaviour::answers, milliseconds(10), milliseconds(10))}),
              IsEmpty());
  const auto so_far = notes.rounds["a"].size();
  ASSERT_TRUE(
      run_until([&] { return notes.rounds["a"].size() >= so_far + 2 && notes.rounds["b"].size() >= 2; }));
  EXPECT_EQ(made["a"], 1);
  EXPECT_EQ(notes.rounds["a"].back()->number, notes.rounds["a"].size()) << "the count goes on";
  EXPECT_THAT(notes.removed, IsEmpty());
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, OtherMembersAreAskedFromTheNextRoundOnAndNothingIsForgotten) {
  auto scheduler = make();
  const auto slow = entry("a", Behaviour::slow, milliseconds(20), milliseconds(20), 1, milliseconds(10));
  scheduler->replace({slow});
  ASSERT_TRUE(run_until([&] { return seen.asking == 1 && notes.rounds["a"].size() >= 2; }));
  EXPECT_THAT(scheduler->replace({with_members(slow, 7, "other")}), IsEmpty());
  EXPECT_THAT(notes.exchanged, IsEmpty()) << "a round is under way";
  const auto so_far = notes.rounds["a"].size();
  ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= so_far + 3; }));
  EXPECT_EQ(made["a"], 1);
  EXPECT_EQ(made["other"], 1);
  EXPECT_THAT(notes.exchanged, ElementsAre("a"));
  EXPECT_EQ(seen.order.back(), "other");
  EXPECT_EQ(notes.rounds["a"].back()->number, notes.rounds["a"].size()) << "the count goes on";
  EXPECT_THAT(notes.removed, IsEmpty());

  scheduler->replace({with_members(slow, 7, "never")});
  EXPECT_EQ(made.count("never"), 0U) << "the members are the same";
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, AProbeThatCanNotBeMadeChangesNothing) {
  auto scheduler = make();
  const auto a = entry("a", Behaviour::answers, milliseconds(10), milliseconds(10));
  const auto b = entry("b", Behaviour::answers, milliseconds(10), milliseconds(10));
  scheduler->replace({a, b});
  const auto errors = scheduler->replace({with_members(a, 7, "other"), with_members(b, 7, "")});
  ASSERT_EQ(errors.size(), 1U);
  EXPECT_EQ(errors[0].message(), "fake b: no such file: x.pem");
  ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= 2 && notes.rounds["b"].size() >= 2; }));
  EXPECT_THAT(notes.exchanged, IsEmpty());
  EXPECT_THAT(scheduler->replace({with_members(a, 7, "other"), b}), IsEmpty()) << "tried again";
  ASSERT_TRUE(run_until([&] { return notes.exchanged.size() == 1; }));
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, ReplaceMakesChangedTargetsAnewOnceTheOldRoundHasEnded) {
  struct Case {
    const char* what;
    Nanoseconds interval;
    Nanoseconds timeout;
    std::uint64_t fingerprint;
  };
  for (const auto& test : {Case{"fingerprint", milliseconds(20), seconds(60), 2},
                           Case{"interval", milliseconds(30), seconds(60), 1},
                           Case{"timeout", milliseconds(20), seconds(61), 1}}) {
    made.clear();
    notes.removed.clear();
    auto scheduler = make();
    scheduler->replace({entry("a", Behaviour::hangs, milliseconds(20), seconds(60))});
    ASSERT_TRUE(run_until([&] { return seen.asking == 1; }));
    notes.rounds.clear();
    scheduler->replace({entry("a", Behaviour::answers, test.interval, test.timeout, test.fingerprint)});
    ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= 2; })) << test.what;
    EXPECT_EQ(made["a"], 2) << test.what;
    EXPECT_EQ(notes.rounds["a"].front()->number, 1U) << "the cancelled round is not published";
    EXPECT_FALSE(seen.overlapped);
    EXPECT_THAT(notes.removed, IsEmpty()) << "it is still configured";
    EXPECT_TRUE(stop(*scheduler));
  }
}

TEST_F(SchedulerTest, ARemovedTargetIsToldOnlyAfterItsRoundEnded) {
  auto scheduler = make();
  scheduler->replace({entry("hung", Behaviour::hangs, milliseconds(10), seconds(30)),
                      entry("idle", Behaviour::answers, std::chrono::hours(1), seconds(1))});
  ASSERT_TRUE(run_until([&] { return seen.asking == 1; }));
  scheduler->replace({});
  EXPECT_EQ(scheduler->size(), 0U);
  EXPECT_THAT(notes.removed, IsEmpty()) << "its round has not ended yet";
  ASSERT_TRUE(run_until([&] { return notes.removed.size() == 2; }));
  EXPECT_EQ(seen.asking, 0);
  EXPECT_THAT(notes.removed, testing::UnorderedElementsAre("hung", "idle"));
  EXPECT_THAT(notes.rounds["hung"], IsEmpty());
  EXPECT_EQ(scheduler->in_flight(), 0U);
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, ManyReplacementsAtOnceEndInTheLastOne) {
  auto scheduler = make();
  scheduler->replace({entry("a", Behaviour::hangs, milliseconds(10), seconds(30), 0),
                      entry("b", Behaviour::hangs, milliseconds(10), seconds(30), 0)});
  ASSERT_TRUE(run_until([&] { return seen.asking == 2; }));
  for (std::uint64_t i = 1; i <= 50; ++i) {
    scheduler->replace({entry("a", Behaviour::answers, milliseconds(10), seconds(1), i)});
    scheduler->replace({});
  }
  scheduler->replace({entry("a", Behaviour::answers, milliseconds(10), seconds(1), 100)});
  ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= 3 && !notes.removed.empty(); }));
  EXPECT_THAT(notes.removed, ElementsAre("b"));
  EXPECT_FALSE(seen.overlapped);
  EXPECT_EQ(scheduler->size(), 1U);
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, WhenOneTargetCannotBeMadeTheOldScheduleGoesOnUntouched) {
  auto scheduler = make();
  scheduler->replace({entry("a", Behaviour::answers, milliseconds(10), milliseconds(10))});
  ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= 2; }));
  const auto errors =
      scheduler->replace({entry("new", Behaviour::answers, milliseconds(10), milliseconds(10)),
                          failing("x", "no such file: x.pem"), failing("y", "no such file: y.pem")});
  ASSERT_EQ(errors.size(), 2U);
  EXPECT_EQ(errors[0].message(), "fake x: no such file: x.pem");
  EXPECT_EQ(errors[1].message(), "fake y: no such file: y.pem");
  EXPECT_EQ(scheduler->size(), 1U);
  const auto so_far = notes.rounds["a"].size();
  ASSERT_TRUE(run_until([&] { return notes.rounds["a"].size() >= so_far + 3; }));
  EXPECT_EQ(notes.rounds["a"].back()->number, notes.rounds["a"].size());
  EXPECT_EQ(notes.starts.count("new"), 0U);
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, TwoTargetsOfOneNameAreRefused) {
  auto scheduler = make();
  const auto errors = scheduler->replace({entry("a", Behaviour::answers, seconds(1), seconds(1)),
                                          entry("a", Behaviour::answers, seconds(1), seconds(1), 2)});
  ASSERT_EQ(errors.size(), 1U);
  EXPECT_THAT(errors[0].message(), HasSubstr("duplicate target name"));
  EXPECT_EQ(scheduler->size(), 0U);
}

TEST_F(SchedulerTest, AProbeThatIgnoresItsDeadlineIsEndedAndReported) {
  auto scheduler = make();
  scheduler->replace({entry("deaf", Behaviour::ignores_deadline, milliseconds(20), milliseconds(20))});
  ASSERT_TRUE(run_until([&] { return notes.rounds["deaf"].size() >= 2; }));
  for (const auto& round : notes.rounds["deaf"]) {
    EXPECT_FALSE(round->success);
    EXPECT_THAT(round->reason, HasSubstr("fake deaf: internal error"));
    // The fake probe reports its member's reply when it is cancelled. Nothing is derived from that reply.
    std::vector<std::string_view> names;
    for (const auto& sample : round->samples) names.push_back(sample.series->family->name);
    EXPECT_THAT(names, ElementsAre("quorumwatch_probe_success", "quorumwatch_member_up",
                                   "quorumwatch_member_probes_total"));
  }
  EXPECT_EQ(notes.rounds["deaf"][1]->number, 2U);
  EXPECT_GE(notes.missed["deaf"], 5U);
  EXPECT_THAT(bugs, IsEmpty());
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, AnExceptionOfAProbeIsABug) {
  auto scheduler = make();
  scheduler->replace({entry("bad", Behaviour::throws, milliseconds(10), milliseconds(10)),
                      entry("good", Behaviour::answers, milliseconds(10), milliseconds(10))});
  ASSERT_TRUE(run_until([&] { return !bugs.empty(); }));
  EXPECT_THAT(bugs, ElementsAre("target fake bad: a bug"));
  EXPECT_TRUE(run_until([&] { return scheduler->in_flight() == 0; })) << "its slot is free again";
  scheduler->replace({entry("good", Behaviour::answers, milliseconds(10), milliseconds(10))});
  EXPECT_THAT(notes.removed, ElementsAre("bad"));
  EXPECT_TRUE(stop(*scheduler));
}

TEST_F(SchedulerTest, NoMoreRoundsRunAtATimeThanAllowedAndNobodyIsOvertaken) {
  auto scheduler = make(2);
  std::vector<Entry> entries;
  for (int i = 0; i < 10; ++i) {
    entries.push_back(
        entry("t" + std::to_string(i), Behaviour::slow, milliseconds(40), seconds(1), 1, milliseconds(20)));
  }
  scheduler->replace(std::move(entries));
  ASSERT_TRUE(run_until([&] { return seen.order.size() >= 60; }));
  EXPECT_EQ(seen.most_asking, 2);
  EXPECT_FALSE(seen.overlapped);
  // First come first served under overload: everybody has had about the same number of rounds.
  std::map<std::string, int> turns;
  for (const auto& name : seen.order) ++turns[name];
  EXPECT_EQ(turns.size(), 10U);
  for (const auto& [name, count] : turns) EXPECT_GE(count, 4) << name;
  EXPECT_TRUE(stop(*scheduler));
  EXPECT_EQ(scheduler->in_flight(), 0U);
}

TEST_F(SchedulerTest, StopEndsAHundredHungRoundsAtOnce) {
  auto scheduler = make(50);  // half of them wait for a slot
  std::vector<Entry> entries;
  for (int i = 0; i < 100; ++i)
    entries.push_back(entry("h" + std::to_string(i), Behaviour::hangs, milliseconds(20), seconds(60)));
  entries.push_back(entry("deaf", Behaviour::ignores_deadline, milliseconds(20), seconds(60)));
  scheduler->replace(std::move(entries));
  ASSERT_TRUE(run_until([&] { return seen.asking == 50; }));
  ASSERT_TRUE(stop(*scheduler));
  EXPECT_EQ(seen.asking, 0);
  EXPECT_EQ(scheduler->in_flight(), 0U);
  EXPECT_THAT(notes.rounds, IsEmpty());
  EXPECT_THAT(bugs, IsEmpty());
  EXPECT_EQ(scheduler->replace({entry("late", Behaviour::answers, seconds(1), seconds(1))}).size(), 1U);
}

TEST_F(SchedulerTest, TheSchedulerMayGoBeforeTheLoop) {
  for (const bool run_on : {false, true}) {
    auto scheduler = make(1);
    scheduler->replace({entry("a", Behaviour::hangs, milliseconds(10), seconds(60)),
                        entry("b", Behaviour::hangs, milliseconds(10), seconds(60)),
                        entry("c", Behaviour::answers, std::chrono::hours(1), seconds(1))});
    ASSERT_TRUE(run_until([&] { return seen.asking == 1; }));
    scheduler.reset();
    if (run_on) EXPECT_TRUE(run_until([&] { return seen.asking == 0; }));
  }
}

}  // namespace
}  // namespace qw::schedule
