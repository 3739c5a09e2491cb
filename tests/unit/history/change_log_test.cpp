#include "daemon/history/change_log.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "daemon/core/base/log.hpp"

namespace qw {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

class ChangeLogTest : public testing::Test {
 protected:
  void observe(int second, bool success, std::vector<std::string> silent = {}) {
    Round round;
    round.target = {.system = "redis", .name = "sessions"};
    round.finished = SteadyTime(seconds(second));
    round.success = success;
    round.reason = success ? "" : "redis sessions: no member answered: connection\nrefused";
    for (auto& member : silent) {
      round.facts->unanswered.push_back({.member = std::move(member),
                                         .asked = {},
                                         .error = Error(ErrorKind::timeout, "deadline exceeded")});
    }
    changes.observe(round);
  }
  /// What was logged since the last call, line by line.
  std::vector<std::string> lines(const std::function<void()>& action) {
    testing::internal::CaptureStderr();
    log::start(log::Options());
    action();
    log::stop();
    std::vector<std::string> out;
    std::istringstream text(testing::internal::GetCapturedStderr());
    for (std::string line; std::getline(text, line);) out.push_back(line);
    return out;
  }

  ChangeLog changes;
};

TEST_F(ChangeLogTest, AChangeIsOneLineWithReasonAndDurationAndRepetitionIsNone) {
  const auto logged = lines([&] {
    observe(10, true);
    observe(11, true);
    observe(70, false);
    observe(71, false);
    observe(100, true);
    observe(101, true);
  });
  ASSERT_EQ(logged.size(), 3U);
  EXPECT_THAT(logged[0], HasSubstr("target is up"));
  EXPECT_THAT(logged[1], testing::AllOf(HasSubstr("target probe failed"), HasSubstr("connection refused"),
                                        HasSubstr("answered_for=1m"), HasSubstr("warn")));
  EXPECT_THAT(logged[2], testing::AllOf(HasSubstr("target recovered"), HasSubstr("silent_for=30s")));
}

TEST_F(ChangeLogTest, AMemberThatFallsSilentAndComesBackIsTwoLines) {
  const auto logged = lines([&] {
    observe(1, true);
    observe(2, true, {"b:1"});
    observe(3, true, {"b:1", "b:1"});  // asked twice in one round
    observe(12, true);
  });
  ASSERT_EQ(logged.size(), 3U);
  EXPECT_THAT(logged[1], testing::AllOf(HasSubstr("member probe failed"), HasSubstr("b:1"),
                                        HasSubstr("deadline exceeded")));
  EXPECT_THAT(logged[2], testing::AllOf(HasSubstr("member recovered"), HasSubstr("silent_for=10s")));
}

TEST_F(ChangeLogTest, AMemberThatIsNoneAnyMoreDoesNotAnswerAgain) {
  const auto logged = lines([&] {
    observe(10, true, {"a", "b"});
    const std::vector<std::string> gone{"a"};
    changes.forget_members({.system = "redis", .name = "sessions"}, gone);
    observe(11, true, {"b"});
    observe(12, true);
  });
  EXPECT_THAT(logged,
              testing::Not(testing::Contains(testing::AllOf(HasSubstr("recovered"), HasSubstr("member=a")))));
  EXPECT_THAT(logged, testing::Contains(testing::AllOf(HasSubstr("recovered"), HasSubstr("member=b"))));
}

TEST_F(ChangeLogTest, WhileNobodyAnswersMembersAreNotListedOneByOne) {
  const auto logged = lines([&] {
    observe(1, true);
    observe(2, false, {"a:1", "b:1", "c:1"});
  });
  EXPECT_EQ(logged.size(), 2U);
}

TEST_F(ChangeLogTest, AWarningIsLoggedOnceAsLongAsItStands) {
  const auto logged = lines([&] {
    for (int second = 10; second < 14; ++second) {
      Round round;
      round.target = {.system = "postgres", .name = "orders"};
      round.finished = SteadyTime(seconds(second));
      round.success = true;
      round.facts->warnings = {{.member = "a:1", .text = "columns are hidden"}};
      if (second == 13) round.facts->warnings.push_back({.member = "b:1", .text = "a pooler answers"});
      changes.observe(round);
    }
  });
  ASSERT_EQ(logged.size(), 3U);
  EXPECT_THAT(logged[1], testing::AllOf(HasSubstr("columns are hidden"), HasSubstr("a:1")));
  EXPECT_THAT(logged[2], HasSubstr("a pooler answers"));
}

TEST_F(ChangeLogTest, WhatIsToldWhileNobodyAnswersIsLoggedAndRepeatsNothingLater) {
  const auto logged = lines([&] {
    for (const bool success : {true, false, false, true}) {
      Round round;
      round.target = {.system = "etcd", .name = "moved"};
      round.success = success;
      round.facts->warnings = {
          {.member = "", .text = success ? "a right is missing" : "it has other members"}};
      changes.observe(round);
    }
  });
  EXPECT_EQ(std::ranges::count_if(logged, [](const auto& line) { return line.contains("right"); }), 1);
  EXPECT_EQ(std::ranges::count_if(logged, [](const auto& line) { return line.contains("other members"); }),
            1);
}

TEST_F(ChangeLogTest, AlertsAndElectionsAreOneLineEach) {
  using enum journal::Change;
  using enum journal::Kind;
  const auto event = [](journal::Kind kind, journal::Change change, const char* what, const char* subject) {
    journal::Event out;
    out.kind = kind;
    out.change = change;
    out.what = what;
    out.subject = subject;
    out.text = "text";
    return out;
  };
  auto update = event(alert, happened, "firing", "Slow member=b");
  update.evidence.emplace_back(journal::kUpdate, "grown");
  const std::vector events{event(alert, began, "pending", "Slow member=b"),
                           event(alert, began, "firing", "Slow member=b"),
                           update,
                           event(alert, ended, "firing", "Slow member=b"),
                           event(election, began, "no_leader", ""),
                           event(election, happened, "failed", ""),
                           event(election, happened, "unplanned", "b:1")};
  EXPECT_THAT(lines([&] { log_alerts_and_elections(events); }),
              testing::ElementsAre(
                  testing::AllOf(HasSubstr("alert firing"), HasSubstr("alert=Slow"), HasSubstr("member=b")),
                  HasSubstr("alert resolved"),
                  testing::AllOf(HasSubstr("leader election"), HasSubstr("unplanned"), HasSubstr("b:1"))));
}

TEST_F(ChangeLogTest, AForgottenTargetBeginsAnew) {
  const auto logged = lines([&] {
    observe(1, false);
    changes.forget({.system = "redis", .name = "sessions"});
    observe(2, false);
  });
  EXPECT_EQ(logged.size(), 2U);
}

}  // namespace
}  // namespace qw
