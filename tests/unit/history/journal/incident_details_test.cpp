#include "daemon/history/journal/incident_details.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/incident_index.hpp"
#include "daemon/history/journal/journal_files.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/history/journal/rounds.hpp"
#include "tests/unit/history/journal/scratch.hpp"

namespace qw::journal {
namespace {

class IncidentsInJournal : public testing::Test {
 protected:
  /// Returns the ID in the alert's link.
  std::string fire(int second, const std::string& name, const std::string& target,
                   const std::string& host = "") {
    const std::string system = target.empty() ? "" : "redis";
    events.push_back({.at = wall(second),
                      .kind = Kind::alert,
                      .change = Change::began,
                      .severity = Severity::critical,
                      .target = {.system = system, .name = target},
                      .subject = host.empty() ? name : name + " cause=host_unreachable host=" + host,
                      .what = "firing",
                      .text = "firing: " + name,
                      .evidence = {{"alertname", name}}});
    return rules::incident_of_alert(name, system, target, host, wall(second - 1));
  }
  Event begin(int second, const std::string& what, const std::string& subject = "",
              Severity severity = Severity::warning, Kind kind = Kind::target) {
    return events.emplace_back(Event{.at = wall(second),
                                     .kind = kind,
                                     .change = Change::began,
                                     .severity = severity,
                                     .target = {"redis", "cache"},
                                     .subject = subject,
                                     .what = what,
                                     .text = "the server is down",
                                     .evidence = {}});
  }
  void end(int second, const Event& began) { events.push_back(end_of(began, wall(second), "")); }
  void resolve_last(int second) { events.push_back(end_of(events.back(), wall(second), "resolved")); }

  /// Host `host`, which runs a member of "cache", is unreachable. The ID of the fault is the host's name.
  void diagnose(int second, int since, const std::string& host, unsigned episodes = 1) {
    const causes::Cause cause{.host = host,
                              .since = wall(since),
                              .summary = "Host " + host + " is unreachable.",
                              .affected = {{.target = {"redis", "cache"}, .members = {host + ":1"}}},
                              .incident = host,
                              .episodes = episodes};
    for (auto& event : watch.on_causes({cause}, wall(second))) events.push_back(std::move(event));
  }
  void repair(int second) {
    for (auto& event : watch.on_causes({}, wall(second))) events.push_back(std::move(event));
  }

  std::vector<IncidentRecord> latest() const { return read_incidents("", events, "").value().latest; }
  IncidentDetails details(const std::string& id) const {
    return read_incidents("", events, id).value().wanted.value_or(IncidentDetails());
  }

