// The Consul probe against scripted servers.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "daemon/core/base/text.hpp"
#include "probes/systems/consul/consul_gossip.hpp"
#include "tests/support/cpp/signal_rounds.hpp"
#include "tests/unit/systems/after_stop.hpp"
#include "tests/unit/systems/held_requests.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kConsul;

namespace {

using ::testing::HasSubstr;

struct Server {
  int number = 1;
  std::string_view state = "Follower";
  int leader = 1;  ///< 0: it knows none
  int term = 2;
  std::string_view datacenter = "dc1";
  std::string_view address = "10.1.0.";
  int commit = 90;
};

std::string self(const Server& server) {
  const auto leader = server.leader ? fmt::format("{}{}:8300", server.address, server.leader) : "";
  return fmt::format(R"({{"Config":{{"NodeID":"id-{0}","Datacenter":"{1}","Version":"1.14.11"}},)"
                     R"("DebugConfig":{{"ConsulRaftHeartbeatTimeout":"1s"}},)"
                     R"("Stats":{{"consul":{{"server":"true","leader_addr":"{2}"}},)"
                     R"("raft":{{"state":"{3}","term":"{4}","commit_index":"{6}"}}}},)"
                     R"("Member":{{"Addr":"{5}{0}","Tags":{{"port":"8300"}}}}}})",
                     server.number, server.datacenter, leader, server.state, server.term, server.address,
                     server.commit);
}

std::string servers(int voters, int watchers = 0) {
  std::string out;
  for (int i = 1; i <= voters + watchers; ++i)
    out += fmt::format(R"({0}{{"ID":"id-{1}","Node":"n{1}","Address":"10.1.0.{1}:8300","Voter":{2}}})",
                       i > 1 ? "," : "", i, i <= voters);
  return R"({"Servers":[)" + out + "]}";
}

/// A request has more lines than its first; only that counts here.
Words replies(const std::string& self_reply, const std::string& servers_reply = http(servers(3))) {
  return {{"GET /v1/agent/self HTTP/1.1", self_reply},
          {"GET /v1/operator/raft/configuration?stale HTTP/1.1", servers_reply}};
}

struct Datacenter : TextCluster {
  explicit Datacenter(std::vector<Words> servers) : TextCluster(kConsul, std::move(servers)) {}
};

TEST(Consul, FollowersNameTheLeaderByAnUnconfiguredAddress) {
  Datacenter three({replies(http(self({.number = 1, .state = "Leader"}))), replies(http(self({.number = 2}))),
                    replies(http(self({.number = 3})))});
  EXPECT_EQ(three.value("quorumwatch_leaders"), 1);
  EXPECT_EQ(three.value("quorumwatch_leader_views"), 1);
  EXPECT_EQ(three.value("quorumwatch_leader_epoch"), 2);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), 1);
  EXPECT_EQ(three.value("quorumwatch_replication_lag_entries"), 0);
  for (const auto& claim : three.round().facts->claims) {
    if (claim.claim == Claim::not_leader) {
      EXPECT_EQ(claim.follows, three.name(0));
    }
  }
}

TEST(Consul, AServerThatComesBackAtANewAddressIsTheSame) {
  Datacenter three({replies(http(self({.number = 1, .state = "Leader"}))), replies(http(self({.number = 2}))),
                    replies(http(self({.number = 3})))});
  for (int i = 0; i < 3; ++i)
    three.member(static_cast<std::size_t>(i)) =
        replies(http(self({.number = i + 1, .state = i ? "Follower" : "Leader", .address = "10.9.0."})));
  three.run_round();
  EXPECT_EQ(three.value("quorumwatch_leaders"), 1);
  EXPECT_EQ(three.value("quorumwatch_leader_elections_total"), 0);
  EXPECT_EQ(three.round().facts->claims[1].follows, three.name(0));
}

