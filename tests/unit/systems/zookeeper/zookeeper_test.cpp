// The ZooKeeper probe against scripted members.
#include <gmock/gmock.h>

#include <optional>

#include "tests/unit/systems/after_stop.hpp"
#include "tests/unit/systems/held_requests.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kZookeeper;

namespace {

using ::testing::HasSubstr;

constexpr std::string_view kElecting = "This ZooKeeper instance is not currently serving requests\n";

Words srvr(std::string_view mode, std::string_view zxid = "0x500000007",
           std::string_view server = "Zookeeper") {
  return {{"srvr", std::string(server) + " version: 3.8.4, built on 2024-02-12\nZxid: " + std::string(zxid) +
                       "\nMode: " + std::string(mode) + "\nNode count: 5\n"},
          {"conf", "conf is not executed because it is not in the whitelist.\n"},
          {"mntr", "mntr is not executed because it is not in the whitelist.\n"}};
}
Words replies(std::string_view text) {
  return {{"srvr", std::string(text)}};
}

struct Ensemble : TextCluster {
  explicit Ensemble(std::vector<Words> members) : TextCluster(kZookeeper, std::move(members)) {}
};

TEST(Zookeeper, OneLeadsAndTheOthersFollowIt) {
  Ensemble three({srvr("follower", "0x0"), srvr("leader", "0x500000007"), srvr("follower", "0x500000005")});
  EXPECT_EQ(three.value("quorumwatch_leaders"), 1);
  EXPECT_EQ(three.value("quorumwatch_leader_epoch"), 5);
  EXPECT_EQ(three.value("quorumwatch_quorum_members"), 3);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), 1);
  EXPECT_EQ(three.value("quorumwatch_replication_lag_entries", "member", three.name(2)), 2);
  // The follower has seen no transaction since it started, so its lag is unknown.
  EXPECT_EQ(three.value("quorumwatch_replication_lag_entries", "member", three.name(0)), std::nullopt);
  EXPECT_EQ(three.value("quorumwatch_replication_link_up"), 2);
}

TEST(Zookeeper, ReadsSyncedFollowersIfMntrIsAllowed) {
  auto leader = srvr("leader");
  leader["mntr"] = "zk_server_state\tleader\nzk_synced_followers\t2.0\nzk_quorum_size\t5.0\n";
  Ensemble three({srvr("follower"), leader, srvr("follower")});
  EXPECT_EQ(three.value("quorumwatch_quorum_members"), 5);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), 0);
}

TEST(Zookeeper, AnMntrThatKeepsHangingIsAGap) {
  auto leader = srvr("leader");
  leader["mntr"] = kNoReply;
  Ensemble three({srvr("follower"), leader, srvr("follower")});
  three.run_round();
  three.run_round();
  EXPECT_THAT(three.warnings(), HasSubstr("the request for its followers (mntr) failed"));
  EXPECT_EQ(three.value("quorumwatch_target_incomplete", "part", "membership"), 1);
}

TEST(Zookeeper, AFollowerWithoutAVoteDoesNotRaiseTheFailureTolerance) {
  const auto leader = [](int synced, int non_voting) {
    auto words = srvr("leader");
    words["mntr"] =
        fmt::format("zk_synced_followers\t{}\nzk_synced_non_voting_followers\t{}\nzk_quorum_size\t3\n",
                    synced, non_voting);
    return words;
  };
  EXPECT_EQ(Ensemble({leader(3, 1), srvr("follower"), srvr("follower")})
                .value("quorumwatch_quorum_failures_tolerated"),
            1);
  EXPECT_EQ(Ensemble({leader(2, 1), srvr("follower"), {}}).value("quorumwatch_quorum_failures_tolerated"), 0);
  EXPECT_EQ(Ensemble({leader(3, 0), srvr("follower"), srvr("follower")})
                .value("quorumwatch_quorum_failures_tolerated"),
            1)
      << "more members are in sync than can vote";
}

