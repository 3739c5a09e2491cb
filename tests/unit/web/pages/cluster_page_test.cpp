#include <fmt/format.h>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/requirements.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/web/pages/lists.hpp"
#include "tests/unit/web/pages/listed_view.hpp"
#include "tests/unit/web/pages/small_view.hpp"

namespace qw::status::small {
namespace {

using exporting::RoundBuilder;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

constexpr MetricFamily kSplit{"quorumwatch_split_brain", MetricType::gauge, "x", "kind"};
constexpr MetricFamily kSideAdvice{"quorumwatch_split_brain_side_info", MetricType::gauge, "x",
                                   "member state reason"};
constexpr auto kOrder = gauge_named("quorumwatch_split_brain_leader_order");
constexpr auto kDivergedBytes = gauge_named("quorumwatch_split_brain_diverged_bytes");
constexpr auto kReplicaLag = gauge_named("quorumwatch_replication_lag_seconds");
constexpr auto kLinkUp = gauge_named("quorumwatch_replication_link_up");
constexpr MetricFamily kShardLeads{"quorumwatch_leader_claim", MetricType::gauge, "x", "member scope"};
constexpr MetricFamily kShardLeaders{"quorumwatch_leaders", MetricType::gauge, "x", "scope"};

/// Builds one round of a cluster.
class ClusterPage : public testing::Test {
 protected:
  void add_member(const std::string& name, const std::string& follows, bool may_lead = true) {
    auto& claim = facts.claims.emplace_back();
    claim.member = name;
    claim.claim = follows.empty() ? Claim::leader : Claim::not_leader;
    claim.votes = !may_lead;
    claim.may_lead = may_lead;
    if (!follows.empty()) claim.follows = follows;
    samples.add(kUp, 1, {{"member", name}}).add(kLeads, follows.empty() ? 1 : 0, {{"member", name}});
  }
  RoundPtr round() {
    if (!built) built = samples.build();
    auto out = std::make_shared<Round>(*built);
    out->facts = facts;
    out->success = true;
    return out;
  }
  /// One <section> of the target's page.
  std::string section(const std::string& id) {
    view.snapshot = view_with({round()}).snapshot;
    const auto page = target_page(view, *view.snapshot->rounds[0]);
    EXPECT_THAT(read_markup(page).problems, testing::IsEmpty());
    const auto begin = page.find("<section id=\"" + id + "\"");
    return begin == std::string::npos
               ? ""
               : page.substr(begin, page.find("</section>", begin) - begin) + "</section>";
  }
  std::string text(const std::string& id) { return read_markup(section(id)).text; }