  CauseWatch watch;
  std::vector<Event> events;
};

TEST_F(IncidentsInJournal, AnAlertLeadsToACauseThatWasFoundAfterIt) {
  const auto page = fire(10, "SplitBrain", "cache");
  const auto unrelated = fire(11, "Lag", "other");
  diagnose(15, 2, "a");
  const auto of_host = fire(900, "HostUnreachable", "", "a");
  repair(1000);

  EXPECT_EQ(details(of_host).record.id, details("a").record.id);
  EXPECT_EQ(details(unrelated).record.cause(), "");
  const auto found = details(page);
  ASSERT_EQ(found.record.id, details("a").record.id);
  EXPECT_EQ(found.record.cause(), "Host a was unreachable.");
  EXPECT_EQ(found.record.since, wall(10));
  EXPECT_EQ(found.record.ended, std::nullopt) << "its alerts still fire";
  EXPECT_EQ(found.record.members_of({"redis", "cache"}), "a:1");
  std::vector<std::string> subjects;
  subjects.reserve(found.events.size());
  for (const auto& event : found.events) subjects.push_back(event.subject);
  EXPECT_THAT(subjects,
              testing::ElementsAre("SplitBrain", "a", "HostUnreachable cause=host_unreachable host=a", "a"));
  EXPECT_EQ(latest().size(), 2U);
}

TEST_F(IncidentsInJournal, ACauseChangesNeitherTheIdNorTheSeverityNorTheEnd) {
  const auto dead = begin(0, "member_silent", "a:1");
  const auto id = latest().at(0).id;
  diagnose(5, 0, "a");
  const auto outage = begin(10, "no_leader", "", Severity::critical);
  EXPECT_EQ(latest().at(0).notification(), "has not paged yet");
  repair(50);
  end(60, outage);
  ASSERT_EQ(latest().size(), 1U);
  const auto record = latest()[0];
  EXPECT_EQ(record.id, id);
  EXPECT_EQ(record.headline(), "redis cache: no leader");
  EXPECT_EQ(record.summary(), "The server was down");
  EXPECT_EQ(record.worst.severity, Severity::critical);
  EXPECT_EQ(record.ended, std::nullopt);
  end(900, dead);
  EXPECT_EQ(latest()[0].headline(), "redis cache: no leader");
  EXPECT_EQ(latest()[0].ended, wall(900));
}

TEST_F(IncidentsInJournal, APastOutageKeepsItsNameAndPeriodWhileAMinorProblemRemains) {
  begin(0, "member_silent", "a:1");
  end(40, begin(10, "no_leader", "", Severity::critical));

  const auto past = latest().at(0);
  EXPECT_EQ(past.headline(), "redis cache: no leader");
  EXPECT_EQ(past.severity(), Severity::critical);
  EXPECT_EQ(past.headline_period.since, wall(10));
  EXPECT_EQ(past.headline_period.ended, wall(40));
  EXPECT_EQ(past.ended, std::nullopt);

  IncidentIndex index;
  for (const auto& event : events) index.take(event);
  const auto present = index.open()->at(0);
  EXPECT_EQ(present.headline(), "redis cache: member unreachable");
  EXPECT_EQ(present.severity(), Severity::warning);
  EXPECT_EQ(present.headline_period.since, wall(0));
  EXPECT_EQ(present.headline_period.ended, std::nullopt);
}

TEST_F(IncidentsInJournal, TheAftermathOfAFaultIsNeitherItsCauseNorAnIncident) {
  begin(0, "incomplete", "queues");
  begin(0, "link_down", "a:1");
  diagnose(5, 0, "a");
  auto aftermath = events.back();
  repair(60);
  aftermath.at = wall(70);
  aftermath.what = "member_isolated";
  aftermath.text = "The member is isolated.";
  events.push_back(aftermath);
  ASSERT_EQ(latest().size(), 1U);
  EXPECT_EQ(latest()[0].cause(), "Host a was unreachable.");
}

TEST_F(IncidentsInJournal, ACrashLoopIsOneIncidentWhicheverSymptomAProbeCatches) {
  end(5, begin(0, "member_silent", "a:1"));
  end(10, begin(5, "link_down", "b:1"));
  end(45, begin(40, "link_down", "b:1"));
  end(95, begin(90, "member_silent", "a:1"));
  ASSERT_EQ(latest().size(), 1U);
  EXPECT_EQ(latest()[0].episodes, 3U);
}

TEST_F(IncidentsInJournal, ALateWarningBelongsToItsMember) {
  begin(0, "member_silent", "a:1");
  diagnose(5, 0, "a");
  begin(3000, "member_silent", "b:1");
  const auto link = fire(3001, "LagLong", "cache");
  events.back().subject += " member=a:1";
  EXPECT_EQ(details(link).record.cause(), "Host a is unreachable.");
  EXPECT_EQ(latest().size(), 2U);
}

TEST_F(IncidentsInJournal, APlainAlertBelongsToTheIncidentInWhichItsConditionBegan) {
  begin(0, "member_silent", "a:1");
  const auto fire_after_pending = [this](int pending, int firing, const std::string& name) {
    const auto began = begin(pending, "pending", name, Severity::info, Kind::alert);
    end(firing, began);
    return fire(firing, name, "cache");
  };
  const auto related = fire_after_pending(10, 3000, "Related");
  EXPECT_EQ(details(related).record.since, wall(0));
  begin(4000, "member_silent", "b:1");
  const auto unrelated = fire_after_pending(4100, 4200, "Unrelated");
  EXPECT_EQ(details(unrelated).record.since, wall(4200));
}

TEST_F(IncidentsInJournal, TheLinkOfAConsumerNeverOpensASplitBrain) {
  begin(0, "stopped", "mailer on jobs", Severity::critical, Kind::consumer);
  const auto consumer = fire(10, "Stopped", "cache");
  events.back().subject += " consumer_group=mailer";
  begin(12, "unfenced", "", Severity::critical, Kind::split_brain);
  const auto split = fire(13, "QuorumwatchSplitBrain", "cache");
  EXPECT_EQ(details(consumer).record.headline(), "redis cache: Stopped");
  EXPECT_EQ(details(consumer).events.size(), 2U);
  EXPECT_EQ(details(split).record.since, wall(12));
}

TEST_F(IncidentsInJournal, AStepOfTheClockChangesNoLinkAndJoinsNothing) {
  const auto link = fire(0, "Down", "cache");
  events.back().evidence.emplace_back("link", link);
  events.back().at = wall(3600);
  resolve_last(30);
  begin(100, "member_silent", "b:1");
  EXPECT_EQ(details(link).record.headline(), "redis cache: Down");
  EXPECT_EQ(details(link).record.duration(wall(100)), Nanoseconds(0));
  EXPECT_EQ(latest().size(), 2U);
}

TEST_F(IncidentsInJournal, AnIncidentOfAnEarlierReleaseKeepsTheIdOfItsCause) {
  begin(0, "member_silent", "a:1");
  diagnose(5, 1, "a");
  std::ranges::find(events.back().evidence, kFaultEvidence, [](const auto& fact) {
    return fact.first;
  })->first = "incident";
  EXPECT_EQ(latest().at(0).id, "a");
  EXPECT_EQ(latest().at(0).since, wall(1));
  EXPECT_EQ(details("a").events.size(), 2U);
}

TEST_F(IncidentsInJournal, AnOldCauseDoesNotClaimANewProblem) {
  diagnose(0, 0, "a");
  const auto page = fire(7200, "ConsumerStalled", "cache");
  const auto found = details(page);
  ASSERT_NE(found.record.id, "");
  EXPECT_EQ(found.record.cause(), "");
  EXPECT_EQ(details(found.record.id).record.since, wall(7200));
}

TEST_F(IncidentsInJournal, ACauseThatHasEndedDoesNotHideALaterPage) {
  diagnose(0, 0, "a");
  fire(5, "MemberUnanswered", "cache");
  events.back().severity = Severity::warning;
  repair(20);
  events.push_back(end_of(events[1], wall(21), "resolved"));
  EXPECT_EQ(latest().size(), 1U);
  fire(200, "ConsumerStopped", "cache");
  ASSERT_EQ(latest().size(), 2U);
  EXPECT_EQ(latest().front().worst.subject, "ConsumerStopped");
}

TEST_F(IncidentsInJournal, ALinkKeepsItsIncidentWhenTheAlertFiresAgain) {
  fire(-5000, "Standing", "cache");
  const auto first = fire(0, "NoLeader", "cache");
  resolve_last(30);
  const auto second = fire(400, "NoLeader", "cache");
  EXPECT_EQ(details(first).record.ended, wall(30));
  EXPECT_EQ(details(second).record.since, wall(400));
  EXPECT_EQ(details(second).record.ended, std::nullopt);
  EXPECT_EQ(latest().size(), 3U);
  for (const auto* id : {"x", "-", "99999999999999999999-0", "18446744073709551615-0", "1795000000-"})
    EXPECT_EQ(details(id).record.id, "") << id;
  EXPECT_EQ(details(rules::incident_of_alert("NoLeader", "redis", "cache", "", wall(-9000))).record.id, "");
}

TEST_F(IncidentsInJournal, EpisodesAreOneIncident) {
  diagnose(0, 0, "a");
  repair(20);
  diagnose(60, 60, "a", 2);
  diagnose(120, 120, "a", 3);
  const auto all = latest();
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].episodes, 3U);
  EXPECT_THAT(all[0].episode_starts, testing::ElementsAre(wall(0), wall(60), wall(120)));
  EXPECT_EQ(all[0].ended, std::nullopt);
}

