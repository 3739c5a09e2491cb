// How often an alert would have fired this week, as people read it.
#include "daemon/web/replay/replay_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include "tests/support/cpp/in_order.hpp"

namespace qw {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;

constexpr WallTime kNow{1'797'869'000s};

replay::Fired fired(std::string subject, Nanoseconds ago, Nanoseconds lasted) {
  return {.alert = subject.substr(0, subject.find(' ')),
          .target = {.system = "redis", .name = "a<b"},
          .subject = std::move(subject),
          .from = kNow - ago,
          .to = kNow - ago + lasted};
}

ReplayedWeek week(std::vector<replay::Fired> now, std::vector<replay::Fired> then) {
  ReplayedWeek out;
  out.made = kNow;
  out.outcome.span.from = kNow - 50h;
  out.outcome.span.to = kNow;
  out.outcome.fired.push_back(std::move(now));
  out.then = std::move(then);
  return out;
}

TEST(ReplayPage, ShowsHowOftenAndHowLongAndWhatWasRaised) {
  const auto page = replay_page(
      "Lag", "/replay/Lag",
      week({fired("Lag member=x", 5h, 10min), fired("Lag member=y", 3h, 20min), fired("Unlike", 3h, 1h)},
           {fired("Lag member=x", 5h, 10min), fired("Lag member=z", 9h, 2min)}));
  EXPECT_THAT(page, HasSubstr("would have fired 2 times, for 30m"));
  EXPECT_THAT(page, HasSubstr("The alert actually fired 2 times, for 12m"));
  EXPECT_THAT(page, HasSubstr("Fired, but would not fire with the current rules"));
  EXPECT_THAT(page, HasSubstr("a&lt;b"));
  EXPECT_THAT(page, Not(HasSubstr("Unlike")));
  // The last one first.
  ASSERT_THAT(page, HasSubstr("member=x"));
  EXPECT_TRUE(appear_in_order(page, "member=y", "member=x"));
}

TEST(ReplayPage, ATriedThresholdReplacesThoseOfTargetsAndConsumers) {
  auto own = std::make_shared<Tuning>();
  own->thresholds[Threshold::consumer_lag] = 60;
  own->thresholds[Threshold::replication_lag] = 7;
  own->consumers.emplace_back().thresholds[Threshold::consumer_lag] = 5;
  const TargetId listed{.system = "kafka", .name = "events"};
  const auto which = threshold_of_alert("QuorumwatchConsumerLagging")->threshold;
  const auto tried = replay::with_threshold({.by_target = {{listed, own}}, .others = nullptr}, which, 900);
  EXPECT_EQ(tried.of(listed)->thresholds_of("billing", "orders").effective(which), 900);
  EXPECT_EQ(threshold_of(tried.of(listed).get(), Threshold::replication_lag), 7);
  EXPECT_EQ(threshold_of(tried.of({}).get(), which), 900);
  EXPECT_EQ(threshold_of(own.get(), which), 60);
}

TEST(ReplayPage, WhatWasNotRecordedIsNotNeverFired) {
  EXPECT_THAT(replay_page("Lag", "/replay/Lag", week({}, {})), HasSubstr("would not have fired since"));
  ReplayedWeek empty;
  empty.made = kNow;
  const auto page = replay_page("Lag", "/replay/Lag", empty);
  EXPECT_THAT(page, HasSubstr("No data was recorded this week"));
  EXPECT_THAT(page, Not(HasSubstr("would not have fired")));
}

TEST(ReplayPage, AReplayThatWasGivenUpNamesTheLimitAndTheCommand) {
  const auto page =
      replay_page("Lag", "/replay/Lag", {.made = kNow, .outcome = {}, .then = {}, .too_large = true});
  EXPECT_THAT(page, HasSubstr("more than 32 MiB"));
  EXPECT_THAT(page, HasSubstr("quorumwatch replay --storage.path="));
  EXPECT_THAT(page, Not(HasSubstr("would not have fired")));
}

}  // namespace
}  // namespace qw
