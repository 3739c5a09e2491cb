#include "daemon/alerting/notify/outbox.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace qw::notify {
namespace {

using namespace std::chrono_literals;

const SteadyTime kStart{1h};
const WallTime kWall{1795213471s};

AlertPtr alert(const std::string& name, bool ended = false, const std::string& note = "") {
  auto made = std::make_shared<Alert>();
  made->labels = {{"alertname", name}};
  made->annotations = {{"note", note}};
  made->starts_at = kWall;
  if (ended) made->ends_at = kWall + 10s;
  return made;
}

std::string said(const std::vector<AlertPtr>& alerts) {
  std::set<std::string> words;
  for (const auto& one : alerts)
    words.insert(std::string(one->labels.get("alertname")) + (one->ends_at ? " ended" : " fires"));
  std::string out;
  for (const auto& word : words) out += (out.empty() ? "" : ", ") + word;
  return out;
}

class OutboxTest : public ::testing::Test {
 protected:
  void update(std::initializer_list<AlertPtr> alerts) { outbox.update(alerts, now, kWall); }
  std::string due() const { return said(outbox.due(now)); }
  std::string deliver() {
    const auto batch = outbox.due(now);
    outbox.begin(batch);
    outbox.acknowledge(batch, now);
    return said(batch);
  }
  Outbox outbox{Outbox::Options()};
  SteadyTime now = kStart;
};

TEST_F(OutboxTest, SentMeansAcknowledged) {
  update({alert("a")});
  EXPECT_EQ(due(), "a fires");
  EXPECT_EQ(due(), "a fires") << "nobody has acknowledged it";
  EXPECT_EQ(outbox.waiting(), 1U);
  deliver();
  EXPECT_EQ(due(), "");
  EXPECT_EQ(outbox.waiting(), 0U);
  now += 29s;
  EXPECT_EQ(due(), "");
  now += 1s;
  EXPECT_EQ(deliver(), "a fires") << "Alertmanager forgets what is not repeated";
  EXPECT_EQ(outbox.next_due(), now + 30s);
}

TEST_F(OutboxTest, AnEndIsToldUntilItIsTaken) {
  update({alert("a")});
  deliver();
  update({alert("a", true)});
  EXPECT_EQ(due(), "a ended");
  now += 1h;
  EXPECT_EQ(deliver(), "a ended");
  update({alert("a", true)});
  now += 1h;
  EXPECT_EQ(due(), "") << "the rules keep it for a while; it is not told for ever";
  update({});
  EXPECT_EQ(outbox.size(), 0U);
}

AlertPtr own_copy(const AlertPtr& shared) {
  auto made = std::make_shared<Alert>(*shared);
  made->labels.set("daemon", "db-1");
  return made;
}

TEST_F(OutboxTest, AnAcknowledgedResolutionIsNotRepeatedIfOtherDaemonsMayShareTheAlert) {
  update({alert("a")});
  deliver();
  update({alert("a", true)});
  EXPECT_EQ(deliver(), "a ended");
  now += 30s;
  update({alert("a", true)});
  EXPECT_EQ(outbox.next_due(), std::nullopt);
}

TEST_F(OutboxTest, TheResolutionOfADaemonsOwnCopyIsRepeatedOnce) {
  update({own_copy(alert("a"))});
  deliver();
  update({own_copy(alert("a", true))});
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(deliver(), "a ended") << i;
    EXPECT_EQ(due(), "");
    EXPECT_EQ(outbox.waiting(), 0U) << "it was taken";
    now += 599s;
    EXPECT_EQ(due(), "");
    now += 1s;
    update({});  // its rule may be gone by then
  }
  EXPECT_EQ(due(), "");
  EXPECT_EQ(outbox.next_due(), std::nullopt);
  EXPECT_EQ(outbox.size(), 0U);
}

TEST_F(OutboxTest, AnOldEndIsNoNewOneAfterARestart) {
  outbox.update({own_copy(alert("a", true))}, now, kWall + 10s + 9min + 30s);
  EXPECT_EQ(deliver(), "a ended");
  now += 30s;
  EXPECT_EQ(deliver(), "a ended");
  now += 30s;
  EXPECT_EQ(due(), "");
}

TEST_F(OutboxTest, WhatBeganAndEndedWhileNobodyListenedIsToldWithItsTimes) {
  update({alert("a")});
  update({alert("a", true)});
  update({});
  ASSERT_EQ(due(), "a ended");
  EXPECT_EQ(outbox.due(now).front()->ends_at, kWall + 10s);
  now += 25h;
  update({});
  EXPECT_EQ(outbox.size(), 0U) << "not for ever";
}