std::string with(std::string text, std::string_view from, std::string_view to) {
  return text.replace(text.find(from), from.size(), to);
}
std::string with_configuration(const Server& server, std::string_view configuration) {
  return with(self(server), R"("raft":{)",
              fmt::format(R"("raft":{{"latest_configuration":"{}",)", configuration));
}

TEST(Consul, AReplacedServerIsNoEpochRegressionButAReplacedClusterIs) {
  Datacenter three({replies(http(self({.number = 1, .state = "Leader", .term = 9}))),
                    replies(http(self({.number = 2, .term = 9}))),
                    replies(http(self({.number = 3, .term = 9})))});
  three.member(1) = replies(http(self({.number = 2, .state = "Candidate", .leader = 0, .term = 10})));
  three.run_round();
  three.member(1) = replies(http(with_configuration({.number = 2, .leader = 0, .term = 0}, "[]")));
  three.member(2) = replies(http(with(self({.number = 3, .leader = 0, .term = 1}), "id-3", "new")));
  three.run_round();
  three.member(1) = replies(http(self({.number = 2, .term = 9})));
  three.run_round();
  EXPECT_EQ(three.value("quorumwatch_leader_epoch_regressions_total"), 0);
  three.member(2) = replies(http(with(self({.number = 3, .state = "Leader", .leader = 3}), "id-3", "new")));
  three.member(0) = {};
  three.run_round();
  EXPECT_EQ(three.value("quorumwatch_leader_epoch_regressions_total"), 1);
}

TEST(Consul, ALeaderThatLeavesOnRequestCausesAPlannedElection) {
  const auto planned = [](const Words& old_leader, int gossip_status) {
    Datacenter three({replies(http(with(self({.state = "Leader"}), R"("Addr")", R"("Name":"one","Addr")"))),
                      replies(http(self({.number = 2}))), replies(http(self({.number = 3})))});
    three.member(0) = old_leader;
    three.member(1) = replies(http(self({.number = 2, .state = "Leader", .leader = 2, .term = 4})));
    three.member(1)["GET /v1/agent/members HTTP/1.1"] =
        http(fmt::format(R"([{{"Name":"one","Status":{}}}])", gossip_status));
    three.member(2) = replies(http(self({.number = 3, .leader = 2, .term = 4})));
    three.run_round();
    return three.value("quorumwatch_leader_elections_total", "cause", "planned");
  };
  EXPECT_EQ(planned(replies(http(with_configuration({.leader = 0}, "[{ID:id-2} {ID:id-3}]"))), 1), 1);
  EXPECT_EQ(planned({}, 3), 1) << "left";
  EXPECT_EQ(planned({}, 4), 0) << "failed";
}

TEST(Consul, AnOutageThatPredatesTheDaemonIsALostQuorum) {
  const Datacenter three(
      {replies(http(self({.state = "Candidate", .leader = 0})), http("", "500 No")), {}, {}});
  EXPECT_EQ(three.value("quorumwatch_quorum_members"), 3);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), -1);
}

TEST(Consul, ReadReplicasDoNotVote) {
  const auto list = http(servers(3, 2));
  std::vector<Words> all;
  for (int i = 1; i <= 5; ++i)
    all.push_back(replies(http(self({.number = i, .state = i == 1 ? "Leader" : "Follower"})), list));
  Datacenter five(std::move(all));
  EXPECT_EQ(five.value("quorumwatch_quorum_members"), 3);
  five.member(3) = five.member(4) = {};
  five.run_round();
  EXPECT_EQ(five.value("quorumwatch_quorum_failures_tolerated"), 1);
}

TEST(Consul, RemembersTheAddressOfAServerOnlyWhileItIsAMember) {
  Datacenter three({replies(http(self({.number = 1, .state = "Leader"}))), replies(http(self({.number = 2}))),
                    replies(http(self({.number = 3})))});
  three.member(0) = {};
  three.set_members({0, 1});
  three.run_round();
  EXPECT_EQ(three.round().facts->claims.at(0).follows, three.name(0));
  three.set_members({1, 2});
  three.run_round();
  EXPECT_EQ(three.round().facts->claims.at(0).follows, "10.1.0.1:8300");
}

