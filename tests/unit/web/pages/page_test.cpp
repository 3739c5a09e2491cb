#include "daemon/web/pages/page.hpp"
#include "daemon/core/model/facts.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>

#include "daemon/core/model/tuning.hpp"
#include "daemon/history/week/history.hpp"
#include "daemon/web/pages/lists.hpp"
#include "daemon/web/pages/sections.hpp"
#include "tests/support/cpp/in_order.hpp"
#include "tests/support/cpp/sanitized.hpp"
#include "tests/unit/web/pages/listed_view.hpp"
#include "tests/unit/web/pages/markup.hpp"

namespace qw::status {
namespace {

using journal::Change;
using journal::Event;
using journal::Kind;
using journal::Severity;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr auto gauge = MetricType::gauge;
constexpr MetricFamily kLeaders{"quorumwatch_leaders", gauge, "x", ""};
constexpr MetricFamily kClaim{"quorumwatch_leader_claim", gauge, "x", "member"};
constexpr MetricFamily kEpoch{"quorumwatch_leader_epoch", gauge, "x", ""};
constexpr MetricFamily kElections{"quorumwatch_leader_elections_total", gauge, "x", "cause"};
constexpr MetricFamily kOverlap{"quorumwatch_split_brain_overlap_seconds", gauge, "x", "bound"};
constexpr MetricFamily kSplit{"quorumwatch_split_brain", gauge, "x", "kind"};
constexpr MetricFamily kReplicaLag{"quorumwatch_replication_lag_seconds", gauge, "x", "member"};
constexpr MetricFamily kLinkUp{"quorumwatch_replication_link_up", gauge, "x", "member"};
constexpr MetricFamily kConsumerStatus{"quorumwatch_consumer_status", gauge, "x",
                                       "consumer_group topic status"};
constexpr MetricFamily kConsumerLag{"quorumwatch_consumer_lag_seconds", gauge, "x", "consumer_group topic"};
constexpr MetricFamily kCatchUp{"quorumwatch_consumer_catch_up_seconds", gauge, "x", "consumer_group topic"};
constexpr MetricFamily kRtt{"quorumwatch_rtt_seconds", gauge, "x", "member method"};
constexpr MetricFamily kLossSamples{"quorumwatch_rtt_loss_samples", gauge, "x", "member method"};
constexpr MetricFamily kLossRatio{"quorumwatch_rtt_loss_ratio", gauge, "x", "member method"};
constexpr MetricFamily kDirection{"quorumwatch_rtt_loss_direction_ratio", gauge, "x",
                                  "member method direction"};
constexpr MetricFamily kConfirmed{"quorumwatch_rtt_loss_confirmed", gauge, "x", "member method direction"};
constexpr MetricFamily kOffset{"quorumwatch_clock_offset_seconds", gauge, "x", "member source"};
constexpr MetricFamily kBound{"quorumwatch_clock_bound_seconds", gauge, "x", "member source"};
constexpr MetricFamily kClockState{"quorumwatch_clock_state", gauge, "x", "member state"};
constexpr MetricFamily kLimit{"quorumwatch_clock_limit_seconds", gauge, "x", "profile severity"};

const WallTime kNow(seconds(1'795'253'614));

/// A round in the making.
struct Maker {
  Maker(std::string system, std::string name) : samples(system, name) {
    round.target = {.system = std::move(system), .name = std::move(name)};
    round.success = true;
    round.number = 7;
    round.at = kNow - seconds(2);
  }
  RoundPtr make() {
    round.samples = samples.take();
    return std::make_shared<const Round>(std::move(round));
  }
  Round round;
  Samples samples;
};

View view_of(std::vector<RoundPtr> rounds) {
  auto snapshot = std::make_shared<store::Snapshot>();
  snapshot->rounds = std::move(rounds);
  View out;
  out.snapshot = std::move(snapshot);
  out.wall = kNow;
  out.now = SteadyTime(seconds(1000));
  return out;
}

RoundPtr etcd(std::string name = "control-plane") {
  Maker etcd("etcd", std::move(name));
  etcd.samples.add(kLeaders, 1);
  etcd.samples.add(kClaim, 1, {{"member", "10.0.0.1:2379"}});
  etcd.samples.add(kClaim, 0, {{"member", "10.0.0.2:2379"}});
  etcd.samples.add(kEpoch, 17);
  etcd.samples.add(kElections, 2, {{"cause", "unplanned"}});
  return etcd.make();
}

ListedProblem condition(TargetId target, Severity severity, std::string text) {
  ListedProblem out;
  out.kind = Kind::election;
  out.severity = severity;
  out.target = std::move(target);
  out.what = text;
  out.text = std::move(text);
  out.since = kNow - minutes(12);
  return out;
}

Event event(WallTime at, Kind kind, Change change, TargetId target, std::string subject, std::string text) {
  Event out;
  out.at = at;
  out.kind = kind;
  out.change = change;
  out.target = std::move(target);
  out.subject = std::move(subject);
  out.text = std::move(text);
  return out;
}

std::string section(const View& view, std::string_view id) {
  for (const auto& one : sections(with_listed_alerts(view))) {
    if (one.id == id) return one.html;
  }
  return {};
}
/// The page of the view's first target.
std::string first_target_page(const View& view) {
  return target_page(view, *view.snapshot->rounds.at(0));
}
/// Its text, after a look at its markup.
std::string text_of(const std::string& html) {
  const auto markup = read_markup(html);
  EXPECT_TRUE(markup.problems.empty()) << markup.problems.front() << " in\n" << html;
  return markup.text;
}

#define EXPECT_HAS(text, part) \
  EXPECT_NE((text).find(part), std::string::npos) << (part) << " not in\n" << (text)
#define EXPECT_HAS_NOT(text, part) \
  EXPECT_EQ((text).find(part), std::string::npos) << (part) << " in\n" << (text)

TEST(WrongNow, SaysThatNothingIsWrong) {
  const auto text = text_of(section(view_of({etcd()}), "part-wrong"));
  EXPECT_HAS(text, "All targets are healthy.");
  EXPECT_HAS(text, "1 of 1 target reachable.");
  EXPECT_HAS(text_of(section(view_of({}), "part-wrong")), "No target has been probed yet.");
}

TEST(WrongNow, TheWorstTargetStandsFirstWithConditionsAndAlertsTogether) {
  auto view = view_of({etcd(), Maker("redis", "sessions").make()});
  const TargetId redis{"redis", "sessions"}, control{"etcd", "control-plane"};
  add_problem(view, condition(control, Severity::warning, "no further voter may fail"));
  auto& split =
      add_problem(view, condition(redis, Severity::critical, "two leaders at once, both take writes"));
  add_problem(view, condition(control, Severity::info, "this is no trouble"));
  split.subject = "10.0.0.9:6379";
  split.unknown_since = kNow - minutes(3);
  split.alert = "QuorumwatchSplitBrain";
  AlertView alert;
  alert.name = "QuorumwatchSplitBrain";
  alert.severity = Severity::critical;
  alert.firing = true;
  alert.target = redis;
  alert.since = kNow - minutes(11);
  view.alerts.shown = {alert};
  alert.target = {};
  alert.severity = Severity::warning;
  alert.name = "QuorumwatchLoopLag";
  alert.description = "The loop stood still.";
  view.alerts.shown.push_back(alert);
  alert.firing = false;
  alert.name = "Pending";
  view.alerts.shown.push_back(alert);
  view.alerts.firing = 2;
  view.alerts.pending = 1;
  const auto html = section(view, "part-wrong");
  const auto text = text_of(html);
  EXPECT_HAS(text, "3 targets are unhealthy (1 critical).");
  EXPECT_HAS(text, "10.0.0.9:6379: two leaders at once, both take writes since 09:21:34 (12m ago)");
  EXPECT_HAS(text, "unknown since 09:30:34 (3m ago)");
  EXPECT_HAS(text, "Alert QuorumwatchSplitBrain firing since 09:22:34 (11m ago)");
  EXPECT_HAS(text, "quorumwatch itself");
  EXPECT_HAS(text, "The loop stood still.");
  EXPECT_HAS(text, "Alert QuorumwatchLoopLag firing since");
  EXPECT_HAS(text, "No further voter may fail");
  EXPECT_HAS(text, "1 alert pending.");
  EXPECT_HAS_NOT(text, "this is no trouble");
  EXPECT_HAS_NOT(text, "Alert Pending");
  EXPECT_TRUE(appear_in_order(text, "sessions", "control-plane"));
  EXPECT_HAS(html, "href=\"target/redis/sessions\"");
  EXPECT_HAS(html, "role=\"status\" aria-live=\"polite\"");
}

TEST(WrongNow, SaysWhatAPersonShouldPutRightAndGivesNoAllClear) {
  Maker postgres("postgres", "orders");
  postgres.round.facts->warnings = {{.member = "a:1", .text = "columns are hidden"}};
  const auto view = view_of({etcd(), postgres.make()});
  const auto text = text_of(section(view, "part-wrong"));
  EXPECT_HAS(text, "No faults detected, but some warnings need attention.");
  EXPECT_HAS(text, "orders a:1: columns are hidden");
  EXPECT_HAS_NOT(text_of(section(view_of({etcd()}), "part-wrong")), "Needs attention");
  EXPECT_HAS(text_of(target_page(view, *view.snapshot->rounds[1])), "a:1: columns are hidden");
}

TEST(WrongNow, WhatHasJustBegunStandsBeforeWhatIsOldAndAsSevere) {
  auto view = view_of({etcd()});
  const TargetId id{"etcd", "control-plane"}, other{"etcd", "other"};
  for (int i = 0; i < 6; ++i) add_problem(view, condition(id, Severity::warning, fmt::format("old {}", i)));
  add_problem(view, condition(id, Severity::warning, "just begun")).since = kNow;
  // Found a moment before, and the cause of it.
  auto& unreachable = add_problem(view, condition(id, Severity::warning, "it does not answer"));
  unreachable.kind = Kind::target;
  unreachable.since = kNow - seconds(2);
  add_problem(view, condition(other, Severity::warning, "something else"));
  const auto text = text_of(section(view, "part-wrong"));
  EXPECT_TRUE(appear_in_order(text, "Just begun", "Old "));
  EXPECT_TRUE(appear_in_order(text, "It does not answer", "Just begun"));
  EXPECT_TRUE(appear_in_order(text, "Just begun", "Something else"));
}

TEST(WrongNow, AnAlertThatIsWorseThanAllConditionsSaysWhatItIsAbout) {
  auto view = view_of({etcd()});
  const TargetId id{"etcd", "control-plane"};
  auto& slow = add_problem(view, condition(id, Severity::warning, "it reads, but less than comes in"));
  AlertView alert;
  alert.name = "QuorumwatchMessagesLost";
  alert.severity = Severity::critical;
  alert.firing = true;
  alert.target = id;
  alert.description = "842 messages are lost.";
  alert.since = kNow - minutes(1);
  view.alerts.shown = {alert};
  EXPECT_TRUE(appear_in_order(text_of(section(view, "part-wrong")), "842 messages are lost.", "It reads"));
  slow.severity = Severity::critical;
  EXPECT_HAS(text_of(section(view, "part-wrong")), "842 messages are lost.")
      << "another page does not hide it";
}

TEST(WrongNow, AlertsOfOneNameAreOneLine) {
  auto view = view_of({etcd()});
  AlertView alert;
  alert.name = "QuorumwatchClockStepped";
  alert.severity = Severity::warning;
  alert.firing = true;
  alert.target = {.system = "etcd", .name = "control-plane"};
  for (int i = 0; i < 4; ++i) {
    alert.description = fmt::format("The clock of m{} was set.", i);
    alert.since = kNow - minutes(4 - i);
    view.alerts.shown.push_back(alert);
  }
  const auto text = text_of(section(view, "part-wrong"));
  EXPECT_HAS(text, "Alert QuorumwatchClockStepped firing since 09:32:34 (1m ago), and 3 more with this name");
  EXPECT_TRUE(appear_in_order(text, "The clock of m3", "The clock of m1"));
}

TEST(WrongNow, WhatHasJustHappenedStandsThereUntilItIsOld) {
  auto view = view_of({etcd()});
  const TargetId id{"etcd", "control-plane"}, kafka{"kafka", "streams"};
  auto events = std::make_shared<std::vector<Event>>();
  const auto tell = [&](int seconds_ago, Kind kind, Change change, const TargetId& target,
                        std::string subject, std::string what, std::string text) {
    events->push_back(
        event(kNow - seconds(seconds_ago), kind, change, target, std::move(subject), std::move(text)));
    events->back().what = std::move(what);
  };
  tell(901, Kind::clock, Change::happened, id, "m", "step", "this is old");
  tell(200, Kind::election, Change::happened, id, "a", "planned", "leads now, after a planned election");
  tell(150, Kind::target, Change::ended, id, "b", "member_silent", "it answers again");
  tell(100, Kind::split_brain, Change::ended, id, "", "fenced", "both led for 1s");
  for (int i = 0; i < 3; ++i)
    tell(30 - i, Kind::consumer, Change::happened, kafka, "g", "rebalanced", "shared out again");
  view.events = events;
  auto text = text_of(section(view, "part-wrong"));
  EXPECT_HAS(text, "All targets are healthy.");
  EXPECT_HAS(text, "kafka streams g: shared out again (3 times in 15m) 09:33:06 (20s ago)");
  EXPECT_HAS(text, "Last 15 minutes");
  EXPECT_HAS(text, "ended (fenced split brain): both led for 1s");
  EXPECT_HAS(text, "a: leads now, after a planned election");
  EXPECT_TRUE(appear_in_order(text, "both led", "shared out"));
  EXPECT_HAS_NOT(text, "this is old");
  EXPECT_HAS_NOT(text, "it answers again");
  for (int i = 0; i < 9; ++i)
    tell(9 - i, Kind::clock, Change::happened, id, fmt::format("m{}", i), "step", "was set");
  text = text_of(section(view, "part-wrong"));
  EXPECT_HAS(text, "m8: was set");
  EXPECT_HAS_NOT(text, "m7: was set");
  EXPECT_HAS(text, "a: leads now");
  view.wall += minutes(16);
  EXPECT_HAS_NOT(text_of(section(view, "part-wrong")), "Last 15 minutes");
}

TEST(WhoLeads, SaysWhoInWhichEpochSinceWhenAndHow) {
  auto view = view_of({etcd()});
  auto events = std::make_shared<std::vector<Event>>();
  events->push_back(event(kNow - minutes(90), Kind::election, Change::happened,
                          TargetId{"etcd", "control-plane"}, "",
                          "unplanned: 10.0.0.1:2379 took over from 10.0.0.3:2379"));
  events->push_back(
      event(kNow, Kind::clock, Change::happened, TargetId{"etcd", "control-plane"}, "", "other"));
  events->push_back(
      event(kNow, Kind::election, Change::ended, TargetId{"etcd", "control-plane"}, "", "views"));
  view.events = events;
  const auto text = text_of(first_target_page(view));
  EXPECT_HAS(text, "the cluster10.0.0.1:237917");
  EXPECT_HAS(text, "one leader");
  EXPECT_HAS(text, "08:03:34 (1h ago)unplanned: 10.0.0.1:2379 took over from 10.0.0.3:2379");
  EXPECT_HAS(text, "2 unplanned");
  EXPECT_HAS(text_of(first_target_page(view_of({etcd()}))), "none observed");
  EXPECT_HAS_NOT(first_target_page(view_of({Maker("host", "a").make()})), "id=\"leaders\"");
}

TEST(WhoLeads, ShowsAConfirmedOverlap) {
  Maker redis("redis", "z");
  redis.samples.add(kLeaders, 2);
  redis.samples.add(kSplit, 1, {{"kind", "unfenced"}});
  redis.samples.add(kOverlap, 4.2, {{"bound", "lower"}});
  redis.samples.add(kOverlap, 6, {{"bound", "upper"}});
  for (const std::string_view member : {"a", "b"}) redis.samples.add(kClaim, 1, {{"member", member}});
  const auto text = text_of(first_target_page(view_of({redis.make()})));
  EXPECT_HAS(text, "two leaders at once, both accepting writes");
  EXPECT_HAS(text, "two leaders overlapped for at least 4.2s and at most 6s");
  EXPECT_HAS(text, "a, b");
}

TEST(Behind, TheOverviewNamesALaggingReplicaBeforeItIsAProblem) {
  Maker redis("redis", "sessions");
  redis.samples.add(kReplicaLag, 0, {{"member", "fine"}});
  redis.samples.add(kReplicaLag, 30, {{"member", "slow"}});
  redis.samples.add(kLinkUp, 1, {{"member", "slow"}});
  auto view = view_of({redis.make()});
  EXPECT_HAS(text_of(section(view, "part-wrong")), "1 replica is lagging: redis sessions slow.");
  auto& paused = add_problem(
      view, condition({"redis", "sessions"}, Severity::info, "its replay was paused by somebody"));
  paused.kind = Kind::replication;
  paused.subject = "slow";
  EXPECT_HAS(text_of(section(view, "part-wrong")),
             "1 replica is lagging: redis sessions slow: its replay was paused by somebody.");
  paused.severity = Severity::warning;
  EXPECT_HAS_NOT(text_of(section(view, "part-wrong")), "1 replica is lagging") << "it is told as a trouble";
  EXPECT_HAS(text_of(section(view, "part-targets")), "\xE2\x96\xB2 30s");
}

TEST(Behind, AConsumerPastItsThresholdIsNotKeepingUp) {
  Maker kafka("kafka", "events");
  auto tuning = std::make_shared<Tuning>();
  auto& entry = tuning->consumers.emplace_back();
  entry.match = *Pattern::compile("nightly");
  entry.thresholds[Threshold::consumer_lag] = 21600;
  kafka.round.tuning = tuning;
  for (const std::string_view group : {"billing", "nightly"}) {
    kafka.samples.add(kConsumerStatus, 1, {{"consumer_group", group}, {"topic", "t"}, {"status", "ok"}});
    kafka.samples.add(kConsumerLag, 3600, {{"consumer_group", group}, {"topic", "t"}});
  }
  const auto text = text_of(first_target_page(view_of({kafka.make()})));
  EXPECT_HAS(text, "billing on t");
  EXPECT_HAS(text, "lag exceeds the threshold of 10m");
  EXPECT_TRUE(appear_in_order(text, "! lagging", "nightly on t1h"));
  EXPECT_EQ(text.find("! lagging"), text.rfind("! lagging"));
}

TEST(Behind, LabelsALowerBoundOfTheLag) {
  static constexpr MetricFamily kLagError{"quorumwatch_consumer_lag_error_seconds", gauge, "x",
                                          "topic method"};
  Maker redis("redis", "workers");
  redis.samples.add(kConsumerLag, 61, {{"topic", "jobs"}});
  redis.samples.add(kLagError, std::numeric_limits<double>::infinity(),
                    {{"topic", "jobs"}, {"method", "at_least"}});
  redis.samples.add(kConsumerStatus, 1, {{"topic", "jobs"}, {"status", "slow"}});
  EXPECT_HAS(text_of(first_target_page(view_of({redis.make()}))), "at least 1m 1s");
}

TEST(Behind, SaysWhyAConsumerIsBehind) {
  Maker kafka("kafka", "events");
  kafka.samples.add(kConsumerLag, 61, {{"consumer_group", "orders"}, {"topic", "paid"}});
  kafka.samples.add(kCatchUp, 600, {{"consumer_group", "orders"}, {"topic", "paid"}});
  kafka.samples.add(kConsumerStatus, 1,
                    {{"consumer_group", "orders"}, {"topic", "paid"}, {"status", "slow"}});
  const auto text = text_of(first_target_page(view_of({kafka.make()})));
  EXPECT_HAS(text, "orders on paid");
  EXPECT_HAS(text, "slowmessages are produced faster than they are consumed");
  EXPECT_HAS(text, "about 10m");
  EXPECT_HAS(text, "1m 1s");
}

TEST(RoundTrips, SayInWordsWhatTheColoursShow) {
  Maker nodes("nodes", "mesh");
  const Samples::Label of{"member", "n1"}, by{"method", "stamp"};
  nodes.samples.add(kRtt, 0.00012, {of, by});
  nodes.samples.add(kLossSamples, 500, {of, by});
  nodes.samples.add(kLossRatio, 0.02, {of, by});
  nodes.samples.add(kDirection, 0.02, {of, by, {"direction", "forward"}});
  nodes.samples.add(kDirection, 0, {of, by, {"direction", "backward"}});
  nodes.samples.add(kConfirmed, 1, {of, by, {"direction", "forward"}});
  const auto html = first_target_page(view_of({nodes.make()}));
  EXPECT_HAS(text_of(html), "n1via stamp120us2%2%0%packet loss on the forward path");
  EXPECT_HAS(html, "<td data-n=\"RTT\" class=\"number heat h0\">120us</td>");
}

TEST(ClockOffsets, AreIntervalsOnOneAxisAndText) {
  Maker clocks("clocks", "ntp");
  clocks.samples.add(kLimit, 0.1, {{"profile", "default"}, {"severity", "critical"}});
  for (const auto& [member, offset] : {std::pair("good", 0.001), std::pair("bad", -0.25)}) {
    clocks.samples.add(kOffset, offset, {{"member", member}, {"source", "all"}});
    clocks.samples.add(kBound, 0.002, {{"member", member}, {"source", "all"}});
    clocks.samples.add(kClockState, 1,
                       {{"member", member}, {"state", offset < 0 ? "proved_skewed" : "proved_in_sync"}});
  }
  const auto html = first_target_page(view_of({clocks.make()}));
  const auto text = text_of(html);
  EXPECT_HAS(text, "bad confirmed skew: behind by 250ms \xC2\xB1 2ms");
  EXPECT_HAS(text, "the threshold of 100ms");
  EXPECT_HAS(text, "\xE2\x9C\x95 bad: -250msgood: +1ms");
  EXPECT_EQ(std::ranges::count(read_markup(html).tags, "circle"), 2);
}

TEST(AlertList, LinksTheRunbookAndNothingElse) {
  auto view = view_of({});
  AlertView alert;
  alert.name = "Some";
  alert.firing = true;
  alert.value = 2;
  alert.labels.set("member", "m1");
  alert.since = kNow - minutes(1);
  alert.unknown_since = kNow - seconds(30);
  alert.description = "It happened.";
  alert.runbook_url = "https://example.org/some";
  view.alerts.shown = {alert};
  alert.firing = false;
  alert.runbook_url = "javascript:alert(1)";
  view.alerts.shown.push_back(alert);
  view.alerts.firing = 1;
  view.alerts.pending = 1;
  view.alerts.unknown = 2;
  const auto html = section(view, "part-alerts");
  const auto text = text_of(html);
  EXPECT_HAS(text, "1 firing, 1 pending, 2 of them unknown.");
  EXPECT_HAS(text, "firing since 09:32:34 (1m ago)unknown since 09:33:04 (30s ago)");
  EXPECT_HAS(text, "It happened.value 2, member m1");
  EXPECT_HAS(html, "href=\"https://example.org/some\"");
  EXPECT_HAS_NOT(html, "href=\"javascript");
  EXPECT_HAS(text_of(section(view_of({}), "part-alerts")), "No alerting rules are loaded");
}

TEST(Timeline, TheNewestEventStandsFirst) {
  auto view = view_of({});
  EXPECT_HAS(text_of(section(view, "part-timeline")), "No events since");
  auto events = std::make_shared<std::vector<Event>>();
  for (int i = 0; i < 100; ++i) {
    events->push_back(event(kNow - minutes(200 - i), Kind::clock, i % 2 == 0 ? Change::began : Change::ended,
                            TargetId{"clocks", "ntp"}, fmt::format("m{}", i), "it is off"));
  }
  view.events = events;
  const auto text = text_of(section(view, "part-timeline"));
  EXPECT_TRUE(appear_in_order(text, "ended: m99: it is off", "began: m98: it is off"));
  EXPECT_HAS(text, " more earlier events");
  EXPECT_HAS(section(view, "part-timeline"), "<a href=\"api/v1/journal?limit=100\">");
}

TEST(Timeline, ShowsOneLinePerAlertTransition) {
  auto view = view_of({});
  auto events = std::make_shared<std::vector<Event>>();
  const auto add = [&](int minutes_ago, Change change, const char* what, const char* text) {
    events->push_back(event(kNow - minutes(minutes_ago), Kind::alert, change, {}, "Down", text));
    events->back().what = what;
  };
  add(3, Change::began, "pending", "pending: No reply.");
  add(2, Change::ended, "pending", "the alert is now firing");
  add(2, Change::began, "firing", "firing: No reply.");
  add(1, Change::ended, "firing", "resolved: No reply.");
  view.events = events;
  EXPECT_HAS(text_of(section(view, "part-timeline")),
             "The latest events.09:32:34 (1m ago) resolved: Down: No reply."
             "09:31:34 (2m ago) firing: Down: No reply."
             "09:30:34 (3m ago) pending: Down: No reply.Full journal");
}

TEST(TargetPage, ShowsItsFactsSamplesAndItsOwnTimeline) {
  Maker maker("etcd", "a/b c");
  maker.samples.add(kEpoch, 17);
  LeadershipClaim claim;
  claim.member = "m1";
  claim.claim = Claim::leader;
  claim.tenure.epoch = 18446744073709551615ULL;
  maker.round.facts->claims.push_back(claim);
  const auto round = maker.make();
  auto view = view_of({round});
  auto events = std::make_shared<std::vector<Event>>();
  events->push_back(event(kNow, Kind::daemon, Change::happened, round->target, "", "mine"));
  events->push_back(event(kNow, Kind::daemon, Change::happened, TargetId{"etcd", "other"}, "", "not mine"));
  view.events = events;
  add_problem(view, condition(round->target, Severity::critical, "nobody leads"));
  add_problem(view, condition({"etcd", "other"}, Severity::critical, "not this one"));
  const auto text = text_of(target_page(view, *round)) + text_of(target_page(view, *round, {.raw = true}));
  EXPECT_HAS(text, "Nobody leads since");
  EXPECT_HAS(text, "m1leader18446744073709551615none");
  EXPECT_HAS(target_page(view, *round), "api/v1/journal?limit=100&amp;target=etcd/a%2Fb%20c");
  EXPECT_HAS(text, "quorumwatch_leader_epoch{system=\"etcd\",target=\"a/b c\"}17");
  EXPECT_HAS(text, "mine");
  EXPECT_HAS_NOT(text, "not mine");
  EXPECT_HAS_NOT(text, "not this one");
  EXPECT_HAS(section(view, "part-targets"), "href=\"target/etcd/a%2Fb%20c\"");
  EXPECT_FALSE(text.contains("were not listed"));
  auto deferred = *round;
  deferred.facts->traits.listing_deferred = true;
  EXPECT_HAS(text_of(target_page(view, deferred, {.raw = true})),
             "Queues and consumer groups were not listed");
}

TEST(StatusPage, SaysWhoAsksWhatOneDaemonAtATimeAsks) {
  auto view = view_of({etcd()});
  EXPECT_HAS_NOT(section(view, "part-placement"), "<section");
  view.placement[{"kafka", "a"}] = {.decided = true, .here = true};
  view.placement[{"kafka", "b"}] = {.decided = true, .here = false, .asker = "10.0.0.2:10979"};
  view.placement[{"kafka", "c"}] = {
      .decided = true, .here = true, .asker = "", .silent = {"10.0.0.3:10979", "10.0.0.4:10979"}};
  view.placement[{"kafka", "d"}] = {.decided = true, .here = true, .asker = "10.0.0.5:10979"};
  view.placement[{"kafka", "e"}] = {};
  const auto text = text_of(section(view, "part-placement"));
  EXPECT_HAS(text, "kafka athis daemonnone");
  EXPECT_HAS(text, "kafka b10.0.0.2:10979none");
  EXPECT_HAS(text,
             "kafka cthis daemon10.0.0.3:10979, 10.0.0.4:10979 are unreachable and may also be probing");
  EXPECT_HAS(text, "kafka dthis daemon and 10.0.0.5:10979handover in progress: both daemons probe briefly");
  EXPECT_HAS(text, "kafka eunknown until the other daemons are polled");
  EXPECT_TRUE(appear_in_order(text, "kafka c", "kafka a")) << "what is in doubt comes first";
}

/// Everything that comes from outside is as bad as it can be.
View hostile_view(const std::string& bad) {
  Maker maker("etcd", bad);
  maker.round.reason = bad;
  maker.round.facts->unanswered.push_back(
      {.member = bad, .asked = {}, .error = Error(ErrorKind::protocol, bad)});
  LeadershipClaim claim;
  claim.member = bad;
  claim.follows = bad;
  maker.round.facts->claims.push_back(claim);
  const Samples::Label member{"member", bad};
  maker.samples.add(kLeaders, 2);
  maker.samples.add(kClaim, 1, {member});
  static constexpr MetricFamily kMemberUp{"quorumwatch_member_up", gauge, "x", "member"};
  maker.samples.add(kMemberUp, 0, {member});
  maker.samples.add(kReplicaLag, 99, {member});
  maker.samples.add(kConsumerLag, 99, {{"consumer_group", bad}, {"topic", bad}});
  maker.samples.add(kConsumerStatus, 1, {{"consumer_group", bad}, {"topic", bad}, {"status", "stalled"}});
  maker.samples.add(kLossSamples, 9, {member, {"method", bad}});
  maker.samples.add(kOffset, 1, {member, {"source", "all"}});
  const auto round = maker.make();
  auto view = view_of({round});
  add_problem(view, condition(round->target, Severity::critical, bad)).subject = bad;
  AlertView alert;
  alert.name = alert.summary = alert.description = alert.runbook_url = bad;
  alert.firing = true;
  alert.target = round->target;
  alert.labels.set("member", bad);
  view.alerts.shown = {alert};
  auto events = std::make_shared<std::vector<Event>>();
  events->push_back(event(kNow, Kind::daemon, Change::happened, round->target, bad, bad));
  view.events = events;
  view.causes = {{.host = bad,
                  .summary = bad,
                  .evidence = {bad},
                  .affected = {{.target = round->target, .members = {bad}}}}};
  view.history = std::make_shared<const History>(with_sample(nullptr, *view.snapshot, view.now));
  view.placement[{bad, bad}] = {.decided = true, .here = true, .asker = bad, .silent = {bad}};
  return view;
}

TEST(Page, AHostileTextIsTextEverywhere) {
  constexpr std::size_t kLong = test::kSlow ? 1 << 16 : 1 << 20;
  const std::string texts[] = {"<script>alert(1)</script>",
                               "\"><img src=x onerror=alert(1)>",
                               "'onmouseover='x",
                               "</section></main><script src=//evil>",
                               std::string("a\0b\x01\x1b[2J\n\xff\xc3", 11),
                               "\xE2\x80\xAE"
                               "drawkcab",
                               "&lt;b&gt;",
                               "]]>--><!--",
                               std::string(kLong, '<'),
                               std::string(kLong, '\xff')};
  for (const auto& bad : texts) {
    const auto view = hostile_view(bad);
    auto page = page_head("quorumwatch", "/", "/events?since=1", kNow);
    for (const auto& one : sections(view)) page += one.html;
    page += page_tail();
    EXPECT_LT(page.size(), 100'000U);
    for (const auto& html :
         {page, target_page(view, *view.snapshot->rounds[0]),
          target_page(view, *view.snapshot->rounds[0], {.raw = true}),
          list_page(view, {.list = List::search}),
          list_page(view, {.list = List::search, .text = bad.substr(0, 256), .team = bad.substr(0, 256)})}) {
      const auto markup = read_markup(html);
      ASSERT_TRUE(markup.problems.empty()) << markup.problems.front() << " of " << bad.substr(0, 40);
      EXPECT_EQ(std::ranges::count(markup.tags, "script"), 1) << "our own";
      EXPECT_FALSE(markup.has_tag("img"));
      for (const auto& attribute : markup.attributes) {
        EXPECT_FALSE(attribute.starts_with("on") || attribute.starts_with("style")) << attribute;
      }
      EXPECT_TRUE(std::ranges::none_of(html, [](char c) { return c >= '\0' && c < ' '; }) ||
                  html.find_first_of("\x01\x1b") == std::string::npos);
    }
  }
}

TEST(Page, HasWhatKeyboardsAndScreenReadersNeedAndNothingInline) {
  const auto page = page_head("quorumwatch", "/", "/events?since=1", kNow) + page_tail();
  const auto markup = read_markup(page);
  EXPECT_TRUE(markup.problems.empty()) << markup.problems.front();
  for (const auto* tag : {"main", "header", "footer", "nav", "noscript"})
    EXPECT_TRUE(markup.has_tag(tag)) << tag;
  EXPECT_HAS(page, "<html lang=\"en\">");
  EXPECT_HAS(page, "href=\"#main\"");
  EXPECT_HAS(page, "<noscript><meta http-equiv=\"refresh\" content=\"10\"></noscript>");
  EXPECT_HAS(page, "<script src=\"status.js?");
  EXPECT_FALSE(markup.has_tag("style"));
  EXPECT_HAS(style_sheet(), "prefers-color-scheme: dark");
  EXPECT_HAS(style_sheet(), "prefers-reduced-motion");
  EXPECT_HAS(style_sheet(), ":focus-visible");
}

// People show it below a path of another web server, which hands the rest of the path on.
TEST(Page, LinksAreSeenFromThePageItself) {
  EXPECT_EQ(way_home("/"), "./");
  EXPECT_EQ(way_home("/alert/QuorumwatchNoLeader"), "../");
  EXPECT_EQ(way_home("/target/etcd/a%2Fb"), "../../");
  const auto page = page_head("a", "/target/etcd/a", "/events?since=1", kNow) + page_tail();
  EXPECT_HAS(page, "<base href=\"../../\">");
  EXPECT_HAS(page, "data-live=\"events?since=1\"");
  EXPECT_HAS(page, "href=\"target/etcd/a#main\"");
  EXPECT_FALSE(page.contains("=\"/"));
}

}  // namespace
}  // namespace qw::status