TEST_F(OutboxTest, AnAlertWhoseRuleIsGoneHasEnded) {
  update({alert("a"), alert("b")});
  deliver();
  update({alert("b")});
  EXPECT_EQ(deliver(), "a ended");
  update({alert("a"), alert("b")});
  EXPECT_EQ(deliver(), "a fires") << "and may begin again";
}

TEST_F(OutboxTest, AChangedNoteWaitsForItsTurn) {
  update({alert("a", false, "1")});
  deliver();
  update({alert("a", false, "2")});
  EXPECT_EQ(due(), "");
  now += 30s;
  EXPECT_EQ(outbox.due(now).front()->annotations.get("note"), "2");
}

TEST_F(OutboxTest, TheFirstCauseOfAnAlertIsSentAtOnce) {
  const auto with_cause = [](const std::string& cause) {
    auto made = std::make_shared<Alert>(*alert("a"));
    made->annotations.set("cause", cause);
    return made;
  };
  update({alert("a")});
  deliver();
  update({with_cause("Host a is unreachable.")});
  EXPECT_EQ(deliver(), "a fires");
  update({with_cause("Host a is down or cut off.")});
  EXPECT_EQ(due(), "");
}

TEST_F(OutboxTest, WhatChangedWhileItWasSentIsSentAgain) {
  update({alert("a")});
  const auto sent = outbox.due(now);
  update({alert("a", true)});
  outbox.acknowledge(sent, now);
  EXPECT_EQ(due(), "a ended");
}

TEST_F(OutboxTest, ALostAnswerLeavesItUnsureWhatTheyKnow) {
  update({alert("a", true)});
  deliver();
  update({alert("a")});
  outbox.begin(outbox.due(now));  // it arrives, but its answer does not
  update({alert("a", true)});
  EXPECT_EQ(due(), "a ended") << "though its end was acknowledged before";
}

TEST_F(OutboxTest, TheNotificationAfterARepairHasTheCurrentTexts) {
  const auto page = [](const std::string& target, const std::string& note, const std::string& step) {
    auto made = std::make_shared<Alert>(*alert(target + " diverged", false, note));
    made->labels.set("target", target);
    made->labels.set("severity", "critical");
    made->annotations.set("first_step", step);
    return made;
  };
  auto split = std::make_shared<Alert>(*alert("split"));
  split->labels.set("target", "a");
  update({split, page("a", "1", "Choose."), page("b", "1", "Choose.")});
  deliver();
  now += 1s;
  update({page("a", "2", "Choose."), page("b", "2", "Choose.")});
  EXPECT_EQ(deliver(), "a diverged fires, split ended");
  now += 1s;
  update({page("a", "2", "No server needs a repair."), page("b", "2", "Choose.")});
  EXPECT_EQ(deliver(), "a diverged fires");
}

class OutboxOfACutOffDaemon : public OutboxTest {
 protected:
  OutboxOfACutOffDaemon() {
    Outbox::Options options;
    options.about_being_cut_off = {"isolated"};
    outbox = Outbox(options);
    update({alert("isolated"), alert("damage")});
  }
  void fail() {
    outbox.begin(outbox.due(now));
    outbox.note_failure(now);
  }
};

TEST_F(OutboxOfACutOffDaemon, SendsEverythingAtOnceIfAlertmanagerIsReachable) {
  EXPECT_EQ(deliver(), "damage fires, isolated fires");
  now += 30s;
  fail();
  EXPECT_EQ(due(), "damage fires, isolated fires") << "Alertmanager has it, and must not let it expire";
}

TEST_F(OutboxOfACutOffDaemon, DoesNotPageForAnIsolationThatHasJustBeenRepaired) {
  fail();
  now += 5min;
  fail();
  EXPECT_EQ(outbox.waiting(), 2U);
  EXPECT_EQ(deliver(), "damage fires");
  EXPECT_EQ(outbox.waiting(), 0U);
  now += 20s;
  update({alert("isolated", true), alert("damage")});
  EXPECT_EQ(deliver(), "isolated ended");
}

TEST_F(OutboxOfACutOffDaemon, DoesNotPageWhileTheAlertForAFlappingLinkIsStillResolving) {
  fail();
  now += 90s;
  EXPECT_EQ(deliver(), "damage fires");
}

TEST_F(OutboxOfACutOffDaemon, SendsAnIsolationThatOutlastsTheOutageOfAlertmanager) {
  fail();
  now += 99s;
  EXPECT_EQ(deliver(), "damage fires");
  now += 1s;
  EXPECT_EQ(deliver(), "isolated fires");
}

