#include "daemon/history/week/history.hpp"

#include <fmt/format.h>

#include "daemon/web/pages/sections.hpp"
#include "tests/unit/web/pages/small_view.hpp"

namespace qw::status::small {
namespace {

using namespace std::chrono_literals;
using exporting::RoundBuilder;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr auto kRoundTrip = gauge_named("quorumwatch_rtt_seconds");
constexpr auto kLossRatio = gauge_named("quorumwatch_rtt_loss_ratio");
constexpr auto kLagSeconds = gauge_named("quorumwatch_replication_lag_seconds");
constexpr auto kAbsent = gauge_named("quorumwatch_leader_absent_seconds");

struct Moment {
  std::string leader = "a:1";
  std::string unreachable = {};
  double lag = 0;
};

RoundPtr round_of(const Moment& moment) {
  RoundBuilder out("redis", "sessions");
  for (const std::string_view member : {"a:1", "b:1", "c:1"}) {
    const bool up = member != moment.unreachable;
    out.add(kUp, up ? 1 : 0, {{"member", member}}).add(kLossRatio, up ? 0 : 1, {{"member", member}});
    if (up) out.add(kRoundTrip, 0.002, {{"member", member}});
  }
  if (moment.leader.empty()) {
    out.add(kAbsent, 9);
  } else {
    out.add(kLeads, 1, {{"member", moment.leader}});
  }
  return out.add(kLagSeconds, moment.lag, {{"member", "c:1"}}).build();
}

class StatusHistory : public testing::Test {
 protected:
  void pass(Nanoseconds length, std::vector<RoundPtr> rounds, Nanoseconds step = History::kSampleEvery) {
    view.snapshot =
        std::make_shared<store::Snapshot>(store::Snapshot{.rounds = std::move(rounds), .derived = verdicts});
    for (Nanoseconds done = 0s; done < length; done += step) {
      view.history =
          std::make_shared<const History>(with_sample(view.history.get(), *view.snapshot, view.now));
      view.now += step;
      view.wall += step;
    }
  }
  std::string text() const { return text_in(view, "part-history"); }
  void set_verdict(std::string_view impact, double level) {
    static constexpr MetricFamily kVerdict{"quorumwatch_health", MetricType::gauge, "x", "impact"};
    verdicts = {RoundBuilder("redis", "sessions").add(kVerdict, level, {{"impact", impact}}).build()};
  }
  std::string availability() const {
    Html html;
    write_target_history(view, {"redis", "sessions"}, "30m", html);
    return html.take();
  }

