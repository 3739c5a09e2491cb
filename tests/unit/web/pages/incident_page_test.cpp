#include "daemon/web/pages/incident_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/history/journal/open_events.hpp"
#include "daemon/web/pages/recent_events.hpp"
#include "tests/unit/web/pages/markup.hpp"

namespace qw::status {
namespace {

const WallTime kIncidentBegan{std::chrono::seconds(1'795'000'000)};

/// A partition that has ended, and a split brain that continues. `text` is in every field that a server or a
/// rule can fill.
std::vector<journal::Event> partition_events(const std::string& text, const std::string& runbook) {
  const TargetId target{.system = "redis", .name = "cache" + text};
  const journal::Event cause{.at = kIncidentBegan,
                             .kind = journal::Kind::cause,
                             .change = journal::Change::began,
                             .severity = journal::Severity::warning,
                             .target = {},
                             .subject = "a",
                             .what = "host_partitioned",
                             .text = "Host a is cut off." + text,
                             .evidence = {{"host", "a"},
                                          {"incident", "1-a"},
                                          {"targets", "redis/" + target.name},
                                          {"observed", "host b cannot reach host a" + text},
                                          {"members", "redis/" + target.name + ": a:6379" + text}}};
  const journal::Event split{.at = kIncidentBegan + std::chrono::seconds(10),
                             .kind = journal::Kind::split_brain,
                             .change = journal::Change::began,
                             .severity = journal::Severity::critical,
                             .target = target,
                             .subject = "",
                             .what = "unfenced",
                             .text = "two members accept writes" + text,
                             .evidence = {}};
  auto alert = split;
  alert.kind = journal::Kind::alert;
  alert.subject = "QuorumwatchSplitBrain" + text;
  alert.what = "firing";
  alert.evidence = {{"alertname", "QuorumwatchSplitBrain"},
                    {"first_step", "Stop a:6379." + text},
                    {"runbook_url", runbook}};
  return {cause, split, alert, journal::end_of(cause, kIncidentBegan + std::chrono::seconds(40), "")};
}

Markup incident_markup(const std::vector<journal::Event>& events, const std::string& id) {
  View view;
  view.wall = kIncidentBegan + std::chrono::hours(1);
  auto markup = read_markup(incident_page(view, id, journal::read_incidents("", events, id).value()));
  EXPECT_THAT(markup.problems, testing::IsEmpty());
  return markup;
}

TEST(IncidentPage, HasTheDiagnosisTheDamageAndTheSteps) {
  const auto page =
      incident_markup(partition_events("", "http://old:1/runbooks/QuorumwatchSplitBrain?target=a"), "1-a");
  for (const auto* text :
       {"Host a was cut off.", "ongoing. The incident raised a critical alert.",
        "Host b could not reach host a.", "redis cache: a:6379", "Stop a:6379.", "Two members accept writes"})
    EXPECT_THAT(page.text, testing::HasSubstr(text));
  EXPECT_THAT(page.attributes, testing::IsSupersetOf({R"(href="runbooks/QuorumwatchSplitBrain?target=a")",
                                                      R"(href="runbooks/QuorumwatchHostPartitioned")"}));
}

TEST(IncidentPage, AFaultAfterASplitBrainIsNotItsCause) {
  auto events = partition_events("", "");
  events.pop_back();
  events.front().at = kIncidentBegan + std::chrono::seconds(40);
  events.front().evidence.emplace_back("fault", "1-a");
  std::ranges::rotate(events, events.begin() + 1);
  const auto page = incident_markup(events, "1-a");
  EXPECT_THAT(page.text, testing::HasSubstr("No cause was identified"));
  EXPECT_THAT(page.text, testing::HasSubstr("Also in this incident: Host a is cut off."));
}

TEST(EndedProblems, EachIsListedOnceWithItsCount) {
  using std::chrono::minutes;
  journal::Event problem{.at = kIncidentBegan,
                         .kind = journal::Kind::target,
                         .change = journal::Change::began,
                         .severity = journal::Severity::critical,
                         .target = {.system = "redis", .name = "cache"},
                         .subject = "",
                         .what = "outage",
                         .text = "writes fail",
                         .evidence = {}};
  std::vector<journal::Event> events;
  for (const int start : {0, 20, 25}) {
    problem.at = kIncidentBegan + minutes(start);
    events.push_back(problem);
    events.push_back(journal::end_of(problem, problem.at + minutes(2), ""));
  }
  problem.what = "still_open";
  events.push_back(problem);
  View view;
  view.wall = kIncidentBegan + minutes(30);
  view.events = std::make_shared<const std::vector<journal::Event>>(events);

  const auto ended = ended_problems(view, 5);
  ASSERT_EQ(ended.size(), 1U);
  for (const auto* fact : {"2 minutes", "2 times", "writes failed"})
    EXPECT_THAT(ended.front().text, testing::HasSubstr(fact));
  EXPECT_TRUE(ended_problems(view, 5, "other").empty());
}

TEST(IncidentPage, AnOngoingIncidentOmitsTheStepOfAResolvedAlert) {
  auto events = partition_events("", "http://old:1/runbooks/QuorumwatchSplitBrain");
  events.back() = journal::end_of(events[2], kIncidentBegan + std::chrono::seconds(40), "");
  const auto page = incident_markup(events, "1-a");
  EXPECT_THAT(page.text, testing::HasSubstr("Follow the runbook for QuorumwatchHostPartitioned."));
  EXPECT_THAT(page.text, testing::Not(testing::HasSubstr("Stop a:6379.")));
}

TEST(IncidentPage, AnEndedIncidentKeepsOnlyTheRunbookOfAResolvedAlert) {
  auto events = partition_events("", "http://old:1/runbooks/QuorumwatchSplitBrain");
  events.push_back(journal::end_of(events[1], kIncidentBegan + std::chrono::seconds(40), ""));
  events.push_back(journal::end_of(events[2], kIncidentBegan + std::chrono::seconds(40), ""));
  const auto page = incident_markup(events, "1-a");
  EXPECT_THAT(page.text, testing::HasSubstr("Follow the runbook for QuorumwatchSplitBrain."));
  EXPECT_THAT(page.text, testing::Not(testing::HasSubstr("Stop a:6379.")));
}

TEST(IncidentPage, TextStaysText) {
  const std::string text = "\"><img src=x>";
  for (const auto& id : {std::string("1-a"), std::string(), text}) {
    const auto page = incident_markup(partition_events(text, "javascript:alert(1)"), id);
    EXPECT_FALSE(page.has_tag("img")) << id;
    EXPECT_THAT(page.text, testing::HasSubstr(text)) << id;
    EXPECT_THAT(page.attributes, testing::Each(testing::Not(testing::HasSubstr("javascript")))) << id;
  }
}

TEST(IncidentPage, AnUnknownIdListsTheOtherIncidents) {
  const auto page = incident_markup(partition_events("", ""), "2-b");
  EXPECT_THAT(page.text, testing::HasSubstr("does not have the incident"));
  EXPECT_THAT(page.attributes, testing::Contains(R"(href="incident/1-a")"));
}

TEST(IncidentPage, ListsOpenIncidentsBeforeNewerOnesThatEnded) {
  auto events = partition_events("", "");
  auto later = events[1];
  later.at += std::chrono::minutes(10);
  later.target.name = "jobs";
  events.push_back(later);
  events.push_back(journal::end_of(later, later.at + std::chrono::seconds(70), ""));
  EXPECT_THAT(incident_markup(events, "").text,
              testing::ContainsRegex("Open.*redis cache.*ongoing.*Ended.*redis jobs.*ended after 1m 10s"));
}

}  // namespace
}  // namespace qw::status