TEST_F(OutboxTest, ARejectedAlertWaitsAndIsRetriedAfterTheOthers) {
  update({alert("a"), alert("b")});
  EXPECT_TRUE(outbox.reject(alert("a"), now));
  EXPECT_EQ(deliver(), "b fires");
  EXPECT_EQ(outbox.waiting(), 1U);
  EXPECT_EQ(due(), "");
  now += 30s;
  ASSERT_EQ(outbox.due(now).size(), 2U);
  EXPECT_EQ(outbox.due(now).back()->labels, alert("a")->labels);
  EXPECT_FALSE(outbox.reject(alert("a"), now)) << "it is logged once";
  now += 30s;
  deliver();
  EXPECT_FALSE(outbox.has_rejected());
  EXPECT_EQ(outbox.waiting(), 0U);
}

TEST_F(OutboxTest, ARejectedResolutionIsRetriedWhileAlertmanagerMayHaveTheAlert) {
  update({alert("accepted"), alert("invalid")});
  outbox.reject(alert("invalid"), now);
  deliver();
  update({alert("accepted", true), alert("invalid", true)});
  for (const auto& resolution : outbox.due(now)) outbox.reject(resolution, now);
  now += 30s;
  EXPECT_EQ(due(), "accepted ended");
  now += kAlertLifetime;
  outbox.reject(alert("accepted", true), now);
  EXPECT_EQ(outbox.next_due(), std::nullopt);
  EXPECT_EQ(outbox.waiting(), 0U);
  EXPECT_EQ(outbox.left_out(), 2U);
}

TEST_F(OutboxTest, AnAcknowledgedAlertWaitsWhileItsResendsFail) {
  update({alert("a")});
  deliver();
  now += 30s;
  outbox.note_failure(now);
  EXPECT_EQ(outbox.waiting(), 1U);
  deliver();
  EXPECT_EQ(outbox.waiting(), 0U);
}

TEST_F(OutboxTest, WhatIsHeldIsNotToldAnewButItsEndIs) {
  Outbox::Options options;
  options.never_held = "watchdog";
  outbox = Outbox(options);
  update({alert("a"), alert("watchdog")});
  deliver();
  outbox.hold(std::make_shared<const std::set<std::string, std::less<>>>(
      std::set<std::string, std::less<>>{"a", "b", "c", "watchdog"}));
  update({alert("a", true), alert("b"), alert("c", true), alert("watchdog"), alert("unknown there")});
  EXPECT_EQ(due(), "a ended, unknown there fires") << "what we began we end";
  now += 30s;
  EXPECT_EQ(deliver(), "a ended, unknown there fires, watchdog fires");
  now += 30s;
  EXPECT_EQ(deliver(), "unknown there fires, watchdog fires") << "the others are the affair of somebody else";
  outbox.hold(nullptr);
  EXPECT_EQ(due(), "b fires, c ended");
}

TEST_F(OutboxTest, TheOldestGoesFirstInBatches) {
  Outbox::Options options;
  options.batch = 2;
  outbox = Outbox(options);
  update({alert("x")});
  now += 1s;
  update({alert("a"), alert("b"), alert("x")});
  EXPECT_EQ(outbox.due(now).front()->labels.get("alertname"), "x");
  EXPECT_EQ(outbox.due(now).size(), 2U);
  deliver();
  EXPECT_EQ(outbox.due(now).size(), 1U);
}

TEST_F(OutboxTest, IsBoundedAndFiringOnesPushOutEndedOnes) {
  Outbox::Options options;
  options.max_alerts = 2;
  outbox = Outbox(options);
  update({alert("a", true), alert("b"), alert("c")});
  EXPECT_EQ(due(), "b fires, c fires");
  EXPECT_EQ(outbox.left_out(), 1U);
  update({alert("b"), alert("c"), alert("d")});
  EXPECT_EQ(outbox.size(), 2U);
  EXPECT_EQ(outbox.left_out(), 2U);
}

TEST_F(OutboxTest, AfterALongPauseOldAlertsWaitForTheRules) {
  update({alert("repaired"), alert("lasting")});
  outbox.note_time(now);
  deliver();
  now += 8min;
  outbox.note_time(now);
  EXPECT_EQ(deliver(), "lasting fires, repaired fires") << "Alertmanager still has them";

  now += 10min;
  update({alert("repaired"), alert("lasting"), alert("new")});
  outbox.note_time(now);
  EXPECT_EQ(deliver(), "new fires");
  update({alert("lasting"), alert("new")});
  now += 15s;
  outbox.note_time(now);
  EXPECT_EQ(deliver(), "lasting fires, repaired ended");
}

