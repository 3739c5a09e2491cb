#include "daemon/history/week/week.hpp"

#include <fmt/format.h>

#include "daemon/history/week/week_file.hpp"
#include "daemon/web/pages/sections.hpp"
#include "tests/unit/web/pages/small_view.hpp"

namespace qw::status::small {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class StatusWeek : public testing::Test {
 protected:
  /// The daemon's last 30 minutes, in one state.
  static History::Target half_hour(History::Reach service, const std::string& leader, float lag) {
    History::Target out;
    out.service.fill(service);
    out.leader.fill({.count = History::Leaders::one});
    out.leader_names = {leader};
    out.lag_seconds.fill(lag);
    return out;
  }
  void pass(Nanoseconds length, const History::Target& target) {
    History history;
    history.targets[id] = target;
    for (Nanoseconds done = 0s; done < length; done += 5min) add_history(week, history, now += 5min);
  }
  void pass(Nanoseconds length, const std::string& leader) {
    pass(length, half_hour(History::Reach::all, leader, 0.2F));
  }
  /// As a daemon shows it that has just started and read its file.
  std::string shown(std::string_view range) const {
    View view;
    view.wall = now;
    view.week = std::make_shared<const Week>(parse_week(print_week(week)).value.value());
    Html html;
    write_target_history(view, id, range, html);
    EXPECT_THAT(read_markup(html.str()).problems, testing::IsEmpty());
    return html.take();
  }

