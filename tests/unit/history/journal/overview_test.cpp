// From probe rounds to the opening lines and the summary of a report.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/excerpt.hpp"
#include "daemon/history/journal/journal_search.hpp"
#include "daemon/history/journal/report.hpp"
#include "tests/unit/history/journal/rounds.hpp"

namespace qw::journal {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class Overviews : public testing::Test {
 protected:
  /// Stores the events as the journal does.
  std::vector<Event> probe(int second) {
    auto events = watch.on_round(rounds.good(second));
    for (const auto& event : events) journal.push_back(*decode_event(encode_event(event)));
    return events;
  }
  Rounds& split_for(int seconds, double flag = 1) {
    rounds.say("leader_claim", flag, {{"member", "a:1"}}).say("leader_claim", 1, {{"member", "b:1"}});
    rounds.say("split_brain", flag, {{"kind", "unfenced"}}).say("split_brain_diverged_bytes", 100 * seconds);
    rounds.say("split_brain_overlap_seconds", 2 * seconds, {{"bound", "upper"}});
    return rounds.say("split_brain_overlap_seconds", seconds, {{"bound", "lower"}});
  }
  void add(int second, Kind kind, Change change, Severity severity, TargetId target, std::string what,
           std::string text, std::vector<std::pair<std::string, std::string>> evidence = {}) {
    journal.push_back({.at = wall(second),
                       .kind = kind,
                       .change = change,
                       .severity = severity,
                       .target = std::move(target),
                       .subject = "",
                       .what = std::move(what),
                       .text = std::move(text),
                       .evidence = std::move(evidence)});
  }
  void add_cause(int second, const std::string& targets) {
    add(second, Kind::cause, Change::began, Severity::warning, {}, "host_unreachable", "Host a is down.",
        {{"since", print_timestamp(wall(second - 5))}, {"targets", targets}});
  }
  std::string report(int from, int to, const std::string& target = "") const {
    ReportOptions options;
    options.from = wall(from);
    options.to = wall(to);
    options.target = target;
    Excerpt excerpt(options.from - std::chrono::minutes(5));
    IncidentIndex index;
    for (const auto& event : journal) {
      excerpt.add(event);
      index.take(event);
    }
    return write_report(excerpt.take(), index, options);
  }

