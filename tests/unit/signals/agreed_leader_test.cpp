#include "probes/signals/service/agreed_leader.hpp"

#include <gtest/gtest.h>

#include <string>

namespace qw::signals {
namespace {

class AgreedLeader : public ::testing::Test {
 protected:
  AgreedLeader() { add("a").claim = Claim::leader; }

  LeadershipClaim& add(const std::string& member, std::optional<std::string> follows = std::nullopt) {
    auto& claim = facts_.claims.emplace_back();
    claim.member = member;
    claim.claim = Claim::not_leader;
    claim.tenure.epoch = 1;
    claim.follows = std::move(follows);
    return claim;
  }
  void add_failed(const std::string& member, ErrorKind kind) {
    facts_.unanswered.push_back({.member = member, .asked = {}, .error = {kind, ""}});
  }

  Facts facts_;
};

TEST_F(AgreedLeader, AcceptsCascadingReplicas) {
  add("b", "a");
  add("c", "b");
  EXPECT_EQ(agreed_leader(facts_), "a");
  EXPECT_EQ(agreed_leader(facts_, "shard"), std::nullopt);
}

TEST_F(AgreedLeader, ASecondClaimIsDoubtEvenIfLeadersAreFenced) {
  facts_.traits.fencing = Fencing::fenced;
  add("b").claim = Claim::leader;
  EXPECT_EQ(agreed_leader(facts_), std::nullopt);
}

TEST_F(AgreedLeader, AReplicaOfAnotherLeaderIsDoubt) {
  add("b", "elsewhere");
  EXPECT_EQ(agreed_leader(facts_), std::nullopt);
}

TEST_F(AgreedLeader, ANewerEpochIsDoubt) {
  add("b", "a").tenure.epoch = 2;
  EXPECT_EQ(agreed_leader(facts_), std::nullopt);
}

TEST_F(AgreedLeader, AWitnessThatNamesAReplicaIsDoubt) {
  add("b", "a");
  add("sentinel", "b").may_lead = false;
  EXPECT_EQ(agreed_leader(facts_), std::nullopt);
}

TEST_F(AgreedLeader, AWitnessWithAnOlderEpochIsIgnored) {
  add("current", "a").may_lead = false;
  auto& outdated = add("outdated", "b");
  outdated.may_lead = false;
  outdated.tenure.epoch = 0;
  EXPECT_EQ(agreed_leader(facts_), "a");
}

TEST_F(AgreedLeader, AHiddenMemberIsDoubtUnlessTheLeaderHasAMajority) {
  add_failed("b", ErrorKind::timeout);
  EXPECT_EQ(agreed_leader(facts_), std::nullopt);
  add("c", "a");
  EXPECT_EQ(agreed_leader(facts_), "a");
  add("detached");
  EXPECT_EQ(agreed_leader(facts_), std::nullopt);
  facts_.traits.fencing = Fencing::fenced;
  EXPECT_EQ(agreed_leader(facts_), "a");
}

TEST_F(AgreedLeader, AStoppedMemberIsNoDoubt) {
  add_failed("b", ErrorKind::refused);
  EXPECT_EQ(agreed_leader(facts_), "a");
}

}  // namespace
}  // namespace qw::signals
