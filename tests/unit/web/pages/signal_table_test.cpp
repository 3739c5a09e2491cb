#include "daemon/web/pages/signal_table.hpp"

#include <fmt/format.h>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/unmeasured_signals.hpp"
#include "daemon/web/pages/lists.hpp"
#include "daemon/web/pages/signal_cells.hpp"
#include "tests/support/cpp/in_order.hpp"
#include "tests/unit/web/pages/small_view.hpp"

namespace qw::status::small {
namespace {

using exporting::RoundBuilder;
using testing::HasSubstr;

constexpr MetricFamily table_family(std::string_view name) {
  return {.name = name,
          .type = MetricType::gauge,
          .help = "x",
          .labels = "member peer source kind cause topic status"};
}
constexpr auto kTableLag = table_family("quorumwatch_replication_lag_seconds");

SignalCell cell_of(const View& view, SignalId signal) {
  const auto& rounds = view.snapshot->rounds;
  const auto problems = problems_by_target(view);
  const auto cells = signal_cells(view, *rounds.at(0), signal_values(rounds, *view.machines).at(0),
                                  problems.empty() ? nullptr : problems.data(), hosts_with_clocks(rounds));
  return cells.at(std::to_underlying(signal));
}

TEST(SignalTable, ShowsTheWorstValueAndTakesItsStateFromTheVerdict) {
  auto view = view_with({RoundBuilder("postgres", "a")
                             .add(kTableLag, 2, {{"member", "x:1"}})
                             .add(kTableLag, 900, {{"member", "y:1"}})
                             .build()});
  auto lag = cell_of(view, SignalId::replication_lag);
  EXPECT_EQ(std::tie(lag.value, lag.note), std::tuple("15m", "y"));
  EXPECT_EQ(lag.severity, journal::Severity::info);

  auto& condition = add_problem(view);
  condition.target = view.snapshot->rounds[0]->target;
  condition.kind = journal::Kind::replication;
  condition.severity = journal::Severity::critical;
  EXPECT_EQ(cell_of(view, SignalId::replication_lag).severity, journal::Severity::critical);
  EXPECT_EQ(cell_of(view, SignalId::clock_skew).severity, journal::Severity::info);

  condition.what = "lag";
  condition.labels = {{"member", "y:1"}};
  condition.recovered_since = kNoon;
  EXPECT_EQ(cell_of(view, SignalId::replication_lag).note, "y") << "a problem does not displace the name";
  EXPECT_EQ(cell_of(view, SignalId::replication_lag).problem, "replication lag (no longer observed)");
}

TEST(SignalCells, CountTheElectionsFromBeforeARestart) {
  static constexpr auto kElections = gauge_named("quorumwatch_leader_elections_total");
  auto view =
      view_with({RoundBuilder("etcd", "control").add(kElections, 0, {{"cause", "unplanned"}}).build()});
  journal::Event election;
  election.kind = journal::Kind::election;
  election.target = {.system = "etcd", .name = "control"};
  election.what = "unplanned";
  election.evidence = {{"elections", "3"}};
  std::vector events(3, election);
  events[0].at = kNoon - std::chrono::hours(1);
  events[1].at = events[2].at = kNoon - std::chrono::minutes(5);
  view.events = std::make_shared<const std::vector<journal::Event>>(events);
  EXPECT_EQ(cell_of(view, SignalId::leader_elections).value, "6");
}

TEST(SignalTable, DistinguishesBlankNotMeasuredAndUnknown) {
  using enum SignalCell::State;
  EXPECT_EQ(cell_of(view_with({RoundBuilder("postgres", "a").build()}), SignalId::consumer_lag).state, blank);
  EXPECT_EQ(cell_of(view_with({RoundBuilder("cassandra", "a").build()}), SignalId::leader_elections).state,
            blank);
  auto round = std::make_shared<Round>(*RoundBuilder("redis", "a").build());
  EXPECT_EQ(cell_of(view_with({round}), SignalId::consumer_lag).state, not_measured);
  EXPECT_THAT(cell_of(view_with({round}), SignalId::consumer_lag).advice, HasSubstr("`streams`"));
  round->success = false;
  EXPECT_EQ(cell_of(view_with({round}), SignalId::consumer_lag).state, unknown);
}

TEST(SignalTable, AnInterruptedSignalIsUnknown) {
  const auto before =
      view_with({RoundBuilder("postgres", "a").add(kTableLag, 0, {{"member", "x:1"}}).build()});
  auto view = view_with({RoundBuilder("postgres", "a").build()});
  view.history = std::make_shared<const History>(with_sample(nullptr, *before.snapshot, view.now));
  EXPECT_EQ(cell_of(view, SignalId::replication_lag).state, SignalCell::State::unknown);
}

TEST(SignalTable, OneMemberCannotRuleOutASplitBrain) {
  static constexpr auto kSplitGauge = table_family("quorumwatch_split_brain");
  auto round = std::make_shared<Round>(
      *RoundBuilder("redis", "a").add(kSplitGauge, 0, {{"kind", "unfenced"}}).build());
  round->facts->claims.emplace_back().member = "x:1";
  round->facts->responded = {{.member = "x:1"}};
  EXPECT_EQ(cell_of(view_with({round}), SignalId::split_brain).state, SignalCell::State::not_measured);
  round->facts->responded.push_back({.member = "y:1"});
  EXPECT_EQ(cell_of(view_with({round}), SignalId::split_brain).value, "no");
}

TEST(SignalTable, DeadLettersDoNotHideTheLagOfOtherQueues) {
  static constexpr auto kAge = table_family("quorumwatch_consumer_lag_seconds");
  static constexpr auto kStatus = table_family("quorumwatch_consumer_status");
  RoundBuilder queues("rabbitmq", "a");
  queues.add(kAge, 9000, {{"topic", "failed"}}).add(kStatus, 1, {{"topic", "failed"}, {"status", "parked"}});
  queues.add(kAge, 3, {{"topic", "jobs"}});
  EXPECT_EQ(cell_of(view_with({queues.build()}), SignalId::consumer_lag).value, "3s");
}

TEST(SignalTable, ShowsNoOldRoundTripTimeOfAFailedMember) {
  static constexpr auto kPath = table_family("quorumwatch_member_rtt_seconds");
  RoundBuilder paths("etcd", "a");
  paths.add(kPath, 9, {{"member", "x:1"}, {"peer", "y:1"}})
      .add(kPath, 8, {{"member", "y:1"}, {"peer", "x:1"}});
  paths.add(kPath, 2, {{"member", "y:1"}, {"peer", "z:1"}});
  auto round = std::make_shared<Round>(*paths.build());
  EXPECT_EQ(cell_of(view_with({round}), SignalId::member_rtt).note, "x to y");
  round->facts->unanswered.push_back({.member = "x:1", .asked = {}, .error = Error(ErrorKind::timeout, "x")});
  EXPECT_EQ(cell_of(view_with({round}), SignalId::member_rtt).note, "y to z");
}

TEST(SignalTable, AnotherTargetCanMeasureTheClocks) {
  static constexpr auto kClock = table_family("quorumwatch_clock_offset_seconds");
  auto kafka = std::make_shared<Round>(*RoundBuilder("kafka", "a").build());
  kafka->facts->responded = {{.member = "x:9092"}};
  RoundBuilder mesh("nodes", "mesh");
  mesh.add(kClock, -2, {{"member", "x"}, {"source", "all"}})
      .add(kClock, 7, {{"member", "y"}, {"source", "all"}});
  const auto clock = cell_of(view_with({kafka, mesh.build()}), SignalId::clock_skew);
  EXPECT_EQ(clock.value, "-2s");
  EXPECT_THAT(clock.note, HasSubstr("via mesh"));
}

TEST(SignalTable, CountsTheElectionsOfTheLast15Minutes) {
  static constexpr auto kTotal = table_family("quorumwatch_leader_elections_total");
  HistoryPtr history;
  const auto shown_after = [&history](int minutes, double total) {
    auto view = view_with({RoundBuilder("etcd", "a").add(kTotal, total, {{"cause", "unplanned"}}).build()});
    view.history = history = std::make_shared<const History>(
        with_sample(history.get(), *view.snapshot, SteadyTime(std::chrono::minutes(minutes))));
    return cell_of(view, SignalId::leader_elections).value;
  };
  EXPECT_EQ(shown_after(1, 0), "0");
  EXPECT_EQ(shown_after(2, 2), "2");
  EXPECT_EQ(shown_after(10, 3), "3");
  EXPECT_EQ(shown_after(20, 3), "1");
  EXPECT_EQ(shown_after(21, 0), "1") << "a reload resets the counter";
}

TEST(SignalTable, OfFiveHundredTargetsTheUnhealthyOneIsFirst) {
  std::vector<RoundPtr> rounds;
  for (int i = 100; i < 600; ++i)
    rounds.push_back(
        RoundBuilder("redis", fmt::format("cache-{}", i)).add(kTableLag, 0, {{"member", "x:1"}}).build());
  auto view = view_with(rounds);
  add_problem(view).target = rounds.back()->target;
  const auto html = html_in(view, "part-targets");
  EXPECT_TRUE(appear_in_order(html, "cache-599", "cache-100"));
  EXPECT_THAT(html, HasSubstr("Show all 500 targets"));
  EXPECT_LT(html.size(), 65'000U);
  EXPECT_THAT(list_page(view, {}), HasSubstr("cache-598"));
}

}  // namespace
}  // namespace qw::status::small