TEST(Zookeeper, HasNoLeaderIfAMajorityServesNoClients) {
  Ensemble three({replies(kElecting), replies(kElecting), {}});
  EXPECT_EQ(three.value("quorumwatch_leaders"), 0);
  EXPECT_GT(three.value("quorumwatch_leader_absent_seconds"), 0);
}

TEST(Zookeeper, AnOutageThatPredatesTheDaemonIsALostQuorum) {
  Ensemble three({replies(kElecting), {}, {}});
  EXPECT_TRUE(three.round().success);
  EXPECT_EQ(three.value("quorumwatch_quorum_members"), 3);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), -1);
  EXPECT_GT(three.value("quorumwatch_leader_absent_seconds"), 0);
  EXPECT_EQ(three.value("quorumwatch_leaders"), std::nullopt) << "the other two may have a leader";
}

TEST(Zookeeper, AServerThatCannotRejoinHasItsLinkDown) {
  Ensemble five({replies(kElecting), srvr("leader"), srvr("follower"), srvr("follower"), srvr("follower")});
  EXPECT_EQ(five.value("quorumwatch_replication_link_up", "member", five.name(0)), 0);
  EXPECT_EQ(five.value("quorumwatch_member_serving", "member", five.name(0)), 0);
  EXPECT_EQ(five.value("quorumwatch_member_serving"), 4);
  EXPECT_EQ(five.value("quorumwatch_quorum_failures_tolerated"), 1);
}

TEST(Zookeeper, ALeaderWithoutClientsLeads) {
  Ensemble three({replies(kElecting), srvr("follower"), srvr("follower")});
  EXPECT_EQ(three.value("quorumwatch_leader_absent_seconds"), 0);
  EXPECT_EQ(three.value("quorumwatch_member_serving", "member", three.name(0)), std::nullopt);
  EXPECT_EQ(three.value("quorumwatch_replication_link_up", "member", three.name(0)), std::nullopt);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), 1);
}

TEST(Zookeeper, ThreeThatStandAloneAreThreeClusters) {
  Ensemble three({srvr("standalone"), srvr("standalone"), srvr("standalone")});
  three.run_round();
  EXPECT_EQ(three.value("quorumwatch_split_brain", "kind", "identity"), 1);
}

TEST(Zookeeper, AStandaloneServerIsHealthy) {
  Ensemble single({srvr("standalone")});
  single.run_round();
  EXPECT_EQ(single.value("quorumwatch_leaders"), 1);
  EXPECT_EQ(single.value("quorumwatch_split_brain"), 0);
  EXPECT_EQ(single.value("quorumwatch_leader_elections_total"), 0);
}

TEST(Zookeeper, ObserversDoNotVote) {
  Ensemble five({srvr("leader"), srvr("follower"), srvr("follower"), srvr("observer"), srvr("observer")});
  EXPECT_EQ(five.value("quorumwatch_quorum_members"), 3);
  five.member(3) = five.member(4) = {};
  five.run_round();
  EXPECT_EQ(five.value("quorumwatch_quorum_failures_tolerated"), 1);
  EXPECT_EQ(five.round().facts->unanswered.size(), 2U);
}

TEST(Zookeeper, AnObserverThatIsReplacedTakesNoVoteAway) {
  const auto observer = srvr("observer");
  Ensemble six({srvr("leader"), srvr("follower"), srvr("follower"), observer, observer, observer});
  six.set_members({0, 1, 2, 3, 4});
  six.run_round();
  EXPECT_EQ(six.value("quorumwatch_quorum_members"), 3);
  six.set_members({0, 1, 2, 3, 5});
  six.run_round();
  EXPECT_EQ(six.value("quorumwatch_quorum_members"), 3);
  EXPECT_EQ(six.value("quorumwatch_quorum_failures_tolerated"), 1);
}

TEST(Zookeeper, AReadOnlyServerHasAnUnknownRole) {
  Ensemble three(
      {replies("Zookeeper version: 3.8.4\nREAD-ONLY mode; serving only read-only clients\nZxid: 0x5\n"),
       srvr("leader"), srvr("follower")});
  EXPECT_EQ(three.value("quorumwatch_leaders"), 1);
  EXPECT_EQ(three.value("quorumwatch_leader_claim", "member", three.name(0)), std::nullopt);
}