TEST(Consul, TwoDatacentersAreTwoClusters) {
  Datacenter two(
      {replies(http(self({.number = 1, .state = "Leader", .term = 9}))),
       replies(http(self({.number = 2, .state = "Leader", .leader = 2, .term = 4, .datacenter = "dc2"})))});
  two.run_round();
  EXPECT_EQ(two.value("quorumwatch_split_brain"), 0);
  EXPECT_EQ(two.value("quorumwatch_leader_epoch", "scope", "dc2"), 4);
  EXPECT_THAT(two.warnings(), HasSubstr("several datacenters"));
}

TEST(Consul, AServerThatHasJustStartedHasNoLeaderYet) {
  Datacenter three({replies(http(self({.number = 1, .state = "Leader"}))), replies(http(self({.number = 2}))),
                    replies(http(self({.number = 3, .leader = 0, .term = 0, .commit = 0})))});
  EXPECT_EQ(three.value("quorumwatch_leaders"), 1);
  EXPECT_EQ(three.value("quorumwatch_leader_absent_seconds"), 0);
  // The server does not know the commit index yet, which must not count as lag.
  EXPECT_EQ(three.value("quorumwatch_replication_lag_entries", "member", three.name(2)), std::nullopt);
}

TEST(Consul, ReportsWhyMembersFail) {
  Datacenter two({replies(http(R"({"Config":{},"Stats":{"consul":{"server":"false"}},"Member":{}})")),
                  replies(http("Permission denied: token lacks permission 'agent:read'", "403 Forbidden"))});
  EXPECT_FALSE(two.round().success);
  EXPECT_THAT(two.round().reason, HasSubstr("this is a client agent, not a server"));
  EXPECT_THAT(two.round().reason, HasSubstr("Permission denied: token lacks permission 'agent:read'"));
  EXPECT_TRUE(two.round().facts->claims.empty());
  EXPECT_EQ(two.round().facts->unanswered.at(0).error.step(), ErrorStep::request);
  EXPECT_EQ(two.round().facts->unanswered.at(1).error.code(), "HTTP_403");
}

TEST(Consul, WithoutTheListOfServersThoseThatAreConfiguredVote) {
  const auto denied = http("Permission denied", "403 Forbidden");
  Datacenter three({replies(http(self({.number = 1, .state = "Leader"})), denied),
                    replies(http(self({.number = 2})), denied), replies(http(self({.number = 3})), denied)});
  EXPECT_EQ(three.value("quorumwatch_quorum_members"), 3);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), 1);
}

TEST(Consul, AnUpgradeByAutopilotIsOnePlannedChange) {
  const auto six_led_by = [](int leader, int term, int voters) {
    std::vector<Words> all;
    for (int i = 1; i <= 6; ++i)
      all.push_back(replies(
          http(self(
              {.number = i, .state = i == leader ? "Leader" : "Follower", .leader = leader, .term = term})),
          http(servers(voters, 6 - voters))));
    return all;
  };
  Datacenter six(six_led_by(6, 2, 6));
  const auto after = six_led_by(1, 3, 3);
  for (std::size_t i = 0; i < after.size(); ++i) six.member(i) = after[i];
  six.run_round();
  EXPECT_EQ(six.value("quorumwatch_leader_elections_total"), 1);
  EXPECT_EQ(six.value("quorumwatch_leader_elections_total", "cause", "unplanned"), 0);
  EXPECT_EQ(six.value("quorumwatch_quorum_failures_tolerated"), 1);
}

