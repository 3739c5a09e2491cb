// The report of a story that everybody can follow is held against tests/unit/history/journal/golden;
// QW_UPDATE_GOLDEN=1 writes it.
#include "daemon/history/journal/report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/excerpt.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/history/journal/rounds.hpp"

namespace qw::journal {
namespace {

using testing::HasSubstr;
using testing::Not;

const TargetId kEtcd{.system = "etcd", .name = "control-plane"}, kMesh{.system = "nodes", .name = "mesh"};

class Story {
 public:
  Story& add(int second, Kind kind, Change change, Severity severity, TargetId target, std::string subject,
             std::string what, std::string text,
             std::vector<std::pair<std::string, std::string>> evidence = {}) {
    events.push_back({.at = wall(second),
                      .kind = kind,
                      .change = change,
                      .severity = severity,
                      .target = std::move(target),
                      .subject = std::move(subject),
                      .what = std::move(what),
                      .text = std::move(text),
                      .evidence = std::move(evidence)});
    return *this;
  }
  Story& ends(int second, Kind kind, TargetId target, std::string subject, std::string what,
              std::string text) {
    return add(second, kind, Change::ended, Severity::info, std::move(target), std::move(subject),
               std::move(what), std::move(text));
  }
  std::vector<Event> events;
};

/// A partition, an election, a killed daemon, an alert that an Alertmanager takes late.
Story incident() {
  using enum Change;
  using enum Severity;
  Story story;
  story.add(-90'000, Kind::daemon, happened, info, {}, "", "started", "the daemon has started");
  story.add(-80'000, Kind::replication, began, warning, kEtcd, "old:1", "lag", "of the day before");
  story.ends(-79'000, Kind::replication, kEtcd, "old:1", "lag", "it is 0s behind");
  story.add(10, Kind::round_trip, began, warning, kMesh, "10.0.0.1 by stamp", "loss_forward",
            "packet loss to the peer: 40.0% of 300 packets lost in the last minute",
            {{"quorumwatch_rtt_loss_ratio", "0.4"}});
  // An alert as earlier releases stored it.
  story.add(12, Kind::alert, began, info, kMesh, "PacketLoss", "pending", "it is pending: Packet loss.");
  story.add(17, Kind::target, began, warning, kEtcd, "10.0.0.1:2379", "member_silent",
            "probe failed: deadline exceeded", {{"reason", "timeout"}});
  story.add(17, Kind::election, began, warning, kEtcd, "", "no_leader",
            "no known leader for 1.2s; last leader: 10.0.0.1:2379");
  story.add(20, Kind::election, happened, warning, kEtcd, "10.0.0.2:2379", "unplanned",
            "became leader after an unplanned election, epoch 8; previous leader: 10.0.0.1:2379",
            {{"quorumwatch_leader_epoch", "8"}});
  story.ends(20, Kind::election, kEtcd, "", "no_leader", "10.0.0.2:2379 is the leader");
  story.add(21, Kind::alert, began, info, kEtcd, "QuorumwatchQuorumAtRisk", "pending",
            "pending: One | more.");
  story.ends(25, Kind::alert, kEtcd, "QuorumwatchQuorumAtRisk", "pending", "the alert is now firing");
  story.add(25, Kind::alert, began, critical, kEtcd, "QuorumwatchQuorumAtRisk", "firing",
            "firing: One | more.");
  story.add(26, Kind::delivery, began, critical, {}, "http://am:9093", "takes_none",
            "delivery to Alertmanager is failing: 1 alert queued");
  story.ends(40, Kind::delivery, {}, "http://am:9093", "takes_none", "Alertmanager accepts alerts again");
  story.add(40, Kind::delivery, happened, info, {}, "http://am:9093", "acknowledged",
            "Alertmanager acknowledged the alert changes; the last request took 3.0ms");
  story.add(100, Kind::daemon, happened, info, {}, "", "started", "the daemon has started",
            {{"last_alive", print_timestamp(wall(60))}, {"targets", "2"}});
  story.ends(101, Kind::target, kEtcd, "10.0.0.1:2379", "member_silent", "member is responding again");
  story.ends(210, Kind::alert, kMesh, "PacketLoss", "pending", "it fires now");
  story.add(210, Kind::alert, began, warning, kMesh, "PacketLoss", "firing", "it fires: Packet loss.");
  story.ends(250, Kind::alert, kMesh, "PacketLoss", "firing", "it has ended: Packet loss.");
  story.add(300, Kind::consumer, began, critical, {.system = "kafka", .name = "events"}, "billing on orders",
            "stopped", "stopped; the group has no members and a backlog of 8705 messages");
  return story;
}

ReportOptions options(int from, int to, std::string target = "") {
  ReportOptions out;
  out.from = wall(from);
  out.to = wall(to);
  out.target = std::move(target);
  out.last_alive = wall(to);
  return out;
}

IncidentIndex index_of(const std::vector<Event>& events) {
  IncidentIndex index;
  for (const auto& event : events) index.take(event);
  return index;
}

std::string report_of(const std::vector<Event>& events, const ReportOptions& asked) {
  return write_report(events, index_of(events), asked);
}

void hold_against(const std::string& name, const std::string& printed) {
  const auto path = qw::test::source_dir() + "/tests/unit/history/journal/golden/" + name;
  if (std::getenv("QW_UPDATE_GOLDEN")) {
    std::ofstream(path) << printed;
    return;
  }
  std::ifstream file(path);
  const std::string expected{std::istreambuf_iterator<char>(file), {}};
  EXPECT_EQ(printed, expected) << "QW_UPDATE_GOLDEN=1 writes " << path;
}

TEST(Report, AnEventOfTheNewRunDoesNotShortenTheDowntime) {
  Story story;
  story.add(0, Kind::daemon, Change::happened, Severity::info, {}, "", "started", "the daemon has started");
  story.add(100, Kind::alert, Change::began, Severity::warning, kEtcd, "Restored", "firing", "firing");
  story.add(100, Kind::daemon, Change::happened, Severity::info, {}, "", "started", "the daemon has started",
            {{"last_alive", print_timestamp(wall(60))}});
  EXPECT_THAT(report_of(story.events, options(0, 200)), testing::HasSubstr("(40s): unclean shutdown"));
}

TEST(Report, TellsAnIncidentFromItsBeginningToItsEnd) {
  hold_against("incident.md", report_of(incident().events, options(0, 600)));
}
TEST(Report, TellsOfOneTargetWithWhatCameBeforeElsewhere) {
  hold_against("incident_of_one_target.md",
               report_of(incident().events, options(0, 600, "etcd/control-plane")));
}
TEST(Report, OfAQuietHourSaysSo) {
  hold_against("quiet.md", report_of(incident().events, options(-60'000, -50'000, "mesh")));
}

TEST(Report, WhatATargetSaysIsTextAndNothingElse) {
  Story story;
  const std::string hostile =
      "<script>alert(1)</script> | `x` [a](http://evil) ![b](c) www.evil.org\n# no heading & *b*";
  story.add(1, Kind::target, Change::began, Severity::critical, {.system = "etcd", .name = hostile}, hostile,
            "member_silent", hostile, {{hostile, hostile}});
  const auto report = report_of(story.events, options(0, 10));
  for (const auto* live : {"](http", "\n# no", "http://evil", "www.evil", " `x`", " *b*"})
    EXPECT_THAT(report, Not(HasSubstr(live))) << live;
  for (auto at = report.find('<'); at != std::string::npos; at = report.find('<', at + 1))
    EXPECT_EQ(report[at - 1], '\\');
  EXPECT_THAT(report, HasSubstr("\\<script\\>alert\\(1\\)\\</script\\> \\|"));
}

TEST(Report, OneThatIsKilledIsNotRunningWhenNobodyTouchesTheJournal) {
  Story story;
  story.add(0, Kind::daemon, Change::happened, Severity::info, {}, "", "started", "the daemon has started");
  story.add(5, Kind::target, Change::began, Severity::critical, kEtcd, "", "silent", "nobody answers");
  auto asked = options(0, 600);
  asked.last_alive = wall(60);
  const auto report = report_of(story.events, asked);
  EXPECT_THAT(report, HasSubstr("unknown: quorumwatch is not running"));
  EXPECT_THAT(report, HasSubstr("unclean shutdown"));
  asked.last_alive = wall(598);
  EXPECT_THAT(report_of(story.events, asked), HasSubstr("**ongoing**"));
}

/// So many alerts one after the other, each with a member that falls silent, an election and an
/// Alertmanager's answer; one member is silent since the beginning.
Story long_trouble(int alerts) {
  using enum Change;
  using enum Severity;
  Story story;
  story.add(-1, Kind::target, began, warning, kEtcd, "dead:1", "member_silent",
            "it does not answer: refused");
  for (int i = 0; i < alerts; ++i) {
    const auto member = "m" + std::to_string(i) + ":1";
    const int at = 10 * i;
    story.add(at, Kind::target, began, warning, kEtcd, member, "member_silent",
              "it does not answer: refused");
    story.add(at + 1, Kind::election, happened, warning, kEtcd, member, "unplanned", "leads now");
    story.add(at + 2, Kind::alert, began, warning, kEtcd, "Down " + member, "firing", "it fires");
    story.add(at + 3, Kind::delivery, happened, info, {}, "http://am:9093", "acknowledged", "acknowledged");
    story.ends(at + 4, Kind::target, kEtcd, member, "member_silent", "it answers again");
    story.ends(at + 5, Kind::alert, kEtcd, "Down " + member, "firing", "it has ended");
  }
  return story;
}

/// What stands under a heading, up to the next one.
std::string part(const std::string& report, const std::string& heading) {
  const auto from = report.find("\n## " + heading + "\n");
  return from == std::string::npos ? "" : report.substr(from, report.find("\n## ", from + 1) - from);
}

/// Ten thousand alerts are two seconds under a sanitizer; with work that grows with the square they are
/// minutes.
TEST(Report, OfALongTroubleTellsWhatIsStillSoAndTheNewestAndHowMuchElse) {
  constexpr int kAlerts = 10'000;
  const auto report = report_of(long_trouble(kAlerts).events, options(0, 10 * kAlerts));
  const auto summary = part(report, "Summary");
  EXPECT_THAT(summary, HasSubstr("\n18001 earlier problems are omitted; select a shorter time range"));
  EXPECT_THAT(summary, HasSubstr("|---|---|---|---|---|\n| warning | **etcd control-plane** dead:1"));
  EXPECT_THAT(summary, HasSubstr(" m9999:1"));
  EXPECT_THAT(summary, Not(HasSubstr(" m0:1")));
  EXPECT_THAT(part(report, "Timeline"), HasSubstr("48000 earlier events are omitted"));
  const auto alerts = part(report, "Alerts and delivery");
  EXPECT_THAT(alerts, HasSubstr("8000 earlier alerts are omitted"));
  EXPECT_THAT(alerts, HasSubstr("Down m9999:1 | 2026-11-19 14:53:12 | 3s | after 1s by http"));
  const auto unknown = part(report, "Periods without data");
  EXPECT_THAT(unknown, HasSubstr("8001 earlier periods are omitted"));
  EXPECT_THAT(unknown, HasSubstr(" to now: **etcd control-plane** dead:1"));
}

TEST(Excerpt, TellsTheSameOfItsTimeAsTheWholeJournal) {
  auto whole = long_trouble(100);
  whole.add(300, Kind::daemon, Change::happened, Severity::info, {}, "", "stopped", "the daemon has stopped");
  whole.add(700, Kind::daemon, Change::happened, Severity::info, {}, "", "started", "the daemon has started");
  std::ranges::stable_sort(whole.events, {}, &Event::at);
  const auto asked = options(650, 1000);
  Excerpt excerpt(asked.from - kBefore);
  for (const auto& event : whole.events) excerpt.add(event);
  const auto picked = excerpt.take();
  EXPECT_LT(picked.size(), 450U);
  EXPECT_EQ(write_report(picked, index_of(whole.events), asked), report_of(whole.events, asked));
}

TEST(OpenEvents, KnowWhatBeganAndDidNotEnd) {
  OpenEvents open;
  for (const auto& event : incident().events) open.take(event);
  EXPECT_THAT(words(open.list()), testing::ElementsAre("began loss_forward 10.0.0.1 by stamp",
                                                       "began firing QuorumwatchQuorumAtRisk",
                                                       "began stopped billing on orders"));
}

TEST(IncidentFirstStep, AWarningDoesNotAdviseOnAnOutage) {
  IncidentRecord record;
  auto& warning = record.ongoing.emplace_back();
  warning.subject = "QuorumwatchReplicationLag";
  warning.kind = Kind::alert;
  warning.severity = Severity::warning;
  warning.evidence = {{"first_step", "Check the replica."}};
  EXPECT_EQ(record.first_step(), "Check the replica.");
  record.ongoing.emplace(record.ongoing.begin())->severity = Severity::critical;
  EXPECT_EQ(record.first_step(), "");
}

TEST(Report, DatesOldFiguresAndListsEachStepOnce) {
  Story story;
  for (const auto* subject : {"Diverged team=a", "Diverged team=b"}) {
    story.add(0, Kind::alert, Change::began, Severity::critical, kEtcd, subject, "firing", "firing",
              {{"alertname", "Diverged"}, {"description", "5 kB are lost."}, {"first_step", "Stop a."}});
  }
  story.add(60, Kind::split_brain, Change::began, Severity::critical, kEtcd, "", "unfenced",
            "68 kB are lost");
  const auto report = report_of(story.events, options(0, 200));
  EXPECT_THAT(report, HasSubstr("68 kB are lost (as of 11:07:40).\n"));
  EXPECT_THAT(part(report, "What to do first"),
              HasSubstr("5 kB are lost. (as of 11:06:40)\n   First step: Stop a.\n"));
  EXPECT_THAT(part(report, "What to do first"), Not(HasSubstr("2. ")));
}

TEST(Report, HasNoEscapesInATerminal) {
  const std::string text = R"(http://a/b_c (1 * 2) \ **x**)";
  EXPECT_EQ(without_markdown("#\n* **a** *began* " + escape_markdown(text) + "\n  * b\n"),
            "#\n* a began " + text + "\n  * b\n");
}

TEST(Report, BeginsWithTwoLeadersAndDoesNotBuryThemUnderWhatFlaps) {
  Story story;
  story.add(0, Kind::alert, Change::began, Severity::critical, kEtcd, "Storm", "firing", "it fires",
            {{"alertname", "Storm"}});
  for (int second = 0; second < 20; second += 2) {
    story.add(second, Kind::election, Change::began, Severity::warning, kEtcd, "", "no_leader",
              "nobody leads");
    story.ends(second + 1, Kind::election, kEtcd, "", "no_leader", "a leads");
  }
  story.add(30, Kind::split_brain, Change::began, Severity::critical, kEtcd, "", "unfenced", "two lead");
  story.add(31, Kind::alert, Change::began, Severity::critical, kEtcd, "Split", "firing", "it fires",
            {{"alertname", "Split"}, {"description", "Stop one."}});
  const auto report = report_of(story.events, options(0, 40));
  EXPECT_THAT(part(report, "What to do first"),
              HasSubstr("1. **Split** (critical): Stop one.\n2. **Storm**"));
  EXPECT_THAT(part(report, "Summary"), HasSubstr("| 10 times in 19s |"));
  EXPECT_THAT(part(report, "Timeline"), HasSubstr("nobody leads (and 7 more like this until 11:06:58.000)"));
}

}  // namespace
}  // namespace qw::journal
