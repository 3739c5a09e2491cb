// The controllers of a KRaft quorum, scripted.
#include <gmock/gmock.h>

#include "tests/support/cpp/patience.hpp"
#include "tests/unit/systems/kafka/kafka_controllers_fixture.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using qw::testing::Api;

TEST_F(KafkaControllersTest, EachTellsWhomItFollowsInWhichEpoch) {
  watch_controllers();
  const Facts facts = ask();
  ASSERT_EQ(facts.claims.size(), 3U);
  EXPECT_EQ(claim_of(facts, 0)->claim, Claim::leader);
  EXPECT_EQ(claim_of(facts, 0)->tenure.epoch, 5U);
  EXPECT_EQ(claim_of(facts, 0)->tenure.lineage, "scripted");
  EXPECT_EQ(claim_of(facts, 2)->claim, Claim::not_leader);
  EXPECT_EQ(claim_of(facts, 2)->follows, controller(0).address());
  EXPECT_EQ(claim_of(facts, 2)->tenure.epoch, 5U);
  EXPECT_EQ(facts.memberships.at(0).voters, 3U);
  EXPECT_EQ(facts.traits.fencing, Fencing::fenced);
  EXPECT_EQ(facts.traits.settling, Nanoseconds(1500ms));
  EXPECT_EQ(facts.traits.election_timeout, Nanoseconds(1s));
}

TEST_F(KafkaControllersTest, TheLeaderTellsHowFarEachVoterIs) {
  watch_controllers();
  const Facts facts = ask();
  ASSERT_EQ(facts.positions.size(), 3U);
  const auto* last = find_in(facts.positions, &ReplicaPosition::member, controller(2).address());
  ASSERT_NE(last, nullptr);
  EXPECT_EQ(last->position, 100U);
  EXPECT_EQ(last->role, Role::replica);
  EXPECT_EQ(last->unit, PositionUnit::entries);
  EXPECT_EQ(last->reported_by, controller(0).address());
}

TEST_F(KafkaControllersTest, TheListedControllersAreTheVotersUntilALeaderResponds) {
  for (const auto i : {0U, 1U, 2U}) controller(i).quorum.leader = 104;
  watch_controllers();
  EXPECT_TRUE(ask().memberships.empty()) << "an unlisted controller leads";
  for (const auto i : {0U, 1U, 2U}) controller(i).quorum.leader = -1;
  EXPECT_EQ(ask().memberships.at(0).voters, 3U);
}

TEST_F(KafkaControllersTest, ALeaderWithAnUnknownIdMayBeAListedControllerThatIsDown) {
  controller(2).versions[Api::describe_cluster] = {0, 0};
  watch_controllers();
  for (const auto i : {0U, 1U}) controller(i).silent = {Api::describe_cluster};
  const auto facts = ask(2s);
  EXPECT_EQ(facts.claims.at(0).follows, "controller 101");
  EXPECT_EQ(facts.memberships.at(0).voters, 3U);
}

TEST_F(KafkaControllersTest, TheLeaderTellsFromHowManyVotersItHears) {
  controller(0).quorum.voters = {{101, 900}, {102, 890}, {103, 100}, {104, 900}, {105, 900}};
  watch_controllers();
  Facts facts = ask();
  EXPECT_EQ(facts.memberships.at(0).voters, 5U);
  EXPECT_EQ(facts.memberships.at(0).heard_from, 5U);
  ASSERT_EQ(facts.warnings.size(), 1U);
  EXPECT_EQ(facts.warnings[0].text,
            "the target's 'controllers' setting omits the voters controller 104 at c104:9093, controller 105 "
            "at c105:9093");

  controller(0).quorum.silent_ms = {{102, 400}, {105, 1000}};
  EXPECT_EQ(ask().memberships.at(0).heard_from, 4U) << "one has not fetched for a whole fetch timeout";

  controller(0).versions[Api::describe_quorum] = {0, 0};
  controller(0).hang_up();
  facts = ask();
  EXPECT_EQ(facts.memberships.at(0).heard_from, std::nullopt) << "version 0 does not tell";
}

TEST_F(KafkaControllersTest, AControllerThatHasNotToldItsIdIsNoStranger) {
  for (const std::size_t i : {0U, 1U, 2U}) controller(i).versions[Api::describe_cluster] = {0, 0};
  watch_controllers();
  EXPECT_TRUE(ask().warnings.empty());
}

TEST_F(KafkaControllersTest, TwoThatClaimAreBothReported) {
  controller(1).quorum = {102, 7, false, {{101, 950}, {102, 960}, {103, 960}}};
  controller(2).quorum = controller(1).quorum;
  watch_controllers();
  const Facts facts = ask();
  EXPECT_EQ(claim_of(facts, 0)->claim, Claim::leader);
  EXPECT_EQ(claim_of(facts, 0)->tenure.epoch, 5U);
  EXPECT_EQ(claim_of(facts, 1)->claim, Claim::leader);
  EXPECT_EQ(claim_of(facts, 1)->tenure.epoch, 7U);
  EXPECT_EQ(claim_of(facts, 2)->follows, controller(1).address());
}