TEST(Zookeeper, AnElectionIsCountedOnceByItsEpoch) {
  Ensemble three({srvr("leader", "0x500000007"), srvr("follower"), srvr("follower")});
  three.member(0) = {};
  three.run_round();
  three.member(1) = srvr("leader", "0x600000000");
  three.run_round();
  three.run_round();
  EXPECT_EQ(three.value("quorumwatch_leader_elections_total"), 1);
  EXPECT_EQ(three.value("quorumwatch_split_brain_overlaps_total"), 0);
}

TEST(Zookeeper, KeeperHasNoEpochAndItsElectionsCountByTheLeader) {
  const std::string_view keeper = "ClickHouse Keeper";
  Ensemble three(
      {srvr("leader", "912", keeper), srvr("follower", "910", keeper), srvr("follower", "912", keeper)});
  EXPECT_EQ(three.value("quorumwatch_leader_epoch"), std::nullopt);
  EXPECT_EQ(three.value("quorumwatch_replication_lag_entries", "member", three.name(1)), 2);
  three.member(0) = srvr("follower", "912", keeper);
  three.member(1) = srvr("leader", "912", keeper);
  three.run_round();
  EXPECT_EQ(three.value("quorumwatch_leader_elections_total"), 1);
  EXPECT_EQ(three.value("quorumwatch_leader_epoch_regressions_total"), 0);
}

TEST(Zookeeper, AStandaloneKeeperIsAnObserverOnlyIfItSharesTheZxid) {
  const auto keeper = [](std::string_view mode, std::string_view zxid) {
    return srvr(mode, zxid, "ClickHouse Keeper");
  };
  const auto follower = keeper("follower", "90000");
  Ensemble four({keeper("leader", "90000"), follower, follower, keeper("standalone", "89950")});
  four.member(0) = keeper("leader", "99000");
  four.member(1) = four.member(2) = keeper("follower", "99000");
  four.run_round();
  EXPECT_EQ(four.value("quorumwatch_leaders"), 1);
  EXPECT_EQ(four.value("quorumwatch_split_brain"), 0);
  EXPECT_EQ(four.value("quorumwatch_quorum_members"), 3);
  EXPECT_EQ(four.value("quorumwatch_quorum_failures_tolerated"), 1);
  EXPECT_EQ(four.value("quorumwatch_replication_lag_entries", "member", four.name(3)), 9050);

  Ensemble apart({keeper("leader", "90000"), follower, follower, keeper("standalone", "12")});
  apart.run_round();
  EXPECT_EQ(apart.value("quorumwatch_split_brain", "kind", "identity"), 1);
}

TEST(Zookeeper, ReportsWhyMembersFail) {
  Ensemble three(
      {{}, replies("srvr is not executed because it is not in the whitelist.\n"), replies("HTTP/1.1 400\n")});
  EXPECT_FALSE(three.round().success);
  EXPECT_THAT(three.round().reason, HasSubstr("may require TLS"));
  EXPECT_THAT(three.round().reason, HasSubstr("add it to 4lw.commands.whitelist"));
  EXPECT_THAT(three.round().reason, HasSubstr("check that this is a ZooKeeper client port"));
  for (const auto& failed : three.round().facts->unanswered)
    EXPECT_EQ(failed.error.step(), ErrorStep::request);
}

TEST(Zookeeper, AMemberThatIsDownFromTheStartIsAVoterThatFailed) {
  Ensemble three({srvr("follower"), srvr("leader"), {}});
  EXPECT_EQ(three.value("quorumwatch_quorum_members"), 3);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), 0);
  Ensemble four({srvr("follower"), srvr("leader"), {}, {}});
  EXPECT_EQ(four.value("quorumwatch_quorum_failures_tolerated"), 0) << "a leader has its quorum";
}