TEST_F(OutboxTest, AFloodOfWarningsDoesNotWithholdAPage) {
  Outbox::Options options;
  options.max_alerts = 2;
  outbox = Outbox(options);
  auto page = std::make_shared<Alert>(*alert("page"));
  page->labels.set("severity", "critical");
  update({alert("a"), alert("b"), alert("c"), page});
  EXPECT_EQ(due(), "a fires, b fires, page fires");
  EXPECT_EQ(outbox.left_out(), 1U);
}

/// With work that grows with the square this takes minutes.
TEST_F(OutboxTest, ManyMoreThanThereIsRoomForAreCountedAtOnce) {
  const auto room = Outbox::Options().max_alerts;
  std::vector<AlertPtr> all;
  for (std::size_t i = 0; i < room + 20'000; ++i) all.push_back(alert(std::to_string(i)));
  for (std::size_t times = 1; times <= 3; ++times) {
    outbox.update(all, now, kWall);
    EXPECT_EQ(outbox.size(), room);
    EXPECT_EQ(outbox.left_out(), times * 20'000U);
    now += 1s;
  }
  // Each that has ended makes room for one that fires, the oldest first.
  for (std::size_t i = 0; i < 100; ++i) all[i] = alert(std::to_string(i), true);
  outbox.update(all, now, kWall);
  EXPECT_EQ(outbox.size(), room);
  EXPECT_EQ(outbox.left_out(), 4 * 20'000U);

  Outbox reloaded{Outbox::Options()};
  reloaded.adopt(std::move(outbox));
  EXPECT_EQ(reloaded.left_out(), 4 * 20'000U);
}

TEST_F(OutboxTest, KeepsWhatAnEarlierConfigurationKnew) {
  update({alert("a")});
  deliver();
  Outbox next{Outbox::Options()};
  next.adopt(std::move(outbox));
  next.update({}, now, kWall);
  EXPECT_EQ(said(next.due(now)), "a ended");
}

/// Whatever happens on the way, in the end Alertmanager knows the truth.
TEST_F(OutboxTest, NoTransitionIsLostWhateverGetsLost) {
  std::mt19937 random(7);
  const auto chance = [&](int percent) { return static_cast<int>(random() % 100) < percent; };
  for (int run = 0; run < 200; ++run) {
    Outbox box{Outbox::Options()};
    std::map<std::string, bool> theirs;  // as Alertmanager knows it: fires
    std::vector<bool> fires(6, false), began(6, false);
    const auto tell = [&] {
      std::vector<AlertPtr> all;
      for (std::size_t i = 0; i < fires.size(); ++i) {
        if (began[i]) all.push_back(alert(std::to_string(i), !fires[i]));
      }
      box.update(all, now, kWall);
    };
    for (int step = 0; step < 100; ++step) {
      now += 1s;
      for (std::size_t i = 0; i < fires.size(); ++i) {
        if (!chance(10)) continue;
        fires[i] = !fires[i];
        began[i] = true;
      }
      tell();
      if (chance(70)) continue;  // it does not answer
      const auto batch = box.due(now);
      box.begin(batch);
      for (const auto& one : batch) theirs[std::string(one->labels.get("alertname"))] = !one->ends_at;
      if (chance(80)) box.acknowledge(batch, now);  // else: it took them, but the answer was lost
    }
    now += 1s;
    tell();
    for (auto batch = box.due(now); !batch.empty(); batch = box.due(now)) {
      for (const auto& one : batch) theirs[std::string(one->labels.get("alertname"))] = !one->ends_at;
      box.begin(batch);
      box.acknowledge(batch, now);
    }
    for (std::size_t i = 0; i < fires.size(); ++i) {
      if (began[i]) ASSERT_EQ(theirs[std::to_string(i)], fires[i]) << "run " << run;
    }
  }
}

AlertPtr handed_over(const std::string& name) {
  auto made = std::make_shared<Alert>(*alert(name));
  made->handed_over = true;
  return made;
}

TEST_F(OutboxTest, WhatWasHandedOverIsNeitherRepeatedNorEnded) {
  update({alert("a"), alert("b")});
  deliver();
  update({handed_over("a"), alert("b")});
  EXPECT_EQ(due(), "");
  now += 30s;
  EXPECT_EQ(deliver(), "b fires");
  update({alert("b")});
  EXPECT_EQ(due(), "") << "its end is not ours to tell";
  EXPECT_EQ(outbox.size(), 1U);
}

TEST_F(OutboxTest, ADaemonResolvesItsOwnCopyOnceItsSuccessorHasHadTimeToSendAnother) {
  update({own_copy(alert("a"))});
  deliver();
  update({own_copy(handed_over("a"))});
  now += 29s;
  update({own_copy(handed_over("a"))});
  EXPECT_EQ(due(), "");
  now += 1s;
  EXPECT_EQ(deliver(), "a ended");
  update({own_copy(alert("a"))});
  EXPECT_EQ(deliver(), "a fires");
}

TEST_F(OutboxTest, WhatComesBackIsToldAgain) {
  update({alert("a")});
  deliver();
  update({handed_over("a")});
  update({alert("a")});
  EXPECT_EQ(deliver(), "a fires");
  update({alert("a", true)});
  EXPECT_EQ(deliver(), "a ended");
}

class BacklogTest : public OutboxTest {
 protected:
  BacklogTest() {
    Outbox::Options options;
    options.backlog = {
        .has_lost_members = [this] { return has_lost_members; },
        .is_about_data = [](const Labels& labels) { return labels.get("alertname") == "split"; },
        .has_outage_since = [this](const Labels&, SteadyTime since) { return outage_seen >= since; },
        .is_over = [this](const Labels&) { return is_over; }};
    outbox = Outbox(options);
  }
  bool has_lost_members = true, is_over = false;
  SteadyTime outage_seen = kStart;
};

class RestoredTest : public OutboxTest {
 protected:
  RestoredTest() {
    Outbox::Options options;
    options.backlog.is_about_data = [](const Labels& labels) { return labels.get("alertname") == "split"; };
    options.backlog.is_unprobed = [](const Labels&) { return true; };
    options.backlog.is_confirmed = [this](const Labels& labels) -> std::optional<bool> {
      if (labels.get("alertname") == confirmed) return true;
      return labels.get("alertname") == "recovered" ? std::optional(false) : std::nullopt;
    };
    outbox = Outbox(options);
  }
  std::string confirmed;
};

TEST_F(RestoredTest, AnAlertWaitsForAProbeUnlessItIsAboutData) {
  update({alert("split"), alert("stale"), alert("down"), alert("unknown")});
  EXPECT_EQ(deliver(), "split fires");
  now += 2s;
  confirmed = "down";
  update({alert("split"), alert("stale", /*ended=*/true), alert("down"), alert("unknown")});
  EXPECT_EQ(deliver(), "down fires, stale ended");
  now += 13s;
  EXPECT_EQ(deliver(), "unknown fires");
}

TEST_F(RestoredTest, TheAlertOfARecoveredProblemIsSentOnlyIfTheProblemReturns) {
  for (int round = 0; round < 30; ++round) {
    update({alert("recovered")});
    now += 2s;
    EXPECT_EQ(deliver(), "") << round;
  }
  confirmed = "recovered";
  update({alert("recovered")});
  EXPECT_EQ(deliver(), "recovered fires");
}

TEST_F(BacklogTest, DoesNotWaitIfOnlyAlertmanagerWasDown) {
  update({alert("down")});
  outbox.note_failure(now, false);
  has_lost_members = false;
  outbox.note_failure(now, true);
  EXPECT_EQ(due(), "down fires");
}

TEST_F(BacklogTest, WaitsForANewProbeOrTheSettlingTime) {
  update({alert("down")});
  outbox.note_failure(now, true);
  now += 25s;
  update({alert("down"), alert("later")});
  EXPECT_EQ(deliver(), "later fires");
  EXPECT_EQ(outbox.waiting(), 0U);
  EXPECT_EQ(said(outbox.due(kStart + 100s)), "down fires, later fires");
  outage_seen = now;
  update({alert("down"), alert("later")});
  EXPECT_EQ(due(), "down fires");
}

TEST_F(BacklogTest, AnAlertThatOnlyAwaitsARecurrenceIsSentWhenItsProblemReturns) {
  update({alert("down")});
  outbox.note_failure(now, true);
  now += 110s;
  is_over = true;
  update({alert("down")});
  EXPECT_EQ(due(), "");
  EXPECT_EQ(outbox.waiting(), 0U);
  is_over = false;
  update({alert("down")});
  EXPECT_EQ(due(), "down fires");
}

TEST_F(BacklogTest, ASplitBrainThatHasEndedIsStillDeliveredAsFiring) {
  update({alert("down"), alert("split")});
  outbox.note_failure(now, true);
  now += 1h;
  update({});
  EXPECT_EQ(deliver(), "down ended, split fires");
  now += 29s;
  update({});
  EXPECT_EQ(due(), "");
  now += 1s;
  update({});
  EXPECT_EQ(deliver(), "split ended");
}

}  // namespace
}  // namespace qw::notify
