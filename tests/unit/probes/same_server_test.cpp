#include "probes/common/members/same_server.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace qw::probes {
namespace {

using testing::ElementsAre;
using testing::Field;
using testing::IsEmpty;

LeadershipClaim claim_of(std::string member, std::optional<std::string> follows = std::nullopt) {
  LeadershipClaim claim;
  claim.member = std::move(member);
  claim.claim = follows ? Claim::not_leader : Claim::leader;
  claim.follows = std::move(follows);
  return claim;
}

Unanswered silence_of(std::string member) {
  return {.member = std::move(member), .asked = {}, .error = Error(ErrorKind::refused, "connection refused")};
}

class OneServerWithTwoAddresses : public testing::Test {
 protected:
  void SetUp() override {
    servers.hear("10.0.0.1:1", "run-a");
    servers.hear("[::1]:1", "run-a");
    servers.hear("10.0.0.2:1", "run-b");
  }
  SameServer servers{{"10.0.0.1:1", "[::1]:1", "10.0.0.2:1"}};
};

TEST_F(OneServerWithTwoAddresses, IsOneMember) {
  Facts facts;
  facts.claims = {claim_of("10.0.0.1:1"), claim_of("[::1]:1"), claim_of("10.0.0.2:1", "[::1]:1")};
  servers.join(facts);
  EXPECT_THAT(facts.claims, ElementsAre(Field(&LeadershipClaim::member, "10.0.0.1:1"),
                                        Field(&LeadershipClaim::member, "10.0.0.2:1")));
  EXPECT_EQ(facts.claims[1].follows, "10.0.0.1:1");
  ASSERT_EQ(facts.warnings.size(), 1U);
  EXPECT_EQ(facts.warnings[0].member, "10.0.0.1:1");
  EXPECT_TRUE(facts.warnings[0].text.starts_with("[::1]:1 is the same server"));
}

TEST_F(OneServerWithTwoAddresses, KeepsItsNameWhileOneOfThemIsMute) {
  Facts facts;
  facts.claims = {claim_of("[::1]:1")};
  facts.unanswered = {silence_of("10.0.0.1:1")};
  servers.join(facts);
  EXPECT_THAT(facts.claims, ElementsAre(Field(&LeadershipClaim::member, "10.0.0.1:1")));
  EXPECT_THAT(facts.unanswered, IsEmpty());
}

TEST_F(OneServerWithTwoAddresses, IsTwoAgainOnceTheNameLeadsElsewhere) {
  servers.hear("[::1]:1", "run-c");
  Facts facts;
  facts.claims = {claim_of("10.0.0.1:1"), claim_of("[::1]:1", "10.0.0.1:1")};
  servers.join(facts);
  EXPECT_EQ(facts.claims.size(), 2U);
  EXPECT_THAT(facts.warnings, IsEmpty());
}

TEST(SameServer, KnowsNothingOfServersThatDoNotSayWhoTheyAre) {
  SameServer servers({"a", "b"});
  servers.hear("a", "");
  servers.hear("b", "");
  Facts facts;
  facts.claims = {claim_of("a"), claim_of("b")};
  servers.join(facts);
  EXPECT_EQ(facts.claims.size(), 2U);
}

}  // namespace
}  // namespace qw::probes