TEST_F(IncidentsInJournal, TheHeadlineHasItsOwnPeriodAndAllItsCauses) {
  diagnose(0, 0, "a");
  repair(40);
  diagnose(780, 780, "a", 2);
  const auto first_host = events.back();
  watch = {};
  diagnose(781, 780, "b");
  const auto outage = [this](int second, const char* what) {
    begin(second, what, "", Severity::critical);
    events.back().evidence = {{"impact", "outage"}};
    return events.back();
  };
  end(790, outage(782, "no_leader"));
  const auto lost = outage(790, "lost");
  fire(800, "QuorumwatchQuorumLost", "cache");
  const auto alert = events.back();
  ASSERT_EQ(latest().size(), 1U);
  EXPECT_EQ(latest()[0].headline_period.duration(wall(812)), std::chrono::seconds(30));
  end(852, lost);
  repair(852);
  end(880, alert);
  end(2000, first_host);
  const auto record = latest().at(0);
  EXPECT_EQ(record.headline_period.duration(wall(3000)), std::chrono::seconds(70));
  EXPECT_EQ(record.duration(wall(3000)), std::chrono::seconds(2000));
  EXPECT_EQ(record.cause(), "Host a was unreachable. Host b was unreachable.");
}

TEST_F(IncidentsInJournal, ACauseThatEndedEarlierIsNotThatOfTheHeadline) {
  begin(0, "link_down", "a:1");
  diagnose(1, 0, "a");
  repair(40);
  begin(900, "diverged_data", "a:1", Severity::critical);
  EXPECT_EQ(latest().at(0).cause(), "Not identified. Earlier in this incident: Host a was unreachable.");
}

