#include <fmt/format.h>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/incident_index.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "tests/support/cpp/in_order.hpp"
#include "tests/unit/web/pages/small_view.hpp"

namespace qw::status::small {
namespace {

using exporting::RoundBuilder;
using journal::Kind;
using journal::Severity;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const TargetId kEtcd{"etcd", "control"}, kPostgres{"postgres", "orders"};

/// Members on the hosts a, b and c, of which b leads.
RoundPtr cluster(const TargetId& id, std::string_view unreachable_hosts = "") {
  RoundBuilder out(id.system, id.name);
  out.add(kLeaderCount, 1);
  for (const std::string host : {"a", "b", "c"}) {
    const auto member = host + ":1";
    const bool unreachable = unreachable_hosts.contains(host);
    out.add(kUp, unreachable ? 0 : 1, {{"member", member}});
    if (unreachable) {
      out.round.facts->unanswered.push_back(
          {.member = member, .asked = {}, .error = Error(ErrorKind::timeout, "timeout")});
    } else {
      out.add(kLeads, host == "b" ? 1 : 0, {{"member", member}});
    }
  }
  return out.build();
}

ListedProblem& add_condition(View& view, const TargetId& target, Kind kind, std::string what,
                             std::string subject, std::string text) {
  auto& out = add_problem(view);
  out.target = target;
  out.kind = kind;
  if (what == "no_leader") out.impact = health::Impact::outage;
  out.what = std::move(what);
  out.subject = std::move(subject);
  out.text = std::move(text);
  out.since = kNoon - std::chrono::minutes(1);
  return out;
}

AlertView& add_alert(View& view, std::string name, const TargetId& target, std::string label,
                     std::string value) {
  auto& out = view.alerts.shown.emplace_back();
  out.name = std::move(name);
  out.firing = true;
  out.target = target;
  out.labels.set(std::move(label), std::move(value));
  return out;
}

causes::Cause cause_on_a(causes::Kind kind, std::string summary) {
  return {
      .kind = kind,
      .host = "a",
      .since = kNoon - std::chrono::minutes(2),
      .summary = std::move(summary),
      .evidence = {"two endpoints time out"},
      .affected = {{.target = kEtcd, .members = {"a:1"}, .whole = true, .obstructed = {"a:1"}},
                   {.target = kPostgres, .members = {"a:1"}, .dependents = {"c:1"}, .obstructed = {"a:1"}}}};
}

void add_incidents(View& view) {
  journal::IncidentIndex index;
  for (auto& cause : view.causes) cause.incident = cause.summary;
  for (const auto& event : journal::CauseWatch().on_causes(view.causes, kNoon)) index.take(event);
  const auto begin = [&index](const ListedProblem& problem) {
    index.take({.at = problem.since,
                .kind = problem.kind,
                .change = journal::Change::began,
                .severity = problem.severity,
                .target = problem.target,
                .subject = problem.subject,
                .what = problem.what,
                .text = problem.text,
                .evidence = {{"impact", std::string(name(problem.impact))}}});
  };
  for (const auto& problem : view.problems) begin(*problem);
  std::size_t number = 0;
  for (const auto& alert : view.alerts.shown) {
    auto labels = alert.labels;
    if (alert.target.name.empty()) labels.set("cause", causes::name(view.causes.at(0).kind));
    index.take({.at = kNoon,
                .kind = Kind::alert,
                .change = journal::Change::began,
                .severity = alert.severity,
                .target = alert.target,
                .subject = alert.name + " " + std::to_string(++number),
                .what = "firing",
                .text = "firing",
                .evidence = {{"alertname", alert.name}},
                .labels = labels});
  }
  view.incidents = index.open();
}

View dead_host() {
  auto view = view_with({cluster(kEtcd, "a"), cluster(kPostgres, "a")});
  view.causes = {cause_on_a(causes::Kind::host_unreachable, "Host a is down or cut off.")};
  add_condition(view, kEtcd, Kind::target, "member_silent", "a:1", "probe failed");
  add_condition(view, kEtcd, Kind::quorum, "at_risk", "", "one more failure loses quorum");
  add_condition(view, kPostgres, Kind::replication, "link_down", "c:1", "the link is down");
  return view;
}

TEST(CauseOnThePage, IsTheHeadlineAndFoldsSymptomsButNotDamage) {
  auto view = dead_host();
  add_condition(view, kPostgres, Kind::election, "no_leader", "", "no known leader").severity =
      Severity::critical;
  add_alert(view, "QuorumwatchMemberUnanswered", kEtcd, "member", "a:1").cause = view.causes[0].summary;
  add_alert(view, "QuorumwatchHostUnreachable", {}, "host", "a");
  add_incidents(view);
  EXPECT_EQ(visible_in(view, "part-wrong"),
            "! Host a is down or cut off.postgres orders: No known leader.Since 11:58:00 (2m ago). Affects "
            "etcd control, "
            "postgres orders. View incident (has not paged yet)Evidence, problems and alerts");
  EXPECT_THAT(text_in(view, "part-wrong"), HasSubstr("Alert QuorumwatchHostUnreachable"));
  EXPECT_THAT(text_in(view, "part-wrong"),
              AllOf(HasSubstr("Two endpoints time out."), HasSubstr("a:1: probe failed"),
                    HasSubstr("c:1: the link is down")));
  EXPECT_THAT(read_markup(target_page(view, *view.snapshot->rounds[0])).text,
              AllOf(HasSubstr("Host a is down or cut off."), HasSubstr("a:1: probe failed")));
}

TEST(CauseOnThePage, AnUnrelatedWarningHasItsOwnCard) {
  auto view = dead_host();
  add_condition(view, kPostgres, Kind::election, "no_leader", "", "no known leader");
  add_condition(view, {"nodes", "mesh"}, Kind::round_trip, "slow_peer", "b", "CPU-starved");
  add_incidents(view);
  EXPECT_THAT(visible_in(view, "part-wrong"),
              testing::ContainsRegex("No known leader.*warning nodes mesh.*b: CPU-starved"));
}

TEST(CauseOnThePage, FoldsOnlyTheProblemsOfItsIncident) {
  auto view = dead_host();
  add_condition(view, kPostgres, Kind::consumer, "stopped", "jobs", "no consumer").severity =
      Severity::critical;
  add_condition(view, kEtcd, Kind::election, "no_leader", "", "no known leader").impact =
      health::Impact::blind;
  add_incidents(view);
  EXPECT_THAT(visible_in(view, "part-wrong"),
              AllOf(HasSubstr("jobs: no consumer"), HasSubstr("Evidence, problems and alerts"),
                    Not(HasSubstr("No known leader"))));
}

TEST(CauseOnThePage, DoesNotOutrankAnUnrelatedOutage) {
  auto view = dead_host();
  add_condition(view, {"redis", "sessions"}, Kind::split_brain, "unfenced", "", "split brain").severity =
      Severity::critical;
  const auto text = visible_in(view, "part-wrong");
  EXPECT_THAT(text, StartsWith("! 3 targets are unhealthy (1 critical).2 of 6 members unreachable."));
  ASSERT_THAT(text, HasSubstr("Host a is down"));
  EXPECT_TRUE(appear_in_order(text, "Split brain", "Host a is down"));
}

TEST(CauseOnThePage, TwoCausesAreBothVisibleWithTheCriticalOneFirst) {
  auto view = dead_host();
  view.causes.push_back({.kind = causes::Kind::clock_skewed,
                         .host = "c",
                         .summary = "The clock of c is ahead.",
                         .critical = true});
  view.causes.back().since = kNoon - std::chrono::minutes(1);
  view.causes.back().affected = {{.target = kEtcd, .members = {"c:1"}}};
  add_condition(view, kEtcd, Kind::clock, "skewed", "c:1", "ahead").severity = Severity::critical;
  add_incidents(view);
  EXPECT_THAT(visible_in(view, "part-wrong"), AllOf(StartsWith("! The clock of c is ahead."),
                                                    HasSubstr("warning Host a is down or cut off.")));
}

TEST(TargetCard, StartsWithTheUnreachableMemberAndRepeatsNothing) {
  auto view = view_with({cluster(kPostgres, "a")});
  add_condition(view, kPostgres, Kind::round_trip, "slow_peer", "", "CPU-starved").since = kNoon;
  for (const auto* member : {"b:1", "c:1"}) {
    for (const auto* what : {"link_down", "lag"})
      add_condition(view, kPostgres, Kind::replication, what, member, "the link is down");
  }
  add_condition(view, kPostgres, Kind::target, "member_silent", "a:1", "probe failed").since -=
      std::chrono::hours(1);
  const auto text = text_in(view, "part-wrong");
  EXPECT_THAT(text, AllOf(HasSubstr("postgres ordersa:1: probe failed"), HasSubstr("CPU-starved"),
                          Not(HasSubstr("more"))));
  ASSERT_TRUE(text.contains("CPU-starved")) << text;
  EXPECT_LT(text.rfind("the link is down"), text.find("CPU-starved"));
}

TEST(TargetCard, StartsWithTheAlertThatMakesItCritical) {
  auto view = view_with({cluster(kEtcd)});
  for (const auto* member : {"a", "b", "c", "d"})
    add_condition(view, kEtcd, Kind::replication, "lag", member, "behind");
  add_alert(view, "QuorumwatchDivergedWrites", kEtcd, "scope", "").severity = Severity::critical;
  EXPECT_THAT(text_in(view, "part-wrong"), HasSubstr("critical etcd controlQuorumwatchDivergedWrites.Since"));
}

TEST(TargetCard, APageAndItsWarningAreOneLine) {
  auto view = view_with({cluster(kPostgres)});
  add_condition(view, kPostgres, Kind::replication, "lag", "a:1", "5m behind, above 30s");
  add_condition(view, kPostgres, Kind::replication, "lag", "a:1", "5m behind, above 4m").severity =
      Severity::critical;
  EXPECT_THAT(text_in(view, "part-wrong"), AllOf(HasSubstr("above 4m"), Not(HasSubstr("above 30s"))));
}

TEST(TargetCard, ASplitBrainComesBeforeItsLostWrites) {
  auto view = view_with({cluster(kPostgres)});
  add_condition(view, kPostgres, Kind::split_brain, "diverged_writes", "", "lost writes").since = kNoon;
  add_condition(view, kPostgres, Kind::split_brain, "unfenced", "", "two leaders");
  EXPECT_TRUE(appear_in_order(text_in(view, "part-wrong"), "Two leaders", "Lost writes"));
}

TEST(TargetCard, ASplitBrainComesBeforeANewerPageOfAnotherTarget) {
  auto view = view_with({cluster(kPostgres), cluster(kEtcd)});
  add_condition(view, kPostgres, Kind::split_brain, "unfenced", "", "two leaders").severity =
      Severity::critical;
  auto& newer = add_condition(view, kEtcd, Kind::consumer, "stopped", "jobs", "no consumer");
  newer.severity = Severity::critical;
  newer.since = kNoon;
  add_incidents(view);
  EXPECT_TRUE(appear_in_order(text_in(view, "part-wrong"), "Two leaders", "no consumer"));
}

TEST(TargetCard, TheOnlyCriticalProblemIsTheHeadline) {
  auto view = view_with({cluster(kPostgres)});
  add_condition(view, kPostgres, Kind::split_brain, "unfenced", "", "two leaders").severity =
      Severity::critical;
  add_incidents(view);
  EXPECT_THAT(text_in(view, "part-wrong"), StartsWith("! postgres orders: split brain"));
}

TEST(TargetCard, TheDaemonsOwnLoadMakesNoTargetUnhealthy) {
  auto view = view_with({cluster(kEtcd)});
  auto& note = add_condition(view, kEtcd, Kind::round_trip, "slow_self", "", "CPU-starved");
  note.is_note = true;
  note.severity = Severity::info;
  EXPECT_THAT(text_in(view, "part-wrong"), AllOf(StartsWith("✓ All targets are healthy."),
                                                 HasSubstr("Needs attentionetcd control CPU-starved")));
}

TEST(HostGrid, ADeadHostIsOneRedRow) {
  EXPECT_THAT(html_in(dead_host(), "part-hosts"),
              HasSubstr("<tr><th scope=\"row\" class=\"bad\"><strong>a</strong><span> unreachable</span></th>"
                        "<td class=\"bad\">✕<span> no reply</span></td><td class=\"bad\">✕<span> no "
                        "reply</span></td></tr>"));
  EXPECT_THAT(text_in(dead_host(), "part-hosts"), HasSubstr("b★ leader★ primaryc✓ ok! link down"));
}

TEST(HostGrid, AHostThatRefusesConnectionsIsNotUnreachable) {
  const auto hosts_after = [](const Error& error) {
    auto round = std::make_shared<Round>(*cluster(kEtcd, "a"));
    round->facts->unanswered.front().error = error;
    return text_in(view_with({round}), "part-hosts");
  };
  EXPECT_THAT(hosts_after(Error(ErrorKind::refused, "x").at(ErrorStep::connect)),
              HasSubstr("a responds, but probes fail✕ connection refused"));
  EXPECT_THAT(hosts_after(Error(ErrorKind::rejected, "x").at(ErrorStep::login)),
              HasSubstr("a responds, but probes fail✕ login rejected"));
  EXPECT_THAT(hosts_after(Error(ErrorKind::refused, "x", "ECONNRESET")), HasSubstr("✕ connection closed"));
  EXPECT_THAT(hosts_after(Error(ErrorKind::unreachable, "x")), HasSubstr("a unreachable✕ no route"));
  EXPECT_THAT(hosts_after(Error(ErrorKind::refused, "x").at(ErrorStep::resolve)),
              HasSubstr("a unreachable✕ name not resolved"));
}

TEST(HostGrid, AHostWhoseOnlyProcessHangsIsNotUnreachable) {
  auto view = view_with({cluster(kEtcd, "a")});
  view.causes = {cause_on_a(causes::Kind::process_unresponsive, "The process hangs, but its host responds.")};
  EXPECT_THAT(text_in(view, "part-hosts"), HasSubstr("a responds, but probes fail✕ no reply"));
}

TEST(HostGrid, APartitionedHostHasTheSeverityOfItsIncident) {
  auto view = view_with({cluster(kEtcd), cluster(kPostgres), cluster({"redis", "sessions"})});
  view.causes = {cause_on_a(causes::Kind::host_partitioned, "Host a is partitioned.")};
  add_incidents(view);
  EXPECT_THAT(text_in(view, "part-hosts"), HasSubstr("a partitioned! cut off! cut off✓ okb"));
  add_condition(view, kEtcd, Kind::election, "no_leader", "", "no known leader").severity =
      Severity::critical;
  add_incidents(view);
  EXPECT_THAT(text_in(view, "part-hosts"), HasSubstr("a partitioned✕ cut off✕ cut off✓ okb"));
}

TEST(HostGrid, AnIsolatedMonitorBlamesNoHost) {
  auto view = view_with({cluster(kEtcd, "abc")});
  view.causes = {{.kind = causes::Kind::monitor_isolated, .host = ""}};
  EXPECT_THAT(text_in(view, "part-hosts"), HasSubstr("a unknown? unknown"));
  EXPECT_THAT(html_in(view, "part-hosts"), Not(HasSubstr("\"bad\"")));
}

TEST(HostGrid, JoinsTheAddressesOfOneMachine) {
  auto tuning = std::make_shared<Tuning>();
  tuning->hosts = std::make_shared<const HostNames>(HostNames{{"a", "db-1"}, {"b", "db-1"}});
  auto round = *cluster(kEtcd, "a");
  round.tuning = tuning;
  EXPECT_THAT(text_in(view_with({std::make_shared<const Round>(round)}), "part-hosts"),
              HasSubstr("db-1✕★ 1 of 2 down"));
}

TEST(NamedHosts, AppearOnceBesideTheirMembers) {
  auto tuning = std::make_shared<Tuning>();
  tuning->hosts = std::make_shared<const HostNames>(HostNames{{"a", "db-1"}, {"b", "db-2"}});
  auto round = std::make_shared<Round>(*cluster(kEtcd));
  round->tuning = tuning;
  auto view = view_with({round});
  add_condition(view, kEtcd, Kind::replication, "lag", "a:1", "a while behind b:1 on db-2 and c:1.");
  EXPECT_THAT(text_in(view, "part-wrong"), HasSubstr("db-1 (a:1): a while behind b:1 on db-2 and c:1."));
  EXPECT_THAT(read_markup(target_page(view, *round)).text, HasSubstr("db-2 (b:1)"));
}

TEST(HostGrid, ALargeInstallationShowsOnlyUnhealthyHostsAndTheirPeers) {
  std::vector<RoundPtr> rounds;
  for (int i = 0; i < 300; ++i)
    rounds.push_back(
        RoundBuilder("redis", std::to_string(i)).add(kUp, 1, {{"member", fmt::format("r{}:1", i)}}).build());
  EXPECT_EQ(text_in(view_with(rounds), "part-hosts"), "Hosts ✓ All members on 300 hosts respond.");
  rounds.push_back(cluster(kEtcd, "c"));
  EXPECT_THAT(text_in(view_with(rounds), "part-hosts"),
              AllOf(HasSubstr("etcd controlc unreachable✕ no replya✓ okb★ leader"),
                    HasSubstr("Showing 3 of 303 hosts and 1 of 301 targets. Unhealthy hosts: 1.")));
}

TEST(IncidentCard, ShowsOneSentenceAndTheFirstStep) {
  auto view = view_with({cluster(kPostgres)});
  add_condition(view, kPostgres, Kind::election, "no_leader", "", "no known leader. It was b:1").first_step =
      "Run `pg_isready`.";
  add_incidents(view);
  EXPECT_THAT(visible_in(view, "part-wrong"),
              AllOf(HasSubstr("postgres orders: no leaderNo known leader.First step: Run pg_isready.Since"),
                    Not(HasSubstr("It was b:1"))));
  EXPECT_THAT(text_in(view, "part-wrong"), HasSubstr("It was b:1"));
}

TEST(IncidentCard, KeepsAProblemThatIsOverWhileItsAlertStays) {
  auto view = view_with({cluster(kPostgres)});
  add_alert(view, "QuorumwatchSplitBrain", kPostgres, "kind", "unfenced").severity = Severity::critical;
  add_incidents(view);
  auto& split = add_condition(view, kPostgres, Kind::split_brain, "unfenced", "", "two leaders");
  split.severity = Severity::critical;
  split.alert = "QuorumwatchSplitBrain";
  split.recovered_since = kNoon;
  split.is_over = true;
  const auto text = visible_in(view, "part-wrong");
  EXPECT_TRUE(appear_in_order(text, "Two leaders (no longer observed)", "View incident"));
  EXPECT_EQ(text.find("Problems and alerts"), text.rfind("Problems and alerts")) << "one card: " << text;
}

TEST(IncidentCard, TheSentenceAndTheFirstStepAreAboutTheSameTarget) {
  auto view = dead_host();
  auto& split = add_condition(view, kEtcd, Kind::split_brain, "unfenced", "", "two leaders");
  split.severity = Severity::critical;
  split.impact = health::Impact::data;
  split.first_step = "Choose a side.";
  auto& outage = add_condition(view, kPostgres, Kind::election, "no_leader", "", "no known leader");
  outage.severity = Severity::critical;
  outage.since += std::chrono::seconds(20);
  add_incidents(view);
  EXPECT_THAT(visible_in(view, "part-wrong"),
              HasSubstr("Two leaders.Host a is down or cut off.First step: Choose a side."));
}

TEST(HostGrid, JoinsTheLabelsOfOneMachine) {
  auto view = view_with({cluster(kEtcd, "a")});
  view.machines = std::make_shared<const Machines>(Machines{.names = {{"a", "b"}}});
  EXPECT_THAT(text_in(view, "part-hosts"), HasSubstr("b✕★ 1 of 2 down"));
}

TEST(Elections, OneLeaderIsNotClaimedWhileAMemberIsUnreachable) {
  const auto view = view_with({cluster(kPostgres, "a")});
  EXPECT_THAT(
      read_markup(target_page(view, *view.snapshot->rounds[0])).text,
      AllOf(HasSubstr("a:1 did not respond and may be acting as leader"), Not(HasSubstr("one leader"))));
}

TEST(Paths, TheDirectionOfATotalLossIsUnknown) {
  static constexpr auto kPackets = gauge_named("quorumwatch_rtt_loss_samples");
  static constexpr auto kLoss = gauge_named("quorumwatch_rtt_loss_ratio");
  static constexpr auto kByDirection = gauge_named("quorumwatch_rtt_loss_direction_ratio");
  const Samples::Label peer{"member", "a"};
  RoundBuilder dead("nodes", "mesh");
  dead.add(kPackets, 9, {peer}).add(kLoss, 1, {peer});
  for (const auto* direction : {"forward", "backward"})
    dead.add(kByDirection, 0, {peer, {"direction", direction}});
  const auto view = view_with({dead.build()});
  EXPECT_THAT(read_markup(target_page(view, *view.snapshot->rounds[0])).text,
              AllOf(HasSubstr("! 1 of 1 path unhealthy."), HasSubstr("100%unknownunknown")));
}

}  // namespace
}  // namespace qw::status::small
