#include "daemon/alerting/causes/lost_groups.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "daemon/alerting/causes/incidents.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::causes {
namespace {

using namespace std::chrono_literals;

/// The daemons on h0 and h1 reach each other.
class LostGroups : public testing::Test {
 protected:
  LostGroups() { add("", "h1", Outcome::succeeded, 1h); }

  void add(const std::string& origin, const std::string& host, Outcome outcome, Nanoseconds age) {
    seen_.push_back({.origin = origin,
                     .observer = origin.empty() ? "h0" : origin,
                     .system = "nodes",
                     .target = "mesh",
                     .member = host,
                     .host = host,
                     .step = Step::echo,
                     .outcome = outcome,
                     .since = site_.now - age,
                     .at = site_.now});
  }
  void lose(int first, int last, Nanoseconds age) {
    for (int host = first; host <= last; ++host) {
      for (const auto* origin : {"", "h1"}) add(origin, fmt::format("h{}", host), Outcome::timed_out, age);
    }
  }
  Causes found(const Causes& before = {}) const {
    std::vector<const Observation*> all;
    for (const auto& observation : seen_) all.push_back(&observation);
    Causes out;
    for (const auto& finding : diagnose(all, site_, before)) out.push_back(finding.cause);
    return out;
  }
  static auto only(Kind kind) { return testing::ElementsAre(testing::Field(&Cause::kind, kind)); }

  Site site_{.own = "h0", .cluster_hosts = {}, .now = SteadyTime(24h)};
  Observations seen_;
};

TEST_F(LostGroups, ARackIsOneCauseBesideAHostThatDiedEarlier) {
  lose(2, 2, 1h);
  lose(3, 202, 6min);
  const auto all = found();
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(all[0].host, "");
  EXPECT_EQ(all[0].hosts.size(), 200U);
  EXPECT_EQ(all[1].host, "h2");
}

TEST_F(LostGroups, AHostWithOneWitnessJoinsAGroupThatWasLostAtTheSameTime) {
  add("", "h5", Outcome::timed_out, 1min);
  add("", "h6", Outcome::timed_out, 1h);
  EXPECT_THAT(found(), testing::IsEmpty());
  lose(2, 4, 1min);
  const auto all = found();
  ASSERT_EQ(all.size(), 1U);
  EXPECT_THAT(all[0].hosts, testing::ElementsAre("h2", "h3", "h4", "h5"));
}

TEST_F(LostGroups, TwoHostsAreAGroupOnlyAsTheRestOfOne) {
  lose(2, 4, 1min);
  const auto three = found();
  ASSERT_EQ(three.size(), 1U);
  EXPECT_EQ(three[0].summary, "3 hosts became unreachable together: h2, h3, h4.");
  seen_.resize(seen_.size() - 2);
  EXPECT_EQ(found(three).size(), 1U);
  EXPECT_EQ(found().size(), 2U);
}

TEST_F(LostGroups, IsolationTakesMostOfTheMeshOrALostTarget) {
  lose(2, 7, 1min);
  site_.has_lost_most_peers = true;
  site_.mesh_size = 8;
  EXPECT_THAT(found(), only(Kind::monitor_isolated));
  site_.mesh_size = 100;
  EXPECT_THAT(found(), only(Kind::host_unreachable));
  site_.has_lost_target = true;
  EXPECT_THAT(found(), only(Kind::monitor_isolated));
}

TEST_F(LostGroups, AMinorityIsSmallerThanTheRestAndHasLostThreePeers) {
  static constexpr MetricFamily kProbedPeers{
      .name = metric::kMeshProbedPeers, .type = MetricType::gauge, .help = "", .labels = ""};
  const auto is_minority = [](int responding, double probed) {
    Round round;
    round.target.system = "nodes";
    round.facts->traits.own_host = "h0";
    round.facts->readings.push_back({&kProbedPeers, {}, probed});
    for (int peer = 0; peer < responding; ++peer)
      round.facts->responded.emplace_back().member = std::to_string(peer);
    return has_lost_most_peers(round);
  };
  EXPECT_TRUE(is_minority(1, 4));
  EXPECT_TRUE(is_minority(4, 10));
  EXPECT_FALSE(is_minority(0, 2));
  EXPECT_FALSE(is_minority(4, 9));
}

TEST_F(LostGroups, ACountOfTheMeshOverrulesTheDaemonsOwnPeers) {
  site_.mesh_size = 100;
  lose(2, 60, 1min);
  EXPECT_THAT(found(), only(Kind::monitor_isolated));

  seen_.resize(1);
  lose(2, 34, 1min);
  for (int host = 35; host < 90; ++host) add("h1", fmt::format("h{}", host), Outcome::succeeded, 1h);
  site_.has_lost_most_peers = site_.has_lost_target = true;
  EXPECT_THAT(found(), only(Kind::host_unreachable));
}

TEST_F(LostGroups, ASmallRackOfALargeMeshIsIsolated) {
  site_.mesh_size = 5000;
  site_.has_lost_most_peers = true;
  lose(2, 19, 1min);
  EXPECT_THAT(found(), only(Kind::monitor_isolated));
}

TEST_F(LostGroups, AGroupHasOnePartForEachProbedHost) {
  const TargetId cache{.system = "redis", .name = "cache"}, mesh{.system = "nodes", .name = "mesh"};
  const Cause group{.host = {},
                    .affected = {{.target = mesh, .members = {"h3"}},
                                 {.target = cache,
                                  .members = {"h2:1", "h3:1"},
                                  .dependents = {"h1:1"},
                                  .whole = true,
                                  .obstructed = {"h3:1"}}},
                    .hosts = {"h2", "h3", "h4"}};
  const auto parts = split_by_host(group, [](const TargetId&) { return nullptr; });
  ASSERT_EQ(parts.size(), 2U);
  EXPECT_EQ(parts[0].host, "h2");
  EXPECT_EQ(
      parts[0].affected,
      (std::vector<Affected>{{.target = cache, .members = {"h2:1"}, .dependents = {"h1:1"}, .whole = true}}));
  EXPECT_EQ(parts[1].host, "h3");
  EXPECT_EQ(
      parts[1].affected,
      (std::vector<Affected>{{.target = mesh, .members = {"h3"}},
                             {.target = cache, .members = {"h3:1"}, .whole = true, .obstructed = {"h3:1"}}}));
}

}  // namespace
}  // namespace qw::causes
