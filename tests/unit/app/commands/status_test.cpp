#include "daemon/app/commands/status.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "daemon/app/commands/text_table.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

TEST(StatusScreen, ShowsTheVerdictWithoutControlCharactersOrInventedCounts) {
  const auto screen =
      status_screen(R"({"verdict": {"state": "critical", "summary": "1 of 2 targets has a problem."},
"incidents": [{"severity": "critical", "headline": "No leader", "targets": ["orders"], "headline_duration_seconds": 73,
  "notified": true, "paged": false, "cause": "db-1 is down.\u001b[2J", "first_step": null, "path": "/incidents/7"}],
"targets": [
  {"name": "orders", "system": "postgres", "state": "critical", "summary": "No leader", "members": 3, "members_up": 2},
  {"name": "jobs", "system": "redis", "state": "unknown", "members": 3, "members_up": null}]})",
                    "http://daemon", false);
  ASSERT_TRUE(screen) << screen.error().message();
  EXPECT_EQ(screen->state, "critical");
  EXPECT_EQ(screen->text, R"(Health: critical. 1 of 2 targets has a problem.

critical: No leader
  Targets:    orders
  Open for:   73 seconds (no critical alert yet)
  Cause:      db-1 is down. [2J
  Details:    http://daemon/incidents/7

  TARGET  SYSTEM    STATE     UP   LEADER  PROBLEM
  orders  postgres  critical  2/3  -       No leader
  jobs    redis     unknown   -    -       -
)");
}

TEST(StatusScreen, FitsLongTextsInto120Columns) {
  std::string text;
  for (int i = 0; i < 40; ++i) text += "several words ";
  const auto body = fmt::format(R"({{"verdict": {{"state": "critical"}}, "delivery_note": "{0}",
"incidents": [{{"severity": "critical", "headline": "{0}", "description": "{0}harm", "first_step": "{0}warning",
  "headline_duration_seconds": 1}}],
"targets": [{{"name": "orders", "leader_names": ["{1}", "{1}"], "summary": "{0}reason", "unlisted_voters": "{0}"}}],
"recent": [{{"target": "orders", "age_seconds": 1, "text": "{0}"}}]}})",
                                text, std::string(70, 'n'));
  const auto screen = status_screen(body, "http://daemon", false);
  ASSERT_TRUE(screen) << screen.error().message();
  for (const auto line : split(screen->text, '\n')) EXPECT_LE(columns_of(line), 120) << line;
  for (const auto* kept : {" harm\n", " warning\n", " reason\n", "\n  orders "})
    EXPECT_TRUE(screen->text.contains(kept)) << kept;
}

TEST(StatusScreen, RejectsTheResponseOfAnotherProgram) {
  for (const auto* body : {"", "<html>", "{}", R"({"verdict": {}, "targets": 3})"})
    EXPECT_FALSE(status_screen(body, "http://daemon", false)) << body;
}

TEST(StatusScreen, AThousandTargetsFitOneScreen) {
  std::string incidents, targets;
  for (int i = 0; i < 1000; ++i) {
    const std::string comma = i == 0 ? "" : ",";
    incidents +=
        comma +
        R"({"severity": "critical", "headline": "Down", "targets": ["a"], "headline_duration_seconds": 1,
                             "cause": "A host is down.", "first_step": "Start it.", "path": "/incident/7"})";
    targets +=
        comma + R"({"name": "a", "system": "redis", "state": ")" + (i < 900 ? "critical" : "healthy") + "\"}";
  }
  const auto screen = status_screen(R"({"verdict": {"state": "critical"}, "incidents": [)" + incidents +
                                        R"(], "targets": [)" + targets + "]}",
                                    "http://daemon", false);
  ASSERT_TRUE(screen) << screen.error().message();
  EXPECT_LE(std::ranges::count(screen->text, '\n'), 24);
  EXPECT_TRUE(screen->text.contains("992 more targets: 892 critical, 100 healthy.")) << screen->text;
  EXPECT_TRUE(screen->text.contains("listed at http://daemon/incident/\n"));
}

TEST(StatusScreen, ShowsTheHeadlinesOwnDurationAndTheLeadersHost) {
  const auto screen = status_screen(R"json({"verdict": {"state": "warning"},
"incidents": [{"duration_seconds": 850, "headline_duration_seconds": 70, "headline_ended": "2026-11-18T11:00:00Z"}],
"targets": [{"leaders": ["a:1"], "leader_names": ["db-1 (a:1)"]}]})json",
                                    "http://daemon", false);
  ASSERT_TRUE(screen) << screen.error().message();
  EXPECT_TRUE(screen->text.contains("Lasted:     70 seconds")) << screen->text;
  EXPECT_TRUE(screen->text.contains("db-1 (a:1)")) << screen->text;
}

TEST(StatusScreen, NamesUnlistedVoters) {
  const auto screen = status_screen(R"({"verdict": {"state": "healthy"}, "targets": [
  {"name": "a", "system": "etcd", "unlisted_voters": "b is omitted"}, {"name": "c", "unlisted_voters": null}]})",
                                    "http://daemon", false);
  ASSERT_TRUE(screen);
  EXPECT_TRUE(screen->text.ends_with("\n\netcd a: b is omitted.\n")) << screen->text;
}

TEST(StatusScreen, ShowsRecentEventsAndRefusedWritesOfAHealthyTarget) {
  const auto screen = status_screen(R"({"verdict": {"state": "healthy"},
"targets": [{"name": "sessions", "system": "redis", "refusing_writes": ["a:1"]}, {"name": "c", "refusing_writes": []}],
"recent": [{"target": "sessions", "age_seconds": 65, "text": "b:1: became leader"}]})",
                                    "http://daemon", false);
  ASSERT_TRUE(screen) << screen.error().message();
  EXPECT_TRUE(screen->text.ends_with(R"(
redis sessions: clients keep writing to a replica, which refuses their writes: a:1.

Last 15 minutes:
  65 seconds ago, sessions: b:1: became leader
)")) << screen->text;
}

TEST(StatusScreen, ShowsBlindSpotsAndAFailedReloadBesideHealthy) {
  const auto screen = status_screen(R"({"verdict": {"state": "healthy", "summary": "All is well."},
"configuration_warnings": [{"text": "The last reload failed."}],
"targets": [{"name": "a", "system": "redis", "state": "healthy",
  "blind_spots": [{"kind": "unlisted_replicas", "title": "unlisted replica", "advice": "Add b:1."}]}]})",
                                    "http://daemon", false);
  ASSERT_TRUE(screen) << screen.error().message();
  EXPECT_EQ(screen->text, R"(Health: healthy. All is well.
The last reload failed.

  TARGET  SYSTEM  STATE    UP  LEADER  BLIND SPOTS       PROBLEM
  a       redis   healthy  -   -       unlisted replica  -

redis a: Add b:1.
)");
}

TEST(StatusScreen, ListsTheUnmeasuredSignalsOfATarget) {
  const auto screen = status_screen(R"({"verdict": {"state": "healthy"}, "targets": [{"name": "events",
"system": "kafka", "unmeasured": [{"title": "clock skew", "advice": "Add a target."}]}]})",
                                    "http://daemon", false);
  ASSERT_TRUE(screen) << screen.error().message();
  EXPECT_TRUE(screen->text.ends_with("\nNot measured for kafka events:\n  clock skew: Add a target.\n"))
      << screen->text;
}

}  // namespace
}  // namespace qw
