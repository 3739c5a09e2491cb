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

Unanswered failure_of(std::string member) {
  return {.member = std::move(member), .asked = {}, .error = Error(ErrorKind::refused, "connection refused")};
}

class OneServerWithTwoAddresses : public testing::Test {
 protected:
  void SetUp() override {
    servers.observe("10.0.0.1:1", "run-a");
    servers.observe("[::1]:1", "run-a");
    servers.observe("10.0.0.2:1", "run-b");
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

TEST_F(OneServerWithTwoAddresses, KeepsItsNameWhileOneOfThemIsUnreachable) {
  Facts facts;
  facts.claims = {claim_of("[::1]:1")};
  facts.unanswered = {failure_of("10.0.0.1:1")};
  servers.join(facts);
  EXPECT_THAT(facts.claims, ElementsAre(Field(&LeadershipClaim::member, "10.0.0.1:1")));
  EXPECT_THAT(facts.unanswered, IsEmpty());
}

TEST_F(OneServerWithTwoAddresses, IsTwoMembersOnceTheIdentitiesDiffer) {
  servers.observe("[::1]:1", "run-c");
  Facts facts;
  facts.claims = {claim_of("10.0.0.1:1"), claim_of("[::1]:1", "10.0.0.1:1")};
  servers.join(facts);
  EXPECT_EQ(facts.claims.size(), 2U);
  EXPECT_THAT(facts.warnings, IsEmpty());
}

TEST(SameServer, DoesNotJoinServersWithoutAnIdentity) {
  SameServer servers({"a", "b"});
  servers.observe("a", "");
  servers.observe("b", "");
  Facts facts;
  facts.claims = {claim_of("a"), claim_of("b")};
  servers.join(facts);
  EXPECT_EQ(facts.claims.size(), 2U);
}

TEST(SameServer, KeepsOnlyTheIdentitiesOfRemainingMembers) {
  const auto memory = ProbeMemory::for_new_target();
  const auto create = [&memory](const std::vector<std::string>& members) {
    return std::make_unique<SameServer>(members, false, memory);
  };
  auto servers = create({"a", "b", "c"});
  for (const auto* const member : {"a", "b", "c"}) servers->observe(member, "run-a");
  servers = create({"a", "b"});
  servers = create({"a", "b", "c"});
  EXPECT_EQ(servers->representative("b"), "a");
  EXPECT_EQ(servers->representative("c"), "c");
}

}  // namespace
}  // namespace qw::probes