TEST(Consul, WarnsAboutMissingTokenPermissions) {
  auto words = replies(http(self({.state = "Leader"})));
  words["GET /v1/agent/members HTTP/1.1"] = words["GET /v1/session/info/0fdf508a-77 HTTP/1.1"] = http("[]");
  words["GET /v1/kv/a%20b%3F HTTP/1.1"] =
      http(R"([{"Session":"0fdf508a-77","LockIndex":4,"CreateIndex":9}])");
  words["GET /v1/kv/closed HTTP/1.1"] = words["PUT /v1/session/create HTTP/1.1"] = http("", "403 Forbidden");
  TextCluster single(kConsul, {words}, "locks: ['a b?', closed], lock_canary: {}");
  single.run_round();
  for (const auto* right : {"node:read", "session:read", "closed: the token lacks key:read", "session:write"})
    EXPECT_THAT(single.warnings(), HasSubstr(right));
  EXPECT_FALSE(single.value("quorumwatch_gossip_members"));
  EXPECT_FALSE(single.value("quorumwatch_lock_held", "scope", "closed"));
  EXPECT_EQ(single.value("quorumwatch_lock_holder", "holder", "session 0fdf508a"), 1);
  EXPECT_EQ(single.value("quorumwatch_lock_canary_failures_total"), 0);
}

TEST(Consul, KeepsTheLockCanarysCountersAcrossAChangeOfMembers) {
  auto words = replies(http(self({.state = "Leader"})));
  words["PUT /v1/session/create HTTP/1.1"] = http("", "500 No");
  TextCluster two(kConsul, {words, {}}, "lock_canary: {}");
  // A permission error is not counted, so a new canary would report 0.
  two.member(0)["PUT /v1/session/create HTTP/1.1"] = http("", "403 Forbidden");
  two.set_members({0});
  two.run_round();
  EXPECT_EQ(two.value("quorumwatch_lock_canary_failures_total"), 1);
}

TEST(Consul, HashesTheValueOfALock) {
  auto words = replies(http(self({.state = "Leader"})));
  words["GET /v1/kv/leader HTTP/1.1"] =
      http(R"([{"Session":"0f","Value":"cGcw","LockIndex":4,"CreateIndex":9}])");
  const TextCluster single(kConsul, {words}, "locks: leader");
  ASSERT_EQ(single.round().facts->grants.size(), 1U);
  EXPECT_EQ(single.round().facts->grants[0].value.reveal(), "pg0");
}

TEST(Consul, ASemaphoreIsHeldWhileTheSessionOfAHolderLives) {
  auto words = replies(http(self({.state = "Leader"})));
  // {"Limit":2,"Holders":{"a":true,"b":true}}
  words["GET /v1/kv/pool/.lock HTTP/1.1"] =
      http(R"([{"Flags":16210313421097356768,"LockIndex":0,"CreateIndex":9,)"
           R"("Value":"eyJMaW1pdCI6MiwiSG9sZGVycyI6eyJhIjp0cnVlLCJiIjp0cnVlfX0="}])");
  words["GET /v1/kv/pool/a HTTP/1.1"] = http("", "404 Not Found");
  words["GET /v1/kv/pool/b HTTP/1.1"] = http(R"([{"Session":"b","LockIndex":1,"CreateIndex":8}])");
  TextCluster single(kConsul, {words}, "locks: pool/.lock");
  EXPECT_EQ(single.value("quorumwatch_lock_held"), 1);
  single.member(0)["GET /v1/kv/pool/b HTTP/1.1"] = http(R"([{"LockIndex":1,"CreateIndex":8}])");
  single.run_round();
  EXPECT_EQ(single.value("quorumwatch_lock_held"), 0);
  EXPECT_GT(single.value("quorumwatch_leader_absent_seconds", "scope", "pool/.lock"), 0);
  single.member(0)["GET /v1/kv/pool/a HTTP/1.1"] = http("", "403 Forbidden");
  single.run_round();
  EXPECT_EQ(single.value("quorumwatch_lock_unreadable", "reason", "permission"), 1);
}

