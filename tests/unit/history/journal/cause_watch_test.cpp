#include "daemon/history/journal/cause_watch.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "tests/unit/history/journal/rounds.hpp"

namespace qw::journal {
namespace {

causes::Causes dead_host(causes::Kind kind = causes::Kind::host_unreachable) {
  return {{.kind = kind,
           .host = "a",
           .summary = "Host a is unreachable.",
           .evidence = {"host b responds"},
           .affected = {{.target = {"etcd", "main"},
                         .members = {"a:1"},
                         .dependents = {"b:1"},
                         .whole = true,
                         .obstructed = {"a:1"},
                         .blind = kind == causes::Kind::monitor_isolated}}}};
}

TEST(CauseWatch, ACauseBeginsOnceAndEnds) {
  CauseWatch watch;
  const auto began = watch.on_causes(dead_host(), WallTime());
  ASSERT_EQ(began.size(), 1U);
  EXPECT_EQ(began[0].what, "host_unreachable");
  EXPECT_EQ(evidence_named(began[0], "targets"), "etcd/main");
  EXPECT_EQ(evidence_named(began[0], "observed"), "host b responds");
  EXPECT_TRUE(watch.on_causes(dead_host(), WallTime()).empty());
  EXPECT_EQ(watch.on_causes({}, WallTime()).at(0).change, Change::ended);
}

TEST(CauseWatch, ARestartEndsOnlyTheCausesThatAreNotFoundAgain) {
  CauseWatch watch;
  for (const auto kind : {causes::Kind::host_unreachable, causes::Kind::clock_skewed})
    watch.restore(CauseWatch().on_causes(dead_host(kind), WallTime()).at(0));
  EXPECT_TRUE(watch.on_causes(dead_host(), WallTime()).empty());
  const auto ended = watch.settle(WallTime());
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_EQ(ended[0].what, "clock_skewed");
}

TEST(CauseWatch, AChangedDiagnosisIsAnUpdateAndNoEnd) {
  CauseWatch watch;
  auto all = dead_host();
  auto events = watch.on_causes(all, wall(0));
  const auto observe = [&](int second) {
    const auto more = watch.on_causes(all, wall(second));
    events.insert(events.end(), more.begin(), more.end());
    return more.size();
  };
  all[0].evidence = {"host c responds"};
  EXPECT_EQ(observe(1), 0U);
  all[0].affected.push_back({.target = {"redis", "cache"}, .members = {"a:2"}});
  EXPECT_EQ(observe(2), 1U);
  for (int second = 3; second < 50; ++second) {
    all[0].summary = fmt::format("Diagnosis {}.", second);
    observe(second);
  }
  EXPECT_EQ(events.size(), 9U) << "the number of updates is limited";
  all[0].critical = true;
  EXPECT_EQ(observe(50), 1U) << "but a higher severity is always written";
  all[0].summary = "The last diagnosis.";
  EXPECT_EQ(observe(51), 0U);
  all.clear();
  observe(60);

  const auto found = find_incidents(events, WallTime::min(), WallTime::max());
  ASSERT_EQ(found.size(), 1U);
  ASSERT_NE(found[0].ended, nullptr);
  EXPECT_EQ(found[0].ended->at, wall(60));
  EXPECT_EQ(found[0].worst->text, "The last diagnosis.");
  EXPECT_EQ(found[0].worst->severity, Severity::critical);
  EXPECT_EQ(targets_of_cause(*found[0].worst).size(), 2U);
}

TEST(CauseWatch, ListsTargetsThatDoNotFitIntoOneValue) {
  auto all = dead_host();
  for (int i = 0; i < 50; ++i)
    all[0].affected.push_back({.target = {"postgres", fmt::format("orders-{}", i)}, .members = {"a:2"}});
  EXPECT_EQ(targets_of_cause(CauseWatch().on_causes(all, wall(0)).at(0)).size(), 51U);
}

/// One run of a daemon, which continues the journal of earlier runs.
class RunWithIncidents {
 public:
  RunWithIncidents(std::vector<Event>& journal, int started) : journal_(journal) {
    OpenEvents open;
    for (const auto& event : journal) open.take(event);
    const auto left_open = open.list();
    for (const auto& event : left_open) watch_.restore(event);
    for (const auto& past : past_episodes(journal, left_open, wall(started)))
      incidents_.restore(past, steady(started), wall(started));
  }

  causes::Causes observe(causes::Causes all, int second) {
    for (auto& cause : all) cause.since = wall(second);
    incidents_.update(all, steady(second), wall(second));
    for (auto& event : watch_.on_causes(all, wall(second))) journal_.push_back(std::move(event));
    return all;
  }
  /// Lasts 5 seconds.
  void add_episode(causes::Kind kind, int second) {
    observe(dead_host(kind), second);
    observe({}, second + 5);
  }

 private:
  static SteadyTime steady(int second) { return SteadyTime(std::chrono::seconds(100'000 + second)); }

  std::vector<Event>& journal_;
  CauseWatch watch_;
  causes::Incidents incidents_;
};

TEST(CauseWatch, AnIncidentKeepsItsIdAndItsEpisodesAcrossARestart) {
  std::vector<Event> journal;
  RunWithIncidents first(journal, 0);
  first.add_episode(causes::Kind::host_unreachable, 10);
  const auto before = first.observe(dead_host(), 40).at(0);
  ASSERT_EQ(before.episodes, 2U);

  RunWithIncidents second(journal, 60);
  const auto written = journal.size();
  const auto after = second.observe(dead_host(), 70).at(0);
  EXPECT_EQ(after.incident, before.incident);
  EXPECT_EQ(after.episodes, 2U);
  EXPECT_EQ(journal.size(), written);
  second.observe({}, 80);

  const auto again = RunWithIncidents(journal, 100).observe(dead_host(), 120).at(0);
  EXPECT_EQ(again.incident, before.incident);
  EXPECT_EQ(again.episodes, 3U);
}

TEST(CauseWatch, AFlappingCauseKeepsItsEpisodesAcrossARestart) {
  std::vector<Event> journal;
  RunWithIncidents first(journal, 0);
  for (int episode = 0; episode < 14; ++episode) first.add_episode(causes::Kind::link_fault, 30 * episode);
  EXPECT_EQ(RunWithIncidents(journal, 400).observe(dead_host(causes::Kind::link_fault), 410).at(0).episodes,
            15U);
}

TEST(CauseWatch, ARestoredCauseEndsAsSoonAsItsTargetsAreHealthy) {
  CauseWatch watch;
  watch.restore(CauseWatch().on_causes(dead_host(), wall(0)).at(0));
  EXPECT_TRUE(watch.settle(wall(1), [](const TargetId&) { return false; }).empty());
  EXPECT_EQ(watch.settle(wall(2), [](const TargetId&) { return true; }).at(0).change, Change::ended);
}

}  // namespace
}  // namespace qw::journal
