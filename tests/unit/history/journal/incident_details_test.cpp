#include "daemon/history/journal/incident_details.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/event_json.hpp"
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
  void resolve_last(int second) { events.push_back(end_of(events.back(), wall(second), "resolved")); }

  /// Host `host`, which runs a member of "cache", is unreachable. The ID of the incident is the host's name.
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

  EXPECT_EQ(details(of_host).record.id, "a");
  EXPECT_FALSE(details(unrelated).record.has_cause());
  const auto found = details(page);
  ASSERT_EQ(found.record.id, "a");
  EXPECT_EQ(found.record.since, wall(2));
  EXPECT_EQ(found.record.ended(), wall(1000));
  EXPECT_EQ(found.record.members_of({"redis", "cache"}), "a:1");
  std::vector<std::string> subjects;
  subjects.reserve(found.events.size());
  for (const auto& event : found.events) subjects.push_back(event.subject);
  EXPECT_THAT(subjects,
              testing::ElementsAre("SplitBrain", "a", "HostUnreachable cause=host_unreachable host=a", "a"));
  EXPECT_EQ(latest().size(), 2U);
}

TEST_F(IncidentsInJournal, AnOldCauseDoesNotClaimANewProblem) {
  diagnose(0, 0, "a");
  const auto page = fire(7200, "ConsumerStalled", "cache");
  const auto found = details(page);
  ASSERT_NE(found.record.id, "");
  EXPECT_FALSE(found.record.has_cause());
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
  EXPECT_EQ(latest().front().headline.subject, "ConsumerStopped");
}

TEST_F(IncidentsInJournal, ALinkKeepsItsIncidentWhenTheAlertFiresAgain) {
  fire(-5000, "Standing", "cache");
  const auto first = fire(0, "NoLeader", "cache");
  resolve_last(30);
  const auto second = fire(400, "NoLeader", "cache");
  EXPECT_EQ(details(first).record.ended(), wall(30));
  EXPECT_EQ(details(second).record.since, wall(400));
  EXPECT_EQ(details(second).record.ended(), std::nullopt);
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
  ASSERT_EQ(all[0].episodes.size(), 3U);
  EXPECT_EQ(all[0].episodes[0].ended, wall(20));
  EXPECT_EQ(all[0].episodes[2].since, wall(120));
  EXPECT_EQ(all[0].ended(), std::nullopt);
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

}  // namespace
}  // namespace qw::journal