  std::vector<RoundPtr> verdicts;
  View view = view_with({});
};

TEST_F(StatusHistory, HealthyHostsShareOnePlotOfEachKind) {
  pass(30min, {round_of({})});
  EXPECT_THAT(
      text(),
      AllOf(HasSubstr("12:0512:1012:1512:2012:25now"), HasSubstr("Reachabilityall 3 hostsno probe failed"),
            HasSubstr("Leaderredis sessionsno change seena:1"), HasSubstr("Response timeall 3 hostspeak 2ms"),
            HasSubstr("Packet lossall 3 hostsnone")));
}

TEST_F(StatusHistory, AnOutageIsPlottedWhereItHappenedAndIsNotPacketLoss) {
  pass(20min, {round_of({})});
  pass(2min, {round_of({.leader = "", .unreachable = "a:1", .lag = 40})});
  pass(8min, {round_of({.leader = "b:1"})});
  EXPECT_THAT(text(), AllOf(HasSubstr("aall probes failed for about 2m2 other hostsno probe failed"),
                            HasSubstr("no leader for about 2m, 1 changea:1b:1"),
                            HasSubstr("Packet lossall 3 hostsnone"), HasSubstr("redis sessionspeak 40s")));
  EXPECT_THAT(html_in(view, "part-history"), AllOf(HasSubstr("class=\"down\" d=\"M80 0h8v20H80z\""),
                                                   HasSubstr("d=\"M0 20V19h80V0h8V19h32V20z\"")));
  pass(23min, {round_of({.leader = "b:1"})});
  EXPECT_THAT(text(), AllOf(Not(HasSubstr("probes failed")), HasSubstr("no change seenb:1")));
}

TEST_F(StatusHistory, ASlotKeepsItsWorstSample) {
  pass(5s, {round_of({.leader = "", .unreachable = "a:1"})});
  pass(10s, {round_of({})});
  EXPECT_THAT(text(),
              AllOf(HasSubstr("all probes failed for under 1m"), HasSubstr("no leader for under 1m")));
}

TEST_F(StatusHistory, TimeWithoutDataIsAGapAndRemovedTargetsAreForgotten) {
  pass(1min, {round_of({})});
  pass(1min, {});
  EXPECT_THAT(html_in(view, "part-history"),
              AllOf(HasSubstr("d=\"M0 20V20h12V19h4V20h4V20z\""),
                    HasSubstr("The daemon started at <time datetime=\"2024-10-04T12:00:")));
  pass(2h, {}, 1h);
  EXPECT_TRUE(view.history->hosts.empty());
  EXPECT_TRUE(view.history->targets.empty());
}

TEST_F(StatusHistory, IsBoundedHoweverManyLeadersAndHostsThereAre) {
  for (int i = 0; i < 300; ++i) pass(15s, {round_of({.leader = fmt::format("pod-{}", i)})}, 15s);
  const auto target = view.history->targets.begin()->second;
  EXPECT_LE(target.leader_names.size(), History::kSlots);
  EXPECT_EQ(target.leader_names[target.leader.back().name], "pod-299");
  EXPECT_EQ(target.leader_names[target.leader.front().name], "pod-180");
  RoundBuilder mesh("nodes", "mesh");
  for (int i = 0; i < 2500; ++i) mesh.add(kUp, i % 2, {{"member", fmt::format("node-{}", i)}});
  pass(5s, {mesh.build()});
  EXPECT_EQ(view.history->hosts.size(), History::kMaxHosts);
  const auto html = html_in(view, "part-history");
  EXPECT_THAT(html, AllOf(HasSubstr("1996 other hosts"), HasSubstr("Only 2000 hosts")));
  EXPECT_LT(html.size(), 10'000U);
}

TEST_F(StatusHistory, AvailabilityFollowsTheVerdictWhileAllMembersRespond) {
  pass(1min, {round_of({})});
  set_verdict("outage", 1);
  pass(1min, {round_of({})});
  EXPECT_THAT(availability(), HasSubstr("degraded for about 1m"));
  set_verdict("outage", 2);
  pass(105s, {round_of({})});
  set_verdict("outage", 0);
  pass(5min, {round_of({})});
  EXPECT_THAT(availability(), HasSubstr("failing for about 3m"));
}

TEST_F(StatusHistory, AnOutageWhoseAlertIsLoweredStillCounts) {
  static constexpr MetricFamily kProblem{"quorumwatch_problem", MetricType::gauge, "x", "code"};
  const auto report = [this](std::string_view code) {
    verdicts = {RoundBuilder("redis", "sessions").add(kProblem, 2, {{"code", code}}).build()};
    pass(2min, {round_of({})});
  };
  report("consumer_stopped");
  EXPECT_THAT(availability(), HasSubstr("no failure seen"));
  report("no_leader");
  EXPECT_THAT(availability(), HasSubstr("failing for about 2m"));
}

TEST_F(StatusHistory, BlindnessIsAGapAndNotAnOutage) {
  pass(1min, {round_of({})});
  auto failed = std::make_shared<Round>(*round_of({}));
  failed->success = false;
  set_verdict("blind", 2);
  pass(2min, {failed});
  EXPECT_THAT(availability(), HasSubstr("no failure seen, with gaps in the data"));
}

}  // namespace
}  // namespace qw::status::small