TEST(Consul, ExpectsTheVotersOfBootstrapExpectOrTheMostThatWereSeen) {
  const auto leader = [](int voters, int expect) {
    const auto tags = fmt::format(R"("Tags":{{"expect":"{}",)", expect);
    return replies(http(with(self({.state = "Leader"}), R"("Tags":{)", tags)), http(servers(voters)));
  };
  Datacenter single({leader(2, 3)});
  EXPECT_EQ(single.value("quorumwatch_quorum_expected_members"), 3) << "removed before the first probe";
  const auto expected_after = [&](int voters, int expect) {
    single.member(0) = leader(voters, expect);
    single.run_round();
    return single.value("quorumwatch_quorum_expected_members");
  };
  EXPECT_EQ(expected_after(2, 2), 2) << "scaled down on purpose";
  EXPECT_EQ(expected_after(3, 0), 3);
  EXPECT_EQ(expected_after(2, 0), 3);
  EXPECT_EQ(expected_after(1, 0), 1);
}

TEST(ConsulGossip, ComparesNodesAndNotTheirNumbers) {
  using enum wire::GossipState;
  ConsulGossip gossip;
  SignalRounds seen;
  const auto lost_by_b = [&](const std::vector<wire::GossipNode>& a, const std::vector<wire::GossipNode>& b) {
    gossip.observe({{"a", "dc1", &a, seen.asked()}, {"b", "dc1", &b, seen.asked()}}, {});
    Facts facts;
    gossip.add_facts("a", facts);
    gossip.add_facts("b", facts);
    seen.round(facts);
    seen.round(facts);  // between two polls of the gossip pool
    EXPECT_FALSE(seen("members_down"));
    return seen("members_unseen", "member", "b");
  };
  EXPECT_EQ(lost_by_b({{1, alive}, {2, failed}}, {{1, failed}, {2, alive}}), 0) << "news is under way";
  EXPECT_EQ(lost_by_b({{1, alive}, {2, failed}}, {{1, failed}, {2, alive}}), 1);
  EXPECT_EQ(lost_by_b({{1, left}, {3, alive}}, {{1, failed}}), 0) << "other news is";
}

TEST(Consul, AFailedConsistentReadAndUncommittedEntriesAreReported) {
  auto leader =
      replies(http(with(self({.state = "Leader"}), R"("raft":{)", R"("raft":{"last_log_index":"95",)")));
  leader["GET /v1/catalog/node/quorumwatch-read-check"] =
      http("leadership lost", "500 Internal Server Error");
  Datacenter single({leader});
  EXPECT_EQ(single.value("quorumwatch_service_up", "operation", "read"), 0);
  EXPECT_EQ(single.round().facts->pending_work.at(0).waiting, 5U);
  EXPECT_EQ(single.round().facts->histories.at(0).position, 90U);
  single.member(0)["GET /v1/catalog/node/quorumwatch-read-check"] = http("null");
  single.run_round();
  EXPECT_EQ(single.value("quorumwatch_service_up", "operation", "read"), 1);
}

TEST(Consul, AConnectionLimitOfTheDaemonsAddressIsNoOutage) {
  auto leader = replies(http(self({.state = "Leader"})));
  leader["DELETE /v1/kv/quorumwatch/write-check?cas=1 HTTP/1.1"] =
      http("Your IP is issuing too many concurrent connections", "429 Too Many Requests");
  TextCluster cluster(kConsul, {leader}, "write_check: true");
  EXPECT_THAT(cluster.warnings(), HasSubstr("http_max_conns_per_client"));
  EXPECT_FALSE(cluster.value("quorumwatch_service_up", "operation", "write"));
}

TEST(Consul, TheWriteCheckUsesTheLeaderAndNamesAMissingPermission) {
  const std::string write = "DELETE /v1/kv/quorumwatch/write-check?cas=1 HTTP/1.1";
  auto leader = replies(http(self({.state = "Leader"})));
  leader[write] = http("true");
  TextCluster two(kConsul, {replies(http(self({.number = 2, .leader = 1}))), leader}, "write_check: true");
  EXPECT_EQ(two.round().facts->service.back().member, two.name(1));
  EXPECT_EQ(two.value("quorumwatch_service_checked", "operation", "write"), 1);
  two.member(0)[write] = two.member(1)[write] = http("Permission denied", "403 Forbidden");
  two.run_round();
  EXPECT_THAT(two.warnings(), HasSubstr("needs key:write"));
  EXPECT_FALSE(two.value("quorumwatch_service_up", "operation", "write"));
}