TEST_F(KafkaControllersTest, OneThatKnowsNoLeaderFollowsNobody) {
  for (const int i : {0, 1, 2}) controller(static_cast<std::size_t>(i)).quorum = {-1, 6, false, {}};
  watch_controllers();
  const Facts facts = ask();
  ASSERT_EQ(facts.claims.size(), 3U);
  EXPECT_EQ(claim_of(facts, 1)->claim, Claim::not_leader);
  EXPECT_FALSE(claim_of(facts, 1)->follows);
  EXPECT_EQ(claim_of(facts, 1)->tenure.epoch, 6U);
  EXPECT_TRUE(facts.positions.empty());
}

TEST_F(KafkaControllersTest, OneThatMayNotSayWhomItFollowsIsNotTakenForLeaderless) {
  constexpr std::int16_t kClusterAuthorizationFailed = 31;
  for (const int i : {0, 1, 2})
    controller(static_cast<std::size_t>(i)).error[Api::fetch] = kClusterAuthorizationFailed;
  watch_controllers();
  const Facts facts = ask();
  ASSERT_EQ(facts.claims.size(), 3U);
  EXPECT_EQ(claim_of(facts, 0)->claim, Claim::leader);
  EXPECT_EQ(claim_of(facts, 1)->claim, Claim::not_leader);
  EXPECT_FALSE(claim_of(facts, 1)->names_leader);
}

TEST_F(KafkaControllersTest, OneThatHasResignedLeadsNoMoreThoughItNamesItself) {
  controller(0).quorum.resigned = true;
  watch_controllers();
  const Facts facts = ask();
  EXPECT_EQ(claim_of(facts, 0)->claim, Claim::not_leader);
  EXPECT_FALSE(claim_of(facts, 0)->follows);
  EXPECT_EQ(claim_of(facts, 0)->tenure.epoch, 5U);
}

TEST_F(KafkaControllersTest, ASecondLookAsksOneControllerAndNobodyElse) {
  watch_controllers();
  ask();
  const auto brokers_asked = broker(1).count(Api::list_groups);
  const auto others_asked = controller(1).count(Api::describe_quorum);
  const Facts facts = ask(1s, Question(std::vector{controller(0).address()}));
  ASSERT_EQ(facts.claims.size(), 1U);
  EXPECT_EQ(facts.claims[0].claim, Claim::leader);
  EXPECT_EQ(broker(1).count(Api::list_groups), brokers_asked);
  EXPECT_EQ(controller(1).count(Api::describe_quorum), others_asked);
}

TEST_F(KafkaControllersTest, ASilentOneIsUnknown) {
  watch_controllers();
  ask();
  controller(0).silent = {Api::describe_quorum};
  const SteadyTime begin = clock_.steady();
  const Facts facts = ask(2s);
  EXPECT_LT(clock_.steady() - begin, qw::test::kNoHang);
  EXPECT_EQ(claim_of(facts, 0), nullptr);
  EXPECT_EQ(facts.claims.size(), 2U);
  ASSERT_NE(silent_in(facts, controller(0).address()), nullptr);
  EXPECT_EQ(silent_in(facts, controller(0).address())->error.kind(), ErrorKind::timeout);
}

TEST_F(KafkaControllersTest, BeforeDescribeClusterTheIdsAreLearntFromWhoLeads) {
  for (const std::size_t i : {0U, 1U, 2U}) controller(i).versions[Api::describe_cluster] = {0, 0};
  watch_controllers();
  const Facts facts = ask();
  EXPECT_EQ(claim_of(facts, 1)->follows, controller(0).address());
  EXPECT_NE(find_in(facts.positions, &ReplicaPosition::member, std::string("controller 102")), nullptr);
}

TEST_F(KafkaControllersTest, TheNextProbeKnowsTheIdsOfTheControllersThatStayed) {
  memory_ = ProbeMemory::for_new_target();
  watch_controllers();
  ask();
  watch("controllers: [" + controller(0).address() + ", " + controller(1).address() + "]");
  for (const std::size_t i : {0U, 1U, 2U}) controller(i).versions[Api::describe_cluster] = {0, 0};
  watch_controllers();
  const Facts facts = ask();
  EXPECT_EQ(facts.positions.at(1).member, controller(1).address());
  EXPECT_EQ(facts.positions.at(2).member, "controller 103");
}

TEST_F(KafkaControllersTest, ABrokerListedAsAControllerIsToldApart) {
  controller(0).versions[Api::describe_quorum] = {0, -1};
  watch_controllers();
  const Facts facts = ask();
  ASSERT_NE(silent_in(facts, controller(0).address()), nullptr);
  EXPECT_THAT(silent_in(facts, controller(0).address())->error.message(),
              ::testing::HasSubstr("not a KRaft controller"));
}

TEST_F(KafkaControllersTest, AControllerThatTheLeaderDoesNotListHasNoVote) {
  watch_controllers();
  EXPECT_TRUE(ask().claims.at(2).votes);
  controller(0).quorum.voters = {{101, 900}, {102, 890}, {104, 100}};
  const Facts facts = ask();
  EXPECT_TRUE(claim_of(facts, 1)->votes);
  EXPECT_FALSE(claim_of(facts, 2)->votes);
}

}  // namespace
}  // namespace qw::probes
