#include "probes/signals/redundancy/redundancy.hpp"

#include <gmock/gmock.h>

#include <utility>

namespace qw::signals {
namespace {

/// Three voters on the hosts a, b and c. The first one leads.
class RedundancyTest : public testing::Test {
 protected:
  RedundancyTest() {
    round.target = {"etcd", "store"};
    round.success = facts.traits.lists_risks = true;
    facts.requirements = {{.needed = 2, .consequence = "no quorum", .takeover = Takeover::asynchronous}};
    for (const std::string member : {"a:1", "b:1", "c:1"}) {
      facts.responded.push_back({member});
      facts.requirements[0].members.push_back({member});
      auto& claim = facts.claims.emplace_back();
      auto& position = facts.positions.emplace_back();
      claim.member = position.member = member;
      claim.claim = member == "a:1" ? Claim::leader : Claim::not_leader;
      claim.follows = "a:1";
      claim.names_leader = true;
      position.lineage = "log";
      position.unit = PositionUnit::entries;
      position.position = 10;
    }
  }

  /// Observes a round, and returns the answer for each host.
  std::string answers() {
    round.started += std::chrono::seconds(2);
    risks = redundancy.observe(round, {});
    std::string out;
    for (const auto& [host, outcome] : risks->by_host)
      out.append(out.empty() ? "" : " ").append(kStopAnswerNames.at(std::to_underlying(outcome.answer)));
    return out;
  }
  std::ptrdiff_t single_points() {
    answers();
    Samples samples("etcd", "store");
    redundancy.report(samples);
    return std::ranges::count_if(samples.take(), [](const Sample& sample) {
      return sample.series->family->name.ends_with("point_of_failure");
    });
  }
  void lose_last_member() {
    facts.responded.pop_back();
    facts.unanswered.push_back({"c:1", {}, Error(ErrorKind::timeout, "timeout")});
  }

  Round round;
  Facts& facts = *round.facts;
  Redundancy redundancy;
  std::shared_ptr<const Risks> risks;
};

TEST_F(RedundancyTest, AReplicaMustReachThePreviousPositionOfTheLeader) {
  EXPECT_EQ(answers(), "yes yes yes");
  facts.positions[0].position = facts.positions[1].position = 20;
  EXPECT_EQ(answers(), "yes yes yes");
  EXPECT_THAT(risks->by_host.at("a").reason, testing::HasSubstr("c:1 (now 10 entries behind)"));
  EXPECT_FALSE(risks->by_host.at("b").failover);
  EXPECT_EQ(answers(), "no no yes");
  EXPECT_EQ(single_points(), 0);
}

TEST_F(RedundancyTest, AMemberThatFollowsAnotherLeaderIsNoSupport) {
  facts.claims[2].follows = "d:1";
  facts.claims[2].names_leader = false;
  EXPECT_EQ(answers(), "no no yes");
}

TEST_F(RedundancyTest, AMemberMustRespondAndFollowTheLeader) {
  facts.claims[2].follows.reset();
  EXPECT_EQ(answers(), "no no yes");
  facts.requirements[0].members[2].readiness = Readiness::ready;
  lose_last_member();
  EXPECT_EQ(answers(), "no no yes");
}

TEST_F(RedundancyTest, MissingEvidenceIsUnknown) {
  facts.positions.pop_back();
  EXPECT_EQ(answers(), "unknown unknown yes");
  facts.claims[1].claim = Claim::leader;
  EXPECT_EQ(answers(), "unknown unknown unknown");
  facts.claims[1].claim = Claim::not_leader;
  facts.requirements.clear();
  EXPECT_EQ(answers(), "unknown unknown unknown");
  facts = Facts();
  round.success = false;
  EXPECT_EQ(answers(), "unknown unknown unknown");
  EXPECT_FALSE(risks->by_host.at("a").permanent);
}

TEST_F(RedundancyTest, ATerminatingPodDoesNotCount) {
  facts.traits.pods = {{"a:1", "a"}, {"b:1", "b"}, {"c:1", "c", true}};
  EXPECT_EQ(answers(), "no no yes");
  facts.traits.pods.pop_back();
  EXPECT_EQ(answers(), "unknown unknown");
  EXPECT_FALSE(risks->by_host.at("a").permanent);
}

TEST_F(RedundancyTest, AMemberInAServiceMayBeOnAnyNode) {
  facts.responded.push_back({"etcd-3.etcd.shop.svc:2379"});
  answers();
  EXPECT_THAT(predict_stop(*risks, {"node-1"}).value().reason, testing::HasSubstr("use Pod discovery"));
}

TEST_F(RedundancyTest, EvidenceIsAsOldAsItsOldestPart) {
  answers();
  EXPECT_EQ(risks->as_of, SteadyTime());
  answers();
  EXPECT_EQ(risks->as_of, round.started);
  EXPECT_FALSE(redundancy.is_due(round.started + std::chrono::seconds(14)));
  facts.requirements[0].as_of = round.started;
  answers();
  EXPECT_EQ(risks->as_of, facts.requirements[0].as_of);
}

TEST_F(RedundancyTest, AWeaknessNeedsIntendedRedundancyAndOutlastsAFault) {
  facts.requirements[0].needed = 3;
  facts.requirements[0].redundant = false;
  EXPECT_EQ(single_points(), 0);
  facts.requirements[0].redundant = true;
  EXPECT_EQ(single_points(), 3);
  lose_last_member();
  facts.requirements.clear();
  EXPECT_EQ(single_points(), 3);
}

TEST_F(RedundancyTest, ListsALockWhoseTtlIsShortForTheRoundTripTime) {
  facts.grants = {
      {.scope = "jobs", .member = "a:1", .asked = {}, .holder = "worker", .ttl = std::chrono::seconds(2)}};
  facts.round_trips.emplace_back().value = std::chrono::milliseconds(90);
  answers();
  EXPECT_TRUE(risks->settings.empty());
  facts.round_trips[0].value *= 2;
  answers();
  ASSERT_EQ(risks->settings.size(), 1U);
  EXPECT_THAT(risks->settings[0].text, testing::HasSubstr("the TTL of jobs"));
}

TEST_F(RedundancyTest, AClusterThatHasNeverRespondedMayBeOnAnyHost) {
  round.success = false;
  answers();
  answers();
  EXPECT_EQ(predict_stop(*risks, {"d"}).value().answer, StopAnswer::unknown);
  round.success = true;
  answers();
  EXPECT_FALSE(predict_stop(*risks, {"d"}));
}

}  // namespace
}  // namespace qw::signals