TEST_F(IncidentsInJournal, ARecurringProblemIsDatedByItsLongestOccurrence) {
  for (int start = 0; start < 10'000; start += 100)
    end(start + (start == 300 ? 50 : 10), begin(start, "member_silent", "a:1"));
  const auto period = latest().at(0).headline_period;
  EXPECT_EQ(period.since, wall(300));
  EXPECT_EQ(period.ended, wall(350));
  EXPECT_TRUE(period.is_repeated);
}

TEST_F(IncidentsInJournal, TheHeadlineLastsWhileAnyMemberHasItsProblem) {
  const auto first = begin(0, "member_silent", "a:1");
  begin(5, "member_silent", "b:1");
  end(30, first);
  EXPECT_EQ(latest().at(0).headline_period.duration(wall(90)), std::chrono::seconds(90));
}

TEST_F(IncidentsInJournal, AnEventInAFileAndInMemoryCountsOnce) {
  const auto page = fire(0, "NoLeader", "cache");
  resolve_last(30);
  const Scratch scratch;
  const auto folder = scratch.path("journal");
  ASSERT_TRUE(JournalFiles(folder).append(encode_event(events[0]) + "\n", {}));
  const auto found = read_incidents(folder, events, page).value().wanted.value_or(IncidentDetails());
  EXPECT_EQ(found.events, events);
}

TEST_F(IncidentsInJournal, SizesAreLimitedWithoutLosingAnEndOrAnOngoingIncident) {
  diagnose(0, 0, "a");
  fire(1, "First", "cache");
  const auto first = events.back();
  for (int i = 0; i < 2100; ++i) {
    fire(2, "Alert" + std::to_string(i), "cache");
    fire(2, "Down", "target" + std::to_string(i));
    resolve_last(2);
  }
  events.push_back(end_of(first, wall(9), "resolved"));
  const auto found = details("a");
  EXPECT_TRUE(found.truncated);
  ASSERT_EQ(found.events.size(), 1001U);
  EXPECT_EQ(found.events.back().change, Change::ended);
  EXPECT_EQ(latest().size(), 200U);
}

TEST(IncidentsOfARelease, AreListedAndCanBeOpened) {
  const auto folder = std::string(test::source_dir()) + "/tests/e2e/compat/0.2.0/storage/journal";
  const auto found = read_incidents(folder, {}, "");
  ASSERT_TRUE(found);
  ASSERT_FALSE(found->latest.empty());
  for (const auto& record : found->latest) {
    const auto details = read_incidents(folder, {}, record.id).value().wanted.value_or(IncidentDetails());
    EXPECT_FALSE(details.events.empty()) << record.id;
  }
}

TEST(AlertLinks, DifferBetweenTheHostTargetsOfTwoNodes) {
  EXPECT_NE(rules::incident_of_alert("Clock", "host", "host", "node1", wall(0)),
            rules::incident_of_alert("Clock", "host", "host", "node2", wall(0)));
}

TEST_F(IncidentsInJournal, TheLinkOfAnAlertFromAnEarlierPodLeadsToItsContinuation) {
  fire(7200, "Lag", "cache");
  fire(9000, "Lag", "other");
  const auto earlier = [](const char* target) {
    return rules::incident_of_alert("Lag", "redis", target, "", wall(0));
  };
  EXPECT_EQ(details(earlier("cache")).record.since, wall(7200));
  EXPECT_EQ(details(earlier("other")).record.id, "") << "this alert fired anew";
}

TEST_F(IncidentsInJournal, TheAlertsOfALostGroupLeadToItsCause) {
  diagnose(10, 5, "");
  for (const std::string host : {"a", "b"}) {
    const auto link = fire(310, "HostUnreachable", "", host);
    events.back().subject += " kind=lost_together";
    EXPECT_EQ(latest().size(), 1U) << link;
  }
}

}  // namespace
}  // namespace qw::journal
