#include "daemon/history/journal/timeline_entry.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/history/journal/event_json.hpp"

namespace qw::journal {
namespace {

Event stored_alert(int second, std::string_view change, std::string_view what, std::string_view text,
                   std::string_view subject = "Down") {
  return decode_event(
             fmt::format(R"({{"at":"2026-11-18T11:07:{:02}Z","kind":"alert","change":"{}","severity":"info",)"
                         R"("subject":"{}","what":"{}","text":"{}"}})",
                         second, change, subject, what, text))
      .value();
}

std::vector<std::string> timeline_of(const std::vector<Event>& events) {
  std::vector<std::string> out;
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (i + 1 < events.size() && is_superseded(events[i], events[i + 1])) continue;
    const auto entry = timeline_entry(events[i]);
    out.push_back(entry.label + "|" + entry.text);
  }
  return out;
}

TEST(TimelineEntry, ReadsTheAlertEventsOfEarlierReleases) {
  EXPECT_THAT(timeline_of({stored_alert(1, "began", "pending", "it is pending: No reply."),
                           stored_alert(2, "ended", "pending", "it fires now"),
                           stored_alert(2, "began", "firing", "it fires: No reply."),
                           stored_alert(3, "began", "unknown", "no data"),
                           stored_alert(4, "ended", "unknown", "it is known again whether it holds"),
                           stored_alert(4, "ended", "firing", "it has ended")}),
              testing::ElementsAre("pending|No reply.", "firing|No reply.", "unknown|no data", "resolved|"));
}

TEST(TimelineEntry, AnAlertThatNeverFiredIsNotResolved) {
  EXPECT_THAT(
      timeline_of({stored_alert(1, "ended", "pending", "cleared"),
                   stored_alert(1, "began", "firing", "firing", "Other"),
                   stored_alert(2, "ended", "pending", "cleared"),
                   stored_alert(3, "began", "pending", "pending")}),
      testing::ElementsAre("no longer pending|cleared", "firing|", "no longer pending|cleared", "pending|"));
}

TEST(TimelineEntry, AnAlertThatMovedToAnotherDaemonIsNotResolved) {
  for (const auto* text : {"another daemon asks the target now, and tells of it",
                           "another daemon now probes the target and sends its alerts"})
    EXPECT_EQ(timeline_entry(stored_alert(1, "ended", "firing", text)).label, "handed over");
}

TEST(TimelineEntry, NamesTheConditionThatEnded) {
  auto event = stored_alert(1, "ended", "silent", "it is over");
  event.kind = Kind::target;
  EXPECT_THAT(timeline_of({event}), testing::ElementsAre("ended (target unreachable)|"));
  event.kind = Kind::delivery;
  EXPECT_EQ(timeline_entry(event).label, "ended (shadow mode)");
  event.what = "no_leader";
  EXPECT_EQ(timeline_entry(event).label, "ended (no leader)");
}

TEST(PastTense, ChangesOnlyFiniteVerbs) {
  EXPECT_EQ(in_past_tense("The process at is:1 is not running, but its host responds."),
            "The process at is:1 was not running, but its host responded.");
  EXPECT_EQ(in_past_tense("a does not respond, and cannot reach b"),
            "a did not respond, and could not reach b");
  EXPECT_EQ(in_past_tense("one more failure loses quorum"), "one more failure would have lost quorum");
  EXPECT_EQ(in_past_tense(""), "");
}

}  // namespace
}  // namespace qw::journal