  TargetId id{.system = "postgres", .name = "orders"};
  WallTime now = kNoon + History::kSlot;
  Week week{.until = kNoon, .targets = {}};
};

TEST_F(StatusWeek, AnOutageOfLastWeekSurvivesARestart) {
  pass(24h, "a:1");
  pass(10min, half_hour(History::Reach::none, "a:1", 64));
  pass(72h, "b:1");
  EXPECT_EQ(week.targets.at(id).runs.size(), 3U);
  EXPECT_THAT(read_markup(shown("7d")).text, AllOf(HasSubstr("Availabilityfailing for at most"),
                                                   HasSubstr("Primary1 change"), HasSubstr("Lagpeak 1m 4s")));
  EXPECT_THAT(shown("7d"), testing::ContainsRegex("data-runs=\"5[0-9]:\\|1[0-9]:a:1\\|5[0-9]:b:1\""));
  for (const auto* range : {"30m", "6h", "24h"})
    EXPECT_THAT(read_markup(shown(range)).text, AllOf(HasSubstr("no failure seen"), HasSubstr("b:1")))
        << range;
  pass(7 * 24h, "b:1");
  EXPECT_THAT(read_markup(shown("7d")).text, Not(HasSubstr("failing")));
  EXPECT_THAT(week.targets.at(id).leader_names, testing::ElementsAre("b:1"));
}

TEST_F(StatusWeek, ShowsNothingBeforeTheDaemonStarted) {
  // The daemon started a minute ago, in the middle of a slot of the week.
  History history;
  history.began = history.end - 1min;
  auto& service = history.targets[id].service;
  std::fill(service.end() - 4, service.end(), History::Reach::none);
  const WallTime end = kNoon + 4min;
  add_history(week, history, end);
  EXPECT_EQ(std::ranges::count(history_of(id, &week, &history, end, 30min).service, History::Reach::none), 4);
}

TEST_F(StatusWeek, TheDurationOfAStoredOutageIsAnUpperBound) {
  auto target = half_hour(History::Reach::all, "a:1", 0);
  target.service.at(110) = History::Reach::none;
  pass(5min, target);
  EXPECT_THAT(shown("30m"), HasSubstr("failing for at most 5m"));
}

TEST_F(StatusWeek, OneBadSampleMarksItsSlot) {
  auto target = half_hour(History::Reach::all, "a:1", 0);
  target.service.at(110) = History::Reach::some;
  pass(5min, target);
  EXPECT_THAT(shown("6h"), HasSubstr("degraded for"));
}

TEST_F(StatusWeek, TimeWithoutADaemonIsAGapAndAClockStepKeepsTheFuture) {
  pass(2h, "a:1");
  now += 2h;
  EXPECT_THAT(shown("30m"), HasSubstr("no data for this period"));
  now -= 3h;
  pass(5min, "b:1");
  EXPECT_EQ(WallTime(Week::kSlot *
                     (week.targets.at(id).runs.back().first + week.targets.at(id).runs.back().length)),
            kNoon + 2h);
  EXPECT_THAT(shown("6h"), AllOf(HasSubstr("a:1"), HasSubstr("b:1")));
}

TEST_F(StatusWeek, SurvivesAWrongClockThatIsCorrectedWithOrWithoutARestart) {
  pass(1h, half_hour(History::Reach::none, "a:1", 0));
  pass(6 * 24h, "b:1");
  const auto before = week;
  const auto then = now;
  for (const int days : {-3650, -30, -3, 3, 30, 3650}) {
    SCOPED_TRACE(days);
    week = before;
    now = then + days * 24h;
    pass(1h, "b:1");
    now -= days * 24h;
    EXPECT_THAT(shown("7d"), HasSubstr("failing for"));
    EXPECT_THAT(shown("6h"), HasSubstr("b:1"));

    pass(5min, "c:1");
    const auto running = history_of(id, &week, nullptr, now, 7 * 24h);
    EXPECT_THAT(running.leader_names, testing::IsSupersetOf({"b:1", "c:1"}));
    EXPECT_THAT(running.service, testing::Contains(History::Reach::none));
    EXPECT_GE(std::ranges::count(running.service, History::Reach::all), 100);
    EXPECT_EQ(parse_week(print_week(week)).damage, "");
  }
}

TEST_F(StatusWeek, SlotsOfAWrongClockExpireAfterAWeek) {
  for (const auto error : {-1000 * 24h, 2h, 1000 * 24h}) {
    now += error;
    pass(5min, half_hour(History::Reach::none, "misplaced:1", 0));
    now -= error;
  }
  pass(7 * 24h + 1h, "a:1");
  EXPECT_EQ(week.targets.at(id).runs.size(), 1U);
  EXPECT_THAT(week.targets.at(id).leader_names, testing::ElementsAre("a:1"));
}

TEST_F(StatusWeek, IsBoundedHoweverOftenTargetsChange) {
  const auto newest = static_cast<std::uint32_t>(now.time_since_epoch() / Week::kSlot);
  for (int i = 0; i < 110; ++i) {
    auto& runs = week.targets[{.system = "redis", .name = fmt::format("t{}", i)}].runs;
    for (std::uint32_t slot = newest - Week::kSlots; slot < newest; ++slot)
      runs.push_back(
          {.first = slot, .length = 1, .state = {.lag = static_cast<std::uint8_t>(1 + (slot % 2))}});
  }
  add_history(week, History(), now);
  const auto& runs = week.targets.begin()->second.runs;
  EXPECT_LE(runs.size() * 110, Week::kMaxRuns);
  EXPECT_EQ(runs.back().first, newest - 1);
  week = {};
  for (int i = 0; i < 50; ++i) pass(5min, fmt::format("pod-{}", i));
  EXPECT_EQ(week.targets.at(id).leader_names.size(), Week::kMaxLeaderNames);
  EXPECT_EQ(week.targets.at(id).leader_names.back(), "another member");
}

TEST(WeekFile, ReadsVersion1WithRecordsAndFieldsOfLaterReleases) {
  const std::string head = "quorumwatch-history 1\nuntil\t1800000000\ntarget\tredis\tcache\nleader\ta:1\n";
  const auto [week, damage] = parse_week(head + "future\tx\nrun\t5999990\t10\t1\t1\t0\t6\tmore\n");
  ASSERT_TRUE(week);
  EXPECT_EQ(damage, "");
  const Week::State state{
      .service = History::Reach::all, .leader = {.count = History::Leaders::one}, .lag = 6};
  EXPECT_THAT(week->targets.at({"redis", "cache"}).runs,
              testing::ElementsAre(Week::Run{.first = 5'999'990, .length = 10, .state = state}));
  for (const auto* run :
       {"run\t1\t1\t1\t1\t1\t0\n", "run\t1\t0\t1\t1\t0\t0\n", "run\t1\t1\t4\t1\t0\t0\n", "run\t1\t1\t1"})
    EXPECT_THAT(parse_week(head + run).damage, HasSubstr("line 5")) << run;
}

TEST(WeekFile, ALostLineAttributesNothingToTheWrongTargetOrLeader) {
  const std::string head = "quorumwatch-history 1\ntarget\tredis\tcache\nleader\ta:1\n";
  const std::string first = "run\t10\t1\t1\t1\t0\t0\n", later = "run\t20\t1\t1\t1\t1\t0\n";
  for (const auto& rest : {first + "###\nleader\tother:1\nrun\t20\t1\t1\t1\t0\t0\n",
                           fmt::format("###\nleader\tc:1\n{}{}", first, later)})
    EXPECT_EQ(parse_week(head + rest).value, parse_week(head + first).value) << rest;
}

}  // namespace
}  // namespace qw::status::small