  Rounds rounds{"redis", "sessions"};
  JudgedWatch watch;
  std::vector<Event> journal;
};

TEST_F(Overviews, ALongSplitBrainHasItsFinalFigures) {
  for (int second = 5; second <= 320; second += 5) {
    split_for(second);
    probe(second);
  }
  EXPECT_THAT(report(0, 320), HasSubstr("* **Duration:** 5m 15s so far, **ongoing**\n"));
  EXPECT_THAT(report(0, 320), HasSubstr("at least 4.6 minutes; 28 kB"));
  EXPECT_THAT(report(0, 320), HasSubstr("(as of 11:11:15) |"));
  split_for(320, 0);
  probe(325);
  EXPECT_THAT(words(probe(1220)), ElementsAre("ended diverged_writes"));
  EXPECT_LT(journal.size(), 16U);
  EXPECT_THAT(
      report(0, 1300),
      StartsWith("# Incident report\n\n"
                 "* **Incident:** redis sessions: split brain (critical, ended without a critical alert)\n"
                 "* **Cause:** cause not identified\n"
                 "* **Start:** 2026-11-18 11:06:45 UTC\n"
                 "* **Duration:** 5m 20s, until 2026-11-18 11:12:05 UTC "
                 "(with related problems: 20m 15s, until 2026-11-18 11:27:00 UTC)\n"
                 "* **Affected clusters:** redis sessions\n"
                 "* **Data at risk:** **redis sessions**: split brain: a:1 and b:1 were leaders at "
                 "the same time and accepted writes, for at least 5.3 minutes; 32 kB"));
  EXPECT_THAT(report(0, 1300), Not(HasSubstr("28 kB"))) << "the timeline lists no updates";
  EXPECT_EQ(newest_of(journal, Search()).events.size(), 4U) << "nor does the API";
}

TEST_F(Overviews, ARestartDoesNotShortenASplitBrain) {
  for (int second = 5; second <= 90; second += 5) {
    rounds.say("leader_claim", 1, {{"member", "a:1"}}).say("leader_claim", 1, {{"member", "b:1"}});
    rounds.say("split_brain", 1, {{"kind", "unfenced"}});
    rounds.say("split_brain_overlap_seconds", second, {{"bound", "lower"}});
    probe(second);
  }
  EXPECT_THAT(report(0, 100),
              testing::AllOf(HasSubstr("start not observed"), Not(HasSubstr("for at least"))));
}

TEST_F(Overviews, TheDiscardedSideIsNamedAndAConfirmedRepairIsNotDoubted) {
  split_for(5);
  probe(5);
  rounds.say("leader_claim", 1, {{"member", "a:1"}}).say("leader_claim", 0, {{"member", "b:1"}});
  rounds.say("split_brain", 1, {{"kind", "unfenced"}})
      .say("split_brain_overlap_seconds", 9, {{"bound", "lower"}});
  probe(10);
  rounds.say("leader_claim", 1, {{"member", "a:1"}}).say("split_brain", 0, {{"kind", "unfenced"}});
  rounds.say("split_brain_side_info", 1, {{"member", "a:1"}, {"state", "kept"}});
  rounds.say("split_brain_side_info", 1, {{"member", "b:1"}, {"state", "rejoined"}});
  rounds.say("split_brain_diverged_bytes", 100);
  probe(15);
  EXPECT_THAT(report(0, 20), testing::AllOf(HasSubstr("only to b:1, which discarded them"),
                                            Not(HasSubstr("not confirmed"))));
}

TEST_F(Overviews, ASideThatRefusesWritesIsNotSaidToAcceptThem) {
  split_for(5).say("service_up", 0, {{"member", "b:1"}, {"operation", "write"}});
  probe(5);
  EXPECT_THAT(report(0, 10), HasSubstr("leaders at the same time, but not all of them accept writes"));
}

TEST_F(Overviews, ARecoveryIsRecordedWhileItsAlertStaysAndWithdrawnWhenTheProblemReturns) {
  int second = 0;
  const auto lag_for = [&](int seconds, double lag) {
    for (const int end = second + seconds; second < end; second += 5) {
      rounds.say("replication_lag_seconds", lag, {{"member", "b:1"}});
      probe(second);
    }
    return report(0, second);
  };
  EXPECT_THAT(lag_for(90, 120), Not(HasSubstr("no longer observed")));
  EXPECT_THAT(lag_for(5, 0), HasSubstr("replication lag \\(no longer observed\\)"));
  EXPECT_THAT(lag_for(5, 120), Not(HasSubstr("no longer observed")));
}

TEST_F(Overviews, AnOutageOlderThanTheReportHasItsWorstSeverity) {
  for (int second = 5; second <= 1000; second += 5) {
    rounds.say("leader_absent_seconds", second);
    probe(second);
  }
  EXPECT_THAT(report(999, 1000), HasSubstr("| critical | **redis sessions**: no known leader for 1"));
  journal.resize(1);
  add(50, Kind::election, Change::happened, Severity::critical, journal[0].target, "no_leader",
      "no known leader for 50s");
  EXPECT_THAT(report(0, 60), HasSubstr("| critical | **redis sessions**: no known leader for 50s"))
      << "as earlier releases stored it";
}

TEST_F(Overviews, LagThatRecoversKeepsItsPeak) {
  int second = 0;
  for (const double lag : {40, 700, 720, 100, 0}) {
    rounds.say("replication_lag_seconds", lag, {{"member", "b:1"}});
    probe(second += 5);
  }
  EXPECT_THAT(report(0, 60), testing::ContainsRegex("critical . [*]+redis sessions[*]+ b:1: [^|]*12m"));
}

TEST_F(Overviews, AnIsolatedLeaderPutsDataAtRisk) {
  rounds.say("leader_claim", 1, {{"member", "a:1"}}).say("leader_isolated", 1, {{"member", "a:1"}});
  rounds.say("split_brain_unchecked", 1, {{"member", "b:1"}});
  EXPECT_THAT(words(probe(0)), ElementsAre("began isolated a:1"));
  EXPECT_THAT(
      report(0, 10),
      HasSubstr("* **Data at risk:** **redis sessions** a:1: the leader accepts writes while cut off"));
  rounds.say("leader_claim", 0, {{"member", "a:1"}});
  EXPECT_THAT(words(probe(5)), ElementsAre("ended isolated a:1"));
}

TEST_F(Overviews, DamageThatOnlyARuleAlertsOnIsDataAtRisk) {
  for (const auto& [kind, what] : {std::pair{Kind::split_brain, "without_lock"},
                                   {Kind::split_brain, "takeover"},
                                   {Kind::consumer, "truncated"}}) {
    journal.clear();
    // With the shipped rules, the alert has the severity, and the observation has none.
    add(5, kind, Change::began, Severity::info, {"application", "jobs"}, what, "damage");
    add(5, Kind::alert, Change::began, Severity::critical, {"application", "jobs"}, "firing", "firing");
    EXPECT_THAT(report(0, 10), HasSubstr("* **Data at risk:** **application jobs**: damage.")) << what;
  }
}

TEST_F(Overviews, ASplitBrainEndsWhileAThirdMemberIsUnreachable) {
  split_for(5);
  probe(5);
  rounds.say("leader_claim", 1, {{"member", "b:1"}}).say("split_brain_unchecked", 1, {{"member", "c:1"}});
  const auto events = probe(10);
  ASSERT_THAT(words(events), ElementsAre("ended unfenced"));
  EXPECT_EQ(events[0].text, "b:1 is the leader; split brain cannot be ruled out: c:1 does not respond");
}

TEST_F(Overviews, ACauseIsNamedOnlyForTheClustersThatItAffects) {
  add(100, Kind::election, Change::began, Severity::critical, {"postgres", "orders"}, "no_leader",
      "no leader");
  add_cause(102, "etcd/control, nodes/mesh, postgres/orders");
  add(120, Kind::consumer, Change::began, Severity::warning, {"kafka", "events"}, "stalled", "stalled");
  EXPECT_THAT(report(0, 200), HasSubstr("* **Cause:** Host a is down.\n"
                                        "* **Start:** 2026-11-18 11:08:20 UTC\n"));
  EXPECT_THAT(report(0, 200), HasSubstr("* **Affected clusters:** etcd control, postgres orders\n"));
  EXPECT_THAT(report(0, 200), HasSubstr("| kafka events: consumer stalled | not identified |"));
  EXPECT_THAT(report(0, 200, "orders"), HasSubstr("* **Cause:** Host a is down.\n"));
  EXPECT_THAT(report(0, 200, "events"), HasSubstr("* **Cause:** cause not identified\n"));
}

TEST_F(Overviews, StandingWarningsAndOtherIncidentsDoNotMoveTheStart) {
  add(-9'000, Kind::clock, Change::began, Severity::warning, {"etcd", "control"}, "unsynchronised",
      "old note");
  add_cause(-8'000, "etcd/control");
  add(100, Kind::quorum, Change::began, Severity::critical, {"etcd", "control"}, "lost", "lost");
  add(110, Kind::quorum, Change::ended, Severity::info, {"etcd", "control"}, "lost", "back");
  add(1'990, Kind::target, Change::began, Severity::info, {"consul", "dc"}, "no_delay", "set a lock delay");
  add(1'995, Kind::round_trip, Change::began, Severity::warning, {"nodes", "mesh"}, "loss", "packet loss");
  add(2'000, Kind::election, Change::began, Severity::critical, {"consul", "dc"}, "no_leader", "no leader");
  const auto text = report(0, 2'100);
  EXPECT_THAT(text, HasSubstr("* **Cause:** cause not identified\n* **Start:** 2026-11-18 11:40:00 UTC\n"));
  EXPECT_THAT(text, HasSubstr("* **Affected clusters:** consul dc\n"));
  EXPECT_THAT(text, HasSubstr("| critical | etcd control: quorum lost |"));
}

TEST_F(Overviews, OnlyAWellFormedRunbookAddressIsLeftUnescaped) {
  add(0, Kind::alert, Change::began, Severity::critical, {"redis", "a"}, "firing", "down",
      {{"runbook_url", "http://mon:1/runbooks/Down?system=redis&target=a_b"}});
  add(0, Kind::alert, Change::began, Severity::critical, {"redis", "b"}, "firing", "down",
      {{"runbook_url", "http://mon/><b>"}});
  EXPECT_THAT(report(0, 10), HasSubstr("Runbook: <http://mon:1/runbooks/Down?system=redis&target=a_b>\n"));
  EXPECT_THAT(report(0, 10), Not(HasSubstr("<b>")));
}

TEST_F(Overviews, AnOutageEndsWithItsRecoveryAndNotWithTheCalmPeriod) {
  for (int second = 5; second <= 150; second += 5) {
    const bool is_down = second < 75;
    rounds.say("leader_claim", is_down ? 0 : 1, {{"member", "a:1"}}).say("leaders", is_down ? 0 : 1);
    rounds.say("leader_absent_seconds", is_down ? second : 0);
    probe(second);
  }
  EXPECT_THAT(report(0, 150), HasSubstr("* **Duration:** 1m 10s, until "));
}

}  // namespace
}  // namespace qw::journal