TEST(Consul, AServerThatNamesAnotherLeaderIsNamed) {
  Datacenter three({replies(http(self({.state = "Leader"}))), replies(http(self({.number = 2}))),
                    replies(http(self({.number = 3, .leader = 9})))});
  const auto reason = fmt::format("{} names 10.1.0.9:8300 as the leader; {}, {} name {} as the leader.",
                                  three.name(2), three.name(0), three.name(1), three.name(0));
  EXPECT_EQ(three.value("quorumwatch_leader_dissent_info", "reason", reason), 1);
}

TEST(Consul, WanGossipShowsDisputedServersAndLostDatacenters) {
  const auto server = [](int number, int failed) {
    const auto stats =
        fmt::format(R"("serf_wan":{{"failed":"{}"}},"consul":{{"known_datacenters":"2",)", failed);
    auto words = replies(http(with(self({.number = number}), R"("consul":{)", stats)));
    words["GET /v1/agent/members HTTP/1.1"] = http(R"([{"Name":"a","Status":1}])");
    words["GET /v1/agent/members?wan=1 HTTP/1.1"] =
        http(fmt::format(R"([{{"Name":"x.dc2","Status":{}}},{{"Name":"y.dc2","Status":{}}}])",
                         failed > 0 ? 4 : 1, failed > 1 ? 4 : 1));
    return words;
  };
  Datacenter two({server(1, 0), server(2, 1)});
  two.run_round();
  EXPECT_EQ(two.value("quorumwatch_members_unseen", "member", two.name(1)), 1);
  EXPECT_TRUE(two.value("quorumwatch_fault_info", "reason", "x.dc2"));
  EXPECT_EQ(two.value("quorumwatch_members_down"), 0) << "dc2 still has a server";

  two.member(0) = server(1, 2);
  two.member(1) = server(2, 2);
  two.run_round();
  EXPECT_EQ(two.value("quorumwatch_members_down", "member", two.name(0)), 2);
  EXPECT_EQ(two.value("quorumwatch_members_unseen"), 0);
}

TEST(Consul, OnlyCurrentVotersSurviveAStop) {
  const auto leader = http(self({.number = 1, .state = "Leader"}));
  Datacenter three({replies(leader), replies(http(self({.number = 2}))), replies(http(self({.number = 3})))});
  EXPECT_THAT(after_stop_in(three, {0}), is_answer("yes"));
  EXPECT_THAT(after_stop_in(three, {0, 1}), is_answer("no", "quorum"));
  three.member(0) = replies(leader, http(servers(2, 1)));
  EXPECT_THAT(after_stop_in(three, {1}), is_answer("no", "not in sync"));
  EXPECT_THAT(after_stop_in(three, {2}), is_answer("yes"));
  three.member(0) = replies(leader, http(servers(5)));
  EXPECT_THAT(after_stop_in(three, {1}), is_answer("unknown", "10.1.0.4:8300"));
  three.member(0) = replies(leader, http("Permission denied", "403 Forbidden"));
  EXPECT_THAT(after_stop_in(three, {1}), is_answer("unknown", "operator:read"));
}

TEST(Consul, ServersOutsideRaftDoNotReplaceDeadVoters) {
  const auto newcomer = [](int number) {
    return replies(http(with_configuration({.number = number, .leader = 0}, "[]")), http(servers(0)));
  };
  Datacenter three({replies(http(self({.state = "Candidate", .leader = 0}))), newcomer(4), newcomer(5)});
  EXPECT_FALSE(three.value("quorumwatch_quorum_failures_tolerated")) << "unknown without gossip";
  three.member(0)["GET /v1/agent/members HTTP/1.1"] =
      http(R"([{"Name":"n1","Status":1},{"Name":"n2","Status":4},{"Name":"n4","Status":1}])");
  three.run_round();
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), -1);
  EXPECT_THAT(three.warnings(), HasSubstr("voters 10.1.0.2:8300, 10.1.0.3:8300; " + three.name(1)));
}