  RoundBuilder samples{"redis", "sessions"};
  Facts facts;
  View view = view_with({});
  RoundPtr built;
};

TEST_F(ClusterPage, ShowsWhoLeadsAndWhoIsBehindInTheSystemsTerms) {
  add_member("a:1", "");
  add_member("b:1", "a:1");
  add_member("c:1", "b:1");
  add_member("s:2", "a:1", /*may_lead=*/false);
  samples.add(kReplicaLag, 0, {{"member", "b:1"}}).add(kReplicaLag, 40, {{"member", "c:1"}});
  samples.add(kLinkUp, 0, {{"member", "c:1"}});
  EXPECT_THAT(text("topology"),
              ContainsRegex("primarya:1replicab:1no lagreplicac:1.* link down40s behindSentinel, votess:2$"));
  EXPECT_THAT(section("topology"), ContainsRegex("b:1.*<ul><li class=\"broken\">.*c:1"))
      << "it follows a replica";
  EXPECT_THAT(text("members"), AllOf(HasSubstr("link downreplicab:140s behind"), Not(HasSubstr("epoch"))));
  EXPECT_EQ(section("samples"), "");
}

TEST_F(ClusterPage, ASplitBrainIsTwoTreesAndNamesTheSideToStop) {
  add_member("a:1", "");
  add_member("b:1", "c:1");
  add_member("c:1", "");
  samples.add(kSplit, 1, {{"kind", "unfenced"}}).add(kDivergedBytes, 7600);
  samples.add(kOrder, 1, {{"member", "c:1"}}).add(kOrder, 2, {{"member", "a:1"}});
  samples.add(kSideAdvice, 1, {{"member", "c:1"}, {"state", "keep"}, {"reason", "is busy"}});
  samples.add(kSideAdvice, 1, {{"member", "a:1"}, {"state", "stop"}, {"reason", "is idle"}});
  EXPECT_THAT(text("topology"),
              ContainsRegex("Keep this primaryThis side is busy. .*c:1replicab:1.*Discard "
                            "this primary after you copy its dataThis side is idle. First block.*a:1$"));
}

TEST_F(ClusterPage, ATableComparesTheSidesAndSaysWhichWasPromoted) {
  static constexpr MetricFamily kComparison{"quorumwatch_split_brain_comparison_info", MetricType::gauge, "x",
                                            "member what state"};
  add_member("a:1", "");
  add_member("c:1", "");
  samples.add(kSplit, 1, {{"kind", "unfenced"}});
  samples.add(kOrder, 1, {{"member", "c:1"}}).add(kOrder, 2, {{"member", "a:1"}});
  samples.add(kSideAdvice, 1, {{"member", "a:1"}, {"state", "undecided"}, {"reason", "is idle"}});
  samples.add(kComparison, 1, {{"member", "a:1"}, {"what", "writes"}, {"state", "idle"}});
  samples.add(kComparison, 1, {{"member", "c:1"}, {"what", "writes"}, {"state", "busy"}});
  samples.add(kComparison, 1, {{"member", "a:1"}, {"what", "connections"}, {"state", "3"}});
  const auto shown = text("topology");
  EXPECT_THAT(shown, HasSubstr("sidec:1a:1promotedno, the old leaderyes, the new leaderwritesbusyidle"
                               "connectionsunknown3The evidence does not show"));
  EXPECT_EQ(shown.find("you must choose"), shown.rfind("you must choose"));
  EXPECT_THAT(shown, Not(HasSubstr("This side is idle")));
}

TEST_F(ClusterPage, ASplitBrainIsTheHeadingAboveTwoRedTrees) {
  add_member("a:1", "");
  add_member("c:1", "");
  samples.add(kSplit, 1, {{"kind", "unfenced"}});
  auto& split = add_problem(view);
  split.target = round()->target;
  split.kind = journal::Kind::split_brain;
  split.severity = journal::Severity::critical;
  split.what = "unfenced";
  EXPECT_THAT(text("wrong"), testing::StartsWith("! Split brain"));
  EXPECT_THAT(target_page(view, *round()), ContainsRegex("id=.wrong.*tree rival split.*tree rival split"));
}

TEST_F(ClusterPage, FencingDecidesForTheNewerLeader) {
  add_member("a:1", "");
  add_member("c:1", "");
  samples.add(kSplit, 1, {{"kind", "fenced"}});
  samples.add(kOrder, 1, {{"member", "c:1"}}).add(kOrder, 2, {{"member", "a:1"}});
  EXPECT_THAT(text("topology"), ContainsRegex("Old primaryThis side cannot commit.*c:1New primary.*a:1$"));
}

TEST_F(ClusterPage, MarksTheSidesBeforeAFailoverCountsAsASplitBrain) {
  add_member("a:1", "");
  add_member("c:1", "");
  samples.add(kLeaderCount, 2).add(kSplit, 0, {{"kind", "unfenced"}});
  samples.add(kOrder, 1, {{"member", "c:1"}}).add(kOrder, 2, {{"member", "a:1"}});
  EXPECT_THAT(text("topology"), ContainsRegex("Competing primary.*c:1. Competing primary.*a:1$"));
  EXPECT_THAT(section("topology"), Not(HasSubstr("tree new")));
}

TEST_F(ClusterPage, AnOldLeaderThatStopsRespondingKeepsItsSide) {
  add_member("a:1", "");
  samples.add(kUp, 0, {{"member", "c:1"}}).add(kSplit, 1, {{"kind", "unfenced"}});
  samples.add(kOrder, 1, {{"member", "c:1"}}).add(kOrder, 2, {{"member", "a:1"}});
  EXPECT_THAT(text("topology"), ContainsRegex("Competing primary.*c:1.* no reply. Competing primary.*a:1$"));
}

TEST_F(ClusterPage, TheOrderOfAPastSplitBrainMarksNoSide) {
  add_member("a:1", "");
  add_member("c:1", "a:1");
  samples.add(kLeaderCount, 1).add(kSplit, 0, {{"kind", "unfenced"}});
  samples.add(kOrder, 1, {{"member", "c:1"}}).add(kOrder, 2, {{"member", "a:1"}});
  EXPECT_THAT(text("topology"),
              AllOf(Not(HasSubstr("Competing")), Not(HasSubstr("Old")), Not(HasSubstr("New"))));
}

TEST_F(ClusterPage, NamesNoSideIfTheOrderIsUnknown) {
  add_member("a:1", "");
  add_member("c:1", "");
  samples.add(kSplit, 1, {{"kind", "unfenced"}})
      .add(kOrder, 0, {{"member", "c:1"}})
      .add(kOrder, 0, {{"member", "a:1"}});
  EXPECT_THAT(text("topology"), AllOf(HasSubstr("does not show which side"), Not(HasSubstr("Stop"))));
}

TEST_F(ClusterPage, DrawsEachMemberOnceWhateverItFollows) {
  add_member("a:1", "b:1");
  add_member("b:1", "a:1");
  add_member("c:1", "dead:1");
  samples.add(kUp, 0, {{"member", "dead:1"}});
  facts.unanswered.push_back(
      {.member = "dead:1", .asked = {}, .error = Error(ErrorKind::refused, "refused")});
  EXPECT_THAT(
      text("topology"),
      ContainsRegex("^Topologydead:1.* connection refusedreplicac:1Other membersreplicaa:1replicab:1$"));
  EXPECT_THAT(text("members"), HasSubstr("connection refusedrefused"));
}

TEST_F(ClusterPage, SaysThatReplayIsPaused) {
  add_member("a:1", "");
  auto& paused = add_problem(view);
  paused.target = round()->target;
  paused.kind = journal::Kind::replication;
  paused.severity = journal::Severity::info;
  paused.is_note = true;
  paused.subject = "b:1";
  paused.text = "replay is paused";
  EXPECT_THAT(text("wrong"), HasSubstr("b:1: replay is paused"));
}

TEST_F(ClusterPage, TheTimelineOmitsTheLabelsThatNameThisDaemon) {
  add_member("a:1", "");
  journal::Event event;
  event.at = kNoon;
  event.kind = journal::Kind::alert;
  event.target = round()->target;
  event.subject = "Lagging instance=monitor:1 job=quorumwatch member=a:1";
  view.events = std::make_shared<const std::vector<journal::Event>>(1, event);
  EXPECT_THAT(text("timeline"), HasSubstr("Lagging member=a:1"));
}

TEST_F(ClusterPage, ShardsAreAGridWithTheUnhealthyOnesFirst) {
  for (int shard = 100; shard < 400; ++shard) {
    const auto scope = std::to_string(shard);
    samples.add(kShardLeads, 1, {{"member", "a:1"}, {"scope", scope}});
    samples.add(kShardLeaders, shard == 399 ? 0 : 1, {{"scope", scope}});
  }
  EXPECT_THAT(text("topology"),
              AllOf(HasSubstr("their leaders399"), HasSubstr("100a:1101a:1"), HasSubstr("and 180 more")));
}

TEST_F(ClusterPage, AMeshShowsThePathsThatPeersMeasure) {
  samples = RoundBuilder("nodes", "mesh");
  facts.traits.own_host = "n1";
  facts.unanswered.push_back({.member = "n3", .asked = {}, .error = Error(ErrorKind::timeout, "no reply")});
  const auto add = [this](const char* to, Outcome outcome, double value) {
    facts.observations.push_back({.origin = "n2",
                                  .observer = "n2",
                                  .system = "nodes",
                                  .target = "mesh",
                                  .member = to,
                                  .host = to,
                                  .step = Step::echo,
                                  .outcome = outcome,
                                  .value = value});
  };
  add("n1", Outcome::succeeded, 0.004);
  add("n3", Outcome::lossy, 0.3);
  EXPECT_THAT(text("mesh"), ContainsRegex("ton1n3n1.* no replyn24ms! 30% lostRTT"));
}

TEST_F(ClusterPage, AMeshShowsLossInItsDirection) {
  static constexpr MetricFamily kLoss{"quorumwatch_rtt_loss_ratio", MetricType::gauge, "x", "member method"};
  static constexpr MetricFamily kProbes{"quorumwatch_rtt_loss_samples", MetricType::gauge, "x",
                                        "member method"};
  static constexpr MetricFamily kOneWay{"quorumwatch_rtt_loss_direction_ratio", MetricType::gauge, "x",
                                        "member method direction"};
  samples = RoundBuilder("nodes", "mesh");
  facts.traits.own_host = "n1";
  samples.add(kProbes, 500, {{"member", "n2"}, {"method", "stamp"}});
  samples.add(kLoss, 0.2, {{"member", "n2"}, {"method", "stamp"}});
  samples.add(kOneWay, 0, {{"member", "n2"}, {"method", "stamp"}, {"direction", "forward"}});
  samples.add(kOneWay, 0.2, {{"member", "n2"}, {"method", "stamp"}, {"direction", "backward"}});
  EXPECT_THAT(text("mesh"), HasSubstr("ton1n2n1repliesn2! 20% lostRTT"));
}

/// 30 nodes in three zones. Each node measures the next two, at 1ms within a zone and 20ms between zones.
class LargeMeshPage : public ClusterPage {
 protected:
  static std::string node(int number) { return fmt::format("n{:02}", number % 30); }
  static int zone_of(int number) { return number % 30 / 10; }

