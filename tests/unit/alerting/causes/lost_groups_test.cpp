#include "daemon/alerting/causes/lost_groups.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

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
  EXPECT_FALSE(all[0].may_be_reboots);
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
  EXPECT_TRUE(three[0].may_be_reboots);
  seen_.resize(seen_.size() - 2);
  EXPECT_EQ(found(three).size(), 1U);
  EXPECT_EQ(found().size(), 2U);
}

TEST_F(LostGroups, IsolationTakesMostOfTheMeshOrALostTarget) {
  lose(2, 7, 1min);
  site_.has_lost_most_peers = true;
  const auto only = [](Kind kind) { return testing::ElementsAre(testing::Field(&Cause::kind, kind)); };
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

}  // namespace
}  // namespace qw::causes