TEST(ConsulGossip, ALostDatacenterIsRememberedAfterConsulHasReapedIt) {
  using enum wire::GossipState;
  ConsulGossip gossip;
  const std::vector<wire::GossipNode> local{{1, alive}};
  const auto is_lost = [&](int hour, const std::vector<wire::GossipNode>& remote) {
    gossip.observe({{"a", "dc1", &local, {}, remote}}, SteadyTime(std::chrono::hours(hour)));
    Facts facts;
    gossip.add_facts("a", facts);
    return facts.readings.back().detail.contains("dc2");
  };
  EXPECT_TRUE(is_lost(0, {{2, failed, "x.dc2"}}));
  EXPECT_TRUE(is_lost(72, {}));
  EXPECT_TRUE(is_lost(73, {}));
  EXPECT_FALSE(is_lost(74, {{3, alive, "y.dc2"}}));
  EXPECT_TRUE(is_lost(75, {{3, failed, "y.dc2"}}));
  EXPECT_FALSE(is_lost(76, {})) << "an operator has pruned it";
}

Words at_coordinate(const Server& server, std::string_view vector, double error = 0.1) {
  return replies(
      http(fmt::format(R"({{"Coord":{{"Vec":[{}],"Error":{},"Adjustment":-0.001,"Height":0.002}},{})", vector,
                       error, self(server).substr(1))));
}

TEST(Consul, EstimatesRoundTripsFromTheCoordinatesOfOneDatacenter) {
  const Datacenter servers(
      {at_coordinate({.number = 1, .state = "Leader"}, "0,0"), at_coordinate({.number = 2}, "0.03,-0.04"),
       at_coordinate({.number = 3}, "0,0", /*error=*/1.5),
       at_coordinate({.number = 4, .datacenter = "dc2"}, "0.1,0"), at_coordinate({.number = 5}, "\"0\",0")});
  EXPECT_EQ(servers.round().facts->responded.size(), 5U);
  EXPECT_EQ(servers.round().facts->member_round_trips.size(), 2U);
  EXPECT_EQ(servers.value("quorumwatch_member_rtt_seconds", "peer", servers.name(0)), 0.052);
  EXPECT_EQ(servers.value("quorumwatch_member_rtt_seconds", "peer", servers.name(1)), 0.052);
}

TEST(Consul, EstimatesNoRoundTripToAServerThatGossipHasLost) {
  auto first = at_coordinate({.number = 1, .state = "Leader"}, "0,0");
  first["GET /v1/agent/members HTTP/1.1"] = http(R"([{"Name":"two","Status":4}])");
  const auto second =
      replies(http(R"({"Coord":{"Vec":[0.03,0],"Error":0.1,"Adjustment":0,"Height":0.002},)" +
                   with(self({.number = 2}), R"("Addr")", R"("Name":"two","Addr")").substr(1)));
  const Datacenter servers({first, second});
  const auto& trips = servers.round().facts->member_round_trips;
  ASSERT_EQ(trips.size(), 1U);
  EXPECT_EQ(trips[0].peer, servers.name(0));
}

TEST(Consul, AServerIsUpWhileAnOptionalRequestHangs) {
  auto server = replies(http(self({.state = "Leader"})), http(servers(1)));
  server["GET /v1/agent/members HTTP/1.1"] = http("[]");
  server["GET /v1/kv/jobs HTTP/1.1"] = http("", "404 Not Found");
  expect_up_while_each_request_hangs(kConsul, server, {"GET /v1/agent/self"}, "locks: [jobs]");
}

}  // namespace
}  // namespace qw::probes
