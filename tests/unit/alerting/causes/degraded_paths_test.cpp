#include "daemon/alerting/causes/degraded_paths.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <span>
#include <string>
#include <vector>

namespace qw::causes {
namespace {

using testing::ElementsAre;

/// A mesh whose hosts have one letter each, as the daemon on "a" sees it.
class DegradedPaths : public testing::Test {
 protected:
  /// Each of `from` measures each of `to`.
  void measure(std::string_view from, std::string_view to, Outcome outcome, double value = 0,
               std::string_view detail = "") {
    for (const char observer : from) {
      for (const char host : to) {
        if (observer == host) continue;
        observations_.push_back({.origin = observer == 'a' ? "" : std::string{observer},
                                 .observer = {observer},
                                 .system = "nodes",
                                 .target = "mesh",
                                 .member = {host},
                                 .host = {host},
                                 .step = Step::echo,
                                 .outcome = outcome,
                                 .since = site_.now - std::chrono::minutes(2),
                                 .at = site_.now,
                                 .value = value,
                                 .detail = std::string(detail)});
      }
    }
  }

  void send_large_packets(std::string_view from, std::string_view to, Outcome outcome) {
    const auto first = observations_.size();
    measure(from, to, outcome, 1500);
    for (auto& observation : std::span(observations_).subspan(first)) observation.step = Step::large_echo;
  }

  /// Each call continues the previous one.
  std::vector<std::string> summaries() {
    std::vector<const Observation*> pointers;
    pointers.reserve(observations_.size());
    for (const auto& observation : observations_) pointers.push_back(&observation);
    auto findings = diagnose(pointers, site_, causes_);
    causes_.clear();
    std::vector<std::string> out;
    for (auto& finding : findings) out.push_back(causes_.emplace_back(std::move(finding.cause)).summary);
    return out;
  }

  Site site_{.own = "a", .cluster_hosts = {}, .now = SteadyTime(std::chrono::hours(1))};
  Observations observations_;
  Causes causes_;
};

TEST_F(DegradedPaths, ASlowLinkBetweenSitesNamesBothSidesWithoutTheFarDaemons) {
  measure("abc", "abc", Outcome::succeeded);
  measure("abc", "def", Outcome::slow, 0.503, "0.0402");
  ASSERT_THAT(summaries(), ElementsAre("The network is slow between (a, b, c) and (d, e, f). The round-trip "
                                       "time is about 500 ms, usually 40 ms."));
  EXPECT_EQ(causes_[0].host + causes_[0].peer, "");
  EXPECT_THAT(causes_[0].hosts, ElementsAre("a", "b", "c", "d", "e", "f"));
  EXPECT_FALSE(causes_[0].critical);
}

TEST_F(DegradedPaths, LargePacketsThatAreLostBetweenSitesAreOneFault) {
  measure("ab", "abcde", Outcome::succeeded);
  send_large_packets("ab", "ab", Outcome::succeeded);
  send_large_packets("ab", "cde", Outcome::timed_out);
  ASSERT_THAT(
      summaries(),
      ElementsAre("The network drops large packets (an MTU black hole) between (a, b) and (c, d, e)."));
  EXPECT_TRUE(has_several_paths(causes_[0]));
  EXPECT_FALSE(causes_[0].critical);
}

TEST_F(DegradedPaths, TheWrongMtuOfOneHostIsNotMergedWithAnUnrelatedPath) {
  measure("ab", "ad", Outcome::succeeded);
  measure("a", "b", Outcome::succeeded);
  measure("b", "c", Outcome::succeeded);
  measure("a", "c", Outcome::lossy, 0.3);
  send_large_packets("ab", "ab", Outcome::succeeded);
  send_large_packets("ab", "d", Outcome::timed_out);
  EXPECT_THAT(summaries(), ElementsAre("The network link of host d drops large packets (an MTU black hole).",
                                       "The network path between a and c loses packets."));
}

TEST_F(DegradedPaths, ZonesReplaceTheHostNamesIfEveryEndHasOne) {
  measure("ab", "ab", Outcome::succeeded);
  measure("ab", "cd", Outcome::lossy, 0.3);
  site_.zones = {{"a", "west"}, {"b", "west"}, {"c", "east"}};
  EXPECT_THAT(summaries(), ElementsAre("The network loses packets between (a, b) and (c, d)."));
  site_.zones["d"] = "east";
  ASSERT_THAT(summaries(), ElementsAre("The network loses packets between zone east and zone west."));
  EXPECT_TRUE(causes_[0].critical);
}

TEST_F(DegradedPaths, PathsThatFitSeveralSetsOfLinksAreReportedAsPaths) {
  measure("ab", "cd", Outcome::lossy, 0.3);
  EXPECT_THAT(summaries(), ElementsAre("The network loses packets between (a, b) and (c, d)."));
}

TEST_F(DegradedPaths, ALinkIsBlamedOnlyIfAllOfItsPathsAreBad) {
  measure("abc", "abc", Outcome::succeeded);
  measure("ab", "d", Outcome::lossy, 0.3);
  EXPECT_THAT(summaries(), ElementsAre("The network link of host d loses packets."));
  measure("c", "d", Outcome::succeeded);
  EXPECT_THAT(summaries(), ElementsAre("The network loses packets between (a, b) and d."));
}

TEST_F(DegradedPaths, ALinkIsNotBlamedForPathsWithDifferentFaults) {
  measure("a", "bc", Outcome::lossy, 0.3);
  measure("a", "d", Outcome::slow, 0.2);
  EXPECT_THAT(summaries(), ElementsAre("The network loses packets between a and (b, c). The network is slow "
                                       "between a and d. The round-trip time is about 200 ms."));
}

TEST_F(DegradedPaths, TheLastPathOfAFaultIsNoNewFault) {
  measure("a", "b", Outcome::succeeded);
  measure("a", "c", Outcome::lossy, 0.3);
  EXPECT_THAT(summaries(), ElementsAre("The network path between a and c loses packets."));
  measure("a", "d", Outcome::slow, 0.2);
  EXPECT_THAT(summaries(), ElementsAre("The network loses packets between a and c. The network is slow "
                                       "between a and d. The round-trip time is about 200 ms."));
  observations_.pop_back();
  ASSERT_THAT(summaries(), ElementsAre("The network loses packets between a and c."));
  EXPECT_TRUE(has_several_paths(causes_[0]));
}

TEST_F(DegradedPaths, PathsWithoutTwoSidesAreNotCalledAFaultBetweenSides) {
  measure("abc", "d", Outcome::succeeded);
  measure("abc", "abc", Outcome::lossy, 0.3);
  EXPECT_THAT(summaries(), ElementsAre("The network loses packets on several paths among (a, b, c)."));
}

TEST_F(DegradedPaths, TheLossOfSingleEchoesOnlyWarns) {
  measure("a", "bc", Outcome::lossy, 0.6, kSingleEchoes);
  ASSERT_THAT(summaries(), ElementsAre("The network link of host a loses packets."));
  EXPECT_FALSE(causes_[0].critical);
}

}  // namespace
}  // namespace qw::causes