TEST(Zookeeper, RemembersAnObserverOnlyWhileItIsAMember) {
  Ensemble five({srvr("leader"), srvr("follower"), srvr("follower"), srvr("observer"), srvr("observer")});
  five.member(3) = five.member(4) = {};
  five.set_members({0, 1, 2, 3});
  five.run_round();
  EXPECT_EQ(five.value("quorumwatch_quorum_members"), 3);
  five.set_members({0, 1, 2, 3, 4});
  five.run_round();
  EXPECT_EQ(five.value("quorumwatch_quorum_members"), 4);
}

TEST(Zookeeper, TheTimeoutsAreReadOrConfiguredButNeverGuessed) {
  auto leader = srvr("leader");
  EXPECT_FALSE(Ensemble({leader}).value("quorumwatch_election_timeout_seconds"));
  EXPECT_EQ(
      TextCluster(kZookeeper, {leader}, "election_timeout: 4s").value("quorumwatch_election_timeout_seconds"),
      4);
  leader["conf"] = "clientPort=2181\ntickTime=3000\ninitLimit=20\nsyncLimit=10\n";
  Ensemble slow({leader});
  EXPECT_EQ(slow.value("quorumwatch_election_timeout_seconds"), 30);
  EXPECT_EQ(slow.value("quorumwatch_heartbeat_interval_seconds"), 1.5);
  EXPECT_GT(slow.value("quorumwatch_leader_absent_limit_seconds"), 60);
}

/// Three servers, of which the first two are participants. `more` continues their configuration.
std::vector<Words> configured(std::string_view more) {
  std::vector<Words> out{srvr("leader"), srvr("follower"), srvr("follower")};
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i]["conf"] = fmt::format(
        "serverId={}\nmembership: \nserver.1=a:2888:3888:participant;0.0.0.0:2181\n"
        "server.2=b:2888:3888:participant\n{}\nversion=0",
        i + 1, more);
  return out;
}

TEST(Zookeeper, TheConfigurationDecidesWhichServersMayStop) {
  Ensemble plain(configured("server.3=c:2888:3888:participant"));
  EXPECT_THAT(after_stop_in(plain, {0}), is_answer("yes"));
  Ensemble removed(configured(""));
  EXPECT_THAT(after_stop_in(removed, {1}), is_answer("no", "quorum"));
  EXPECT_THAT(after_stop_in(removed, {2}), is_answer("yes"));
  Ensemble unlisted(configured("server.3=c:2888:3888:observer\nserver.4=[::1]:2888:3888|d:1:2:participant"));
  EXPECT_THAT(after_stop_in(unlisted, {1}), is_answer("unknown", "[::1]:2888)"));
  Ensemble weighted(configured("server.3=c:2888:3888:participant\ngroup.1=1:2:3\nweight.2=2"));
  EXPECT_THAT(after_stop_in(weighted, {0}), is_answer("yes"));
  EXPECT_THAT(after_stop_in(weighted, {1}), is_answer("no"));
  Ensemble grouped(configured("server.3=c:2888:3888:participant\ngroup.1=1:2\ngroup.2=3"));
  EXPECT_THAT(after_stop_in(grouped, {2}), is_answer("no"));
  Ensemble refused({srvr("leader"), srvr("follower"), srvr("follower")});
  EXPECT_THAT(after_stop_in(refused, {1}), is_answer("unknown", "4lw.commands.whitelist"));
}

TEST(Zookeeper, ARemovedServerDoesNotCountAsAnUnlistedVoter) {
  Ensemble three(configured("server.4=d:2888:3888:participant"));
  three.list_risks();
  EXPECT_FALSE(three.round().facts->claims.at(2).votes);
  EXPECT_EQ(three.value("quorumwatch_quorum_members"), 3);
  EXPECT_FALSE(three.value("quorumwatch_quorum_failures_tolerated"));
  EXPECT_THAT(three.warnings(), ::testing::HasSubstr("omits the voter d:2888"));

  three.member(0) = configured("server.3=c:2888:3888:participant").front();
  three.run_round();
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), 1);
}

TEST(Zookeeper, AServerIsUpWhileAnOptionalCommandHangs) {
  expect_up_while_each_request_hangs(kZookeeper, srvr("leader"), {"srvr"});
}

}  // namespace
}  // namespace qw::probes