  LargeMeshPage() {
    samples = RoundBuilder("nodes", "mesh");
    for (int from = 0; from < 30; ++from) {
      for (const int to : {from + 1, from + 2})
        facts.observations.push_back({.origin = node(from),
                                      .observer = node(from),
                                      .system = "nodes",
                                      .target = "mesh",
                                      .member = node(to),
                                      .host = node(to),
                                      .step = Step::echo,
                                      .value = zone_of(from) == zone_of(to) ? 0.001 : 0.02});
    }
    facts.observations.at(25).outcome = Outcome::timed_out;  // from n12 to n14
  }
  void add_zones(int nodes) {
    static constexpr MetricFamily kZone{"quorumwatch_mesh_zone_info", MetricType::gauge, "x", "peer zone"};
    for (int i = 0; i < nodes; ++i)
      facts.readings.push_back({.family = &kZone,
                                .labels = {{"peer", node(i)}, {"zone", fmt::format("z{}", zone_of(i))}},
                                .value = 1});
  }
};

TEST_F(LargeMeshPage, IsShownByZoneAndNamesTheWorstPaths) {
  add_zones(30);
  EXPECT_THAT(text("mesh"), AllOf(HasSubstr("toz0z1z2z01ms20msz1✕ no reply 1 of 17 paths20msz220ms1ms"),
                                  HasSubstr("The worst of 60 pathsn12 to n14: ✕ no replyn08 to n10: 20ms")));
}

TEST_F(LargeMeshPage, NodesWithoutAZoneShareARow) {
  add_zones(20);
  EXPECT_THAT(text("mesh"), HasSubstr("tounknown zonez0z1"));
}

TEST_F(LargeMeshPage, WithoutZonesShowsTheNodesWithTheWorstPaths) {
  EXPECT_THAT(text("mesh"), AllOf(HasSubstr("the 20 of 30 nodes with the worst paths"),
                                  HasSubstr("n12✕ no reply"), HasSubstr("set 'zones'")));
}

TEST(ListPages, FilterByTextAndTeamAndStaySmall) {
  std::vector<RoundPtr> rounds;
  for (int i = 100; i < 400; ++i) {
    auto round = std::make_shared<Round>(*RoundBuilder("redis", fmt::format("cache-{}", i))
                                              .add(kUp, 1, {{"member", fmt::format("DB-{}:1", i)}})
                                              .build());
    round->tuning = std::make_shared<const Tuning>(
        Tuning{.labels = {{"team", i == 123 ? "pay & co" : "shop"}}, .thresholds = {}, .consumers = {}});
    rounds.push_back(std::move(round));
  }
  const auto view = view_with(rounds);
  const auto found = [&view](const ListQuery& query) { return read_markup(list_page(view, query)).text; };
  EXPECT_THAT(found({}), AllOf(HasSubstr("cache-100"), HasSubstr("cache-399")));
  EXPECT_LT(list_page(view, {}).size(), 500'000U);
  EXPECT_THAT(list_page(view, {.text = "cache"}), HasSubstr("clusters?q=cache&amp;team=pay%20%26%20co"));
  EXPECT_THAT(found({.team = "pay & co"}), AllOf(HasSubstr("cache-123"), Not(HasSubstr("cache-124"))));
  EXPECT_THAT(found({.list = List::hosts, .team = "pay & co"}),
              AllOf(HasSubstr("DB-123"), Not(HasSubstr("DB-124"))));
  EXPECT_THAT(found({.list = List::search, .text = "db-250"}),
              AllOf(ContainsRegex("Clusters.*cache-250.*Hosts.*DB-250"), Not(HasSubstr("cache-251"))));
  EXPECT_THAT(found({.list = List::search, .text = "db-250", .team = "pay & co"}),
              HasSubstr("Nothing matches."));
}

TEST(ListPages, AWaitingAlertIsListedWithItsReasonAndFoundBySearch) {
  auto view = view_with({RoundBuilder("redis", "cache").add(kUp, 1, {{"member", "db-1:1"}}).build()});
  view.alerts.any_rules = true;
  view.alerts.built_in = {"QuorumwatchQuorumLost", "QuorumwatchReplicationLag"};
  auto& lag = add_problem(view);
  lag.alert = "QuorumwatchReplicationLag";
  lag.target = {.system = "redis", .name = "cache"};
  lag.text = "db-1:1 is 41 seconds behind.";
  lag.why_unsent = "waiting: it has lasted 41 of 60 s";
  const auto found = [&view](const ListQuery& query) { return read_markup(list_page(view, query)).text; };
  EXPECT_THAT(found({.list = List::alerts}), AllOf(HasSubstr("41 of 60 s"), Not(HasSubstr("No alerts"))));
  EXPECT_THAT(found({.list = List::search, .text = "redis/cache"}),
              ContainsRegex("Clusters.*Waiting or folded"));
  EXPECT_THAT(found({.list = List::search, .text = "quorumlost"}), HasSubstr("QuorumwatchQuorumLost"));
  EXPECT_THAT(found({.list = List::alerts, .text = "etcd"}),
              AllOf(HasSubstr("Nothing matches."), Not(HasSubstr("No alerts"))));
  EXPECT_THAT(text_in(view, "part-wrong"), HasSubstr("1 alert waiting or folded."));
}

TEST(Overview, ACauseOnOtherDaemonsPathsHasNoGreenCheckMark) {
  auto view = view_with({RoundBuilder("redis", "cache").add(kUp, 1, {{"member", "db-1:1"}}).build()});
  EXPECT_THAT(text_in(view, "part-wrong"), HasSubstr("✓"));
  view.causes.emplace_back().summary = "The network loses packets.";
  EXPECT_THAT(text_in(view, "part-wrong"), AllOf(HasSubstr("loses packets"), Not(HasSubstr("✓"))));
}

TEST(ListPages, AHostHasItsOwnAnswerAndACompleteCommand) {
  const StopPredictor predict = [](const std::string& host) {
    return StopPrediction{.answer = host == "db-10" ? StopAnswer::yes : StopAnswer::no,
                          .labels = {host == "10.0.0.1" ? "db-1" : host}};
  };
  RoundBuilder round("redis", "cache");
  auto view =
      view_with({round.add(kUp, 1, {{"member", "db-1:1"}}).add(kUp, 1, {{"member", "db-10:1"}}).build()});
  view.alertmanager_url = "http://pager:9093/a'b";
  EXPECT_THAT(list_page(view, {.list = List::hosts}), AllOf(HasSubstr("? unknown"), Not(HasSubstr("✓ yes"))));
  EXPECT_THAT(list_page(view, {.list = List::hosts, .text = "10.0.0.1"}, predict),
              AllOf(HasSubstr("Stopping db-1<"), HasSubstr("✕ no"), Not(HasSubstr("✓ yes"))));
  EXPECT_THAT(list_page(view, {.list = List::hosts}, predict),
              AllOf(HasSubstr("bad\">✕ no"), HasSubstr("good\">✓ yes")));
  EXPECT_THAT(read_markup(list_page(view, {.list = List::hosts, .text = "db-1"})).text,
              AllOf(HasSubstr("Host db-1"), Not(HasSubstr("db-10")),
                    HasSubstr("--alertmanager.url='http://pager:9093/a%27b' ")));
}

}  // namespace
}  // namespace qw::status::small
