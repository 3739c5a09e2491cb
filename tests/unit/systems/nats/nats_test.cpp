#include <gmock/gmock.h>
#include "tests/unit/systems/after_stop.hpp"
#include "tests/unit/systems/held_requests.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kNats;

namespace {

using ::testing::HasSubstr;

Words nats_server(const std::string& name, const std::string& meta, const std::string& streams = "",
                  const std::string& domain = "") {
  return {
      {"GET /varz HTTP/1.1", http(R"({"server_name":")" + name + "\"}")},
      {"GET /raftz HTTP/1.1", http("", "404 No")},
      {"GET /jsz", http(fmt::format(R"({{"server_id":"{}","config":{{"domain":"{}"}},"meta_cluster":{{{}}},)"
                                    R"("account_details":[{{"name":"$G","stream_detail":[{}]}}]}})",
                                    name, domain, meta, streams))}};
}
constexpr const char* kLedByA = R"("leader":"a","cluster_size":3)";

TEST(Nats, OnlyAConsumersLeaderReportsItsBacklog) {
  const auto stream = [](int pending) {
    return fmt::format(
        R"({{"name":"S","consumer_detail":[{{"name":"c","num_pending":{},"cluster":{{"leader":"b"}}}}]}})",
        pending);
  };
  TextCluster two(kNats, {nats_server("a", kLedByA, stream(67'000)), nats_server("b", kLedByA, stream(0))});
  EXPECT_EQ(two.value("quorumwatch_consumer_lag_messages"), 0);
  two.member(1).clear();
  two.run_round();
  EXPECT_FALSE(two.value("quorumwatch_consumer_lag_messages"));
}

TEST(Nats, TheTermIsExactWhateverTheSystemAccountIsCalled) {
  auto server = nats_server("a", kLedByA);
  server["GET /raftz HTTP/1.1"] =
      http(R"({"AABC":{"_meta_":{"state":"LEADER","term":1191202101440508490}}})");
  EXPECT_EQ(TextCluster(kNats, {server}).round().facts->claims.at(0).tenure.epoch, 1191202101440508490U);
}

TEST(Nats, ALeafDomainHasALeaderOfItsOwn) {
  TextCluster two(kNats, {nats_server("a", kLedByA), nats_server("e", R"("leader":"e")", "", "edge")});
  two.run_round();
  EXPECT_EQ(two.value("quorumwatch_leaders", "scope", "edge/_meta_"), 1);
  EXPECT_EQ(two.value("quorumwatch_split_brain"), 0);
}

TEST(Nats, AServerWhoseNameCannotBeReadIsNotAnotherDomain) {
  auto nameless = nats_server("b", kLedByA, "", "hub");
  nameless["GET /varz HTTP/1.1"] = http("", "503 Service Unavailable");
  const TextCluster two(kNats, {nats_server("a", kLedByA, "", "hub"), nameless});
  EXPECT_EQ(two.value("quorumwatch_leaders", "scope", ""), 1);
  EXPECT_FALSE(two.value("quorumwatch_leaders", "scope", "hub/_meta_"));
  EXPECT_EQ(two.round().facts->unanswered.at(0).error.step(), ErrorStep::request);
  EXPECT_EQ(two.round().facts->unanswered.at(0).error.code(), "HTTP_503");
}

TEST(Nats, AServersDomainIsRememberedWhileItIsAMember) {
  TextCluster three(
      kNats, {nats_server("a", kLedByA, "", "hub"), nats_server("e", R"("leader":"e")", "", "edge"), {}});
  three.member(1).clear();
  three.set_members({0, 1});
  three.run_round();
  EXPECT_EQ(three.round().facts->claims.at(0).scope, "hub/_meta_");
  three.set_members({0});
  three.set_members({0, 1});
  three.run_round();
  EXPECT_EQ(three.round().facts->claims.at(0).scope, "");
}

TEST(Nats, ConsumersAreRememberedAcrossAChangeOfMembers) {
  const auto* const stream =
      R"({"name":"S","consumer_detail":[{"name":"c","num_pending":9,"config":{"durable_name":"c","inactive_threshold":5}}]})";
  TextCluster two(kNats, {nats_server("a", kLedByA, stream), {}});
  two.member(0) = nats_server("a", kLedByA, R"({"name":"S"})");
  two.set_members({0});
  two.run_round();
  EXPECT_EQ(two.round().facts->backlogs.at(0).state, QueueState::gone);
}

TEST(Nats, PeersLongGoneStillCount) {
  const TextCluster single(
      kNats,
      {nats_server(
          "a", R"("leader":"a","cluster_size":5,"replicas":[{"name":"b","active":9},{"name":"c","active":9},)"
               R"({"name":"d","offline":true},{"name":"e","offline":true}])")});
  EXPECT_EQ(single.value("quorumwatch_quorum_failures_tolerated"), 0);
  EXPECT_THAT(single.warnings(), HasSubstr("peer-remove"));
}

TEST(Nats, ALeaderInAnotherRegionIsNotMissed) {
  EXPECT_EQ(TextCluster(kNats, {nats_server("east", kLedByA)}).value("quorumwatch_leader_absent_seconds"), 0);
}

TEST(Nats, AStreamWhoseOnlyServerDiesHasNoLeader) {
  TextCluster two(kNats, {nats_server("a", kLedByA),
                          nats_server("b", kLedByA, R"({"name":"S","cluster":{"leader":"b"}})")});
  two.member(1).clear();
  two.run_round();
  EXPECT_FALSE(two.value("quorumwatch_leader_absent_seconds", "scope", "S")) << "only we miss it";
  two.member(0) = nats_server("a", R"("leader":"a","replicas":[{"name":"b","offline":true}])");
  two.run_round();
  EXPECT_GT(two.value("quorumwatch_leader_absent_seconds", "scope", "S"), 0);
}

TEST(Nats, AStreamHasLostItsQuorumAlsoIfItsServersNeverResponded) {
  const auto* const stream =
      R"({"name":"S","cluster":{"replicas":[{"name":"a"},{"name":"b"},{"name":"c"}]}})";
  const auto survivor = nats_server("a", R"("cluster_size":3)", stream);
  const TextCluster three(kNats, {survivor, {}, {}});
  EXPECT_EQ(three.value("quorumwatch_quorum_members", "scope", "S"), 3) << "a former leader lists itself";
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated", "scope", "S"), -1);
  EXPECT_FALSE(three.value("quorumwatch_member_up", "member", "b"));
  const TextCluster two(kNats, {survivor, {}});
  EXPECT_FALSE(two.value("quorumwatch_quorum_failures_tolerated", "scope", "S")) << "one is not a member";
}

TEST(Nats, APlainNameThatMatchesNoStreamIsReportedOnceAllServersRespond) {
  TextCluster two(kNats, {nats_server("a", kLedByA, R"({"name":"S"})"), {}}, "streams: {include: [S, T]}");
  EXPECT_FALSE(two.value("quorumwatch_target_incomplete"));
  two.member(1) = nats_server("b", kLedByA);
  two.run_round();
  EXPECT_EQ(two.value("quorumwatch_target_incomplete", "reason", "missing"), 1);
  EXPECT_THAT(two.warnings(), HasSubstr("no server has a stream named T:"));
}

TEST(Nats, AConsumerWhoseOnlyServerDiesIsDown) {
  TextCluster two(kNats,
                  {nats_server("a", kLedByA, R"({"name":"S"})"),
                   nats_server("b", kLedByA,
                               R"({"name":"S","consumer_detail":[{"name":"c","cluster":{"leader":"b"}}]})")});
  two.member(1).clear();
  two.run_round();
  EXPECT_EQ(two.round().facts->backlogs.at(0).state, QueueState::unmeasured) << "only the daemon misses it";
  two.member(0) =
      nats_server("a", R"("leader":"a","replicas":[{"name":"b","offline":true}])", R"({"name":"S"})");
  two.run_round();
  EXPECT_EQ(two.value("quorumwatch_consumer_status", "status", "leaderless"), 1);
}

TEST(Nats, AConsumerThatExpiresWithABacklogKeepsAStatus) {
  for (const std::string retention : {"limits", "workqueue"}) {
    const auto server = [&retention](std::string_view consumers) {
      return nats_server(
          "a", kLedByA,
          fmt::format(
              R"({{"name":"S","config":{{"retention":"{}"}},"state":{{"messages":9}},"consumer_detail":[{}]}})",
              retention, consumers));
    };
    TextCluster single(
        kNats,
        {server(R"({"name":"c","num_pending":9,"config":{"durable_name":"c","inactive_threshold":5}})")});
    single.member(0) = server("");
    single.run_round();
    single.run_round();
    EXPECT_EQ(single.value("quorumwatch_consumer_status", "status",
                           retention == "limits" ? "forgotten" : "stopped"),
              1);
  }
}

TEST(Nats, TheLagOfACopyThatIsCutOffIsUnknown) {
  for (const std::string link :
       {R"("active":39000000000)", R"("active":-1)", R"("active":5,"error":{"code":404})"}) {
    const TextCluster single(
        kNats,
        {nats_server("a", kLedByA, R"({"name":"copy","sources":[{"name":"S","lag":0,)" + link + "}]}")});
    EXPECT_EQ(single.value("quorumwatch_consumer_status", "status", "leaderless"), 1) << link;
    EXPECT_FALSE(single.value("quorumwatch_consumer_lag_messages"));
  }
}

TEST(Nats, MessagesThatALimitRemovesUnreadAreLostButPurgedOnesAreNot) {
  const auto server = [](int first, int messages, int deliveries, int reached) {
    return nats_server(
        "a", kLedByA,
        fmt::format(
            R"({{"name":"S","config":{{"max_msgs":50}},"state":{{"first_seq":{},"messages":{}}},)"
            R"("consumer_detail":[{{"name":"c","delivered":{{"consumer_seq":{},"stream_seq":{}}}}}]}})",
            first, messages, deliveries, reached));
  };
  TextCluster single(kNats, {server(1, 50, 10, 10)});
  const auto lost_after = [&single](Words next) {
    single.member(0) = std::move(next);
    single.run_round();
    return single.value("quorumwatch_consumer_lost_messages_total");
  };
  EXPECT_EQ(lost_after(server(101, 50, 140, 140)), 0) << "it keeps up";
  EXPECT_EQ(lost_after(server(201, 50, 150, 202)), 52);
  EXPECT_EQ(lost_after(server(251, 0, 150, 202)), 52);
}

TEST(Nats, AMirrorOfARecreatedStreamIsBehind) {
  const TextCluster single(
      kNats,
      {nats_server(
          "a", kLedByA,
          R"({"name":"S","created":"2026-02-01T00:00:00Z","state":{"messages":9,"last_seq":9}},)"
          R"({"name":"M","created":"2026-01-01T00:00:00Z","state":{"last_seq":500},"config":{"mirror":{"name":"S"}},"mirror":{"lag":0}})")});
  EXPECT_EQ(single.value("quorumwatch_consumer_lag_messages", "consumer_group", "mirror M"), 9);
}

TEST(Nats, StorageIsFullWhenLessThanAMessageIsLeft) {
  const auto alarm = [](std::uint64_t used, std::uint64_t limit) {
    auto server = nats_server("a", "");
    server["GET /jsz"] = http(fmt::format(
        R"({{"server_id":"a","storage":{},"memory":0,"config":{{"max_storage":{},"max_memory":9}}}})", used,
        limit));
    return TextCluster(kNats, {server}).value("quorumwatch_alarm_active", "alarm", "storage");
  };
  EXPECT_EQ(alarm(900'000, 1'000'000), 0);
  EXPECT_EQ(alarm(995'000, 1'000'000), 1);
  EXPECT_EQ(alarm(1'004'000, 1'000'000), 1);
  EXPECT_EQ(alarm(995'000'000'000, 1'000'000'000'000), 0);
  EXPECT_EQ(alarm(0, 0), std::nullopt);
}

TEST(Nats, AStreamAtItsLimitIsFullOnlyIfItDiscardsNewMessages) {
  const auto alarm = [](const std::string& config) {
    const auto stream = R"({"name":"S","state":{"messages":10,"bytes":950},"config":{)" + config + "}}";
    return TextCluster(kNats, {nats_server("a", kLedByA, stream)})
        .value("quorumwatch_alarm_active", "alarm", "stream_full");
  };
  EXPECT_EQ(alarm(R"("discard":"old","max_msgs":10)"), 0);
  EXPECT_EQ(alarm(R"("discard":"new","max_msgs":10,"max_bytes":-1)"), 1);
  EXPECT_EQ(alarm(R"("discard":"new","max_msgs":-1,"max_bytes":1000)"), 1);
  EXPECT_EQ(alarm(R"("discard":"new","max_msgs":11,"max_bytes":2000)"), 0);
}

TEST(Nats, EveryGroupMustSurviveAStopEvenIfItsStreamIsExcluded) {
  const auto group = [](std::string_view of_c) {
    return fmt::format(
        R"("leader":"a","replicas":[{{"name":"b","current":true,"active":1}},{{"name":"c","active":1,{}}}])",
        of_c);
  };
  const auto leader = [&](std::string_view of_c, std::string_view consumer = "") {
    return nats_server(
        "a", group(R"("current":true)"),
        fmt::format(R"({{"name":"S","config":{{"num_replicas":3}},"cluster":{{{}}},"consumer_detail":[{}]}})",
                    group(of_c), consumer));
  };
  TextCluster three(kNats, {leader(R"("lag":2)"), nats_server("b", kLedByA), nats_server("c", kLedByA)},
                    "streams: {exclude: [S]}");
  EXPECT_THAT(after_stop_in(three, {0}), is_answer("yes"));
  three.member(0) = leader(R"("lag":5000)");
  EXPECT_THAT(after_stop_in(three, {1}), is_answer("no", "S: the stream would lose its quorum"));
  EXPECT_THAT(after_stop_in(three, {2}), is_answer("yes"));
  three.member(0) = leader(R"("current":true)", R"({"name":"lone","cluster":{"leader":"a"}})");
  EXPECT_THAT(after_stop_in(three, {0}), is_answer("no", "the consumer lone"));
  three.member(2).clear();
  EXPECT_THAT(after_stop_in(three, {2}), is_answer("unknown", "the streams on c are not visible"));
}

TEST(Nats, UnlistedServersAreNamedByTheLeaderAndCountedByAFollower) {
  const auto meta =
      std::string(kLedByA) + R"(,"replicas":[{"name":"b","current":true},{"name":"c","current":true}])";
  EXPECT_THAT(TextCluster(kNats, {nats_server("a", meta), nats_server("b", kLedByA)}).warnings(),
              HasSubstr("omits the voter c\n"));
  EXPECT_THAT(TextCluster(kNats, {nats_server("b", kLedByA)}).warnings(),
              HasSubstr("omits 2 of the 3 voters"));
}

TEST(Nats, DeferredSyncsAreARiskySetting) {
  for (const bool always : {false, true}) {
    auto server = nats_server("a", kLedByA);
    server["GET /jsz"] = http(fmt::format(
        R"({{"server_id":"a","config":{{"sync_interval":120000000000,"sync_always":{}}}}})", always));
    TextCluster single(kNats, {server});
    single.list_risks();
    EXPECT_EQ(single.round().facts->risky_settings.empty(), always);
  }
}

TEST(Nats, ReportsTheFastestRouteToEachMemberOnce) {
  auto first = nats_server("a", kLedByA);
  first["GET /routez HTTP/1.1"] =
      http(R"({"routes":[{"remote_id":"b","rtt":"1.5s"},{"remote_id":"b","rtt":"20.5ms"},{"remote_id":"b"},)"
           "{\"remote_id\":\"c\",\"rtt\":\"250\xC2\xB5s\"},"
           R"({"remote_id":"unlisted","rtt":"1ms"}]})");
  TextCluster three(kNats, {first, nats_server("b", kLedByA), nats_server("c", kLedByA)});
  EXPECT_EQ(three.round().facts->responded.size(), 3U) << "a failure of /routez is no failure of the server";
  EXPECT_EQ(three.round().facts->member_round_trips.size(), 2U);
  three.run_round();
  EXPECT_TRUE(three.round().facts->member_round_trips.empty());
  EXPECT_EQ(three.value("quorumwatch_member_rtt_seconds", "peer", three.name(1)), 0.0205);
  EXPECT_EQ(three.value("quorumwatch_member_rtt_seconds", "peer", three.name(2)), 0.00025);
}

TEST(Nats, AServerIsUpWhileItsRaftTermsHang) {
  auto server = nats_server("a", kLedByA);
  const auto terms = http(R"({"SYS":{"_meta_":{"state":"LEADER","term":7}}})");
  server["GET /raftz HTTP/1.1"] = terms;
  expect_up_while_each_request_hangs(kNats, server, {"GET /jsz", "GET /varz"});

  TextCluster single(kNats, {server});
  for (const auto& failure :
       {std::string(kNoReply), http("", "500 Internal Server Error"), http("no JSON")}) {
    single.member(0)["GET /raftz HTTP/1.1"] = failure;
    single.run_round();
    EXPECT_EQ(single.value("quorumwatch_target_incomplete", "part", "leadership"), 1) << failure;
    single.member(0)["GET /raftz HTTP/1.1"] = terms;
    single.run_round();
    EXPECT_FALSE(single.value("quorumwatch_target_incomplete")) << failure;
  }
  EXPECT_EQ(single.value("quorumwatch_leader_elections_total"), 0);
}

/// A server without peers. A new `process` is a restart.
Words nats_process(const std::string& process, const std::string& streams, bool is_ready = true) {
  return {{"GET /varz HTTP/1.1", http(R"({"server_name":"a"})")},
          {"GET /healthz HTTP/1.1", http("{}", is_ready ? "200 OK" : "503 No")},
          {"GET /jsz", http(fmt::format(
                           R"({{"server_id":"{}","account_details":[{{"name":"$G","stream_detail":[{}]}}]}})",
                           process, streams))}};
}
std::string stream_at(int last, const std::string& storage = "file") {
  return fmt::format(R"({{"name":"orders","state":{{"last_seq":{}}},"config":{{"storage":"{}"}}}})", last,
                     storage);
}
bool is_lost_after(const std::vector<Words>& states) {
  TextCluster single(kNats, {states.front()});
  for (const auto& state : states) {
    single.member(0) = state;
    for (int round = 0; round < 2; ++round) single.run_round();
  }
  return single.value("quorumwatch_cluster_reset", "scope", "orders") == 1;
}

TEST(Nats, AStreamThatARestartHasEmptiedIsLost) {
  const auto before = nats_process("1", stream_at(500));
  EXPECT_TRUE(is_lost_after({before, nats_process("2", stream_at(1))}));
  EXPECT_TRUE(is_lost_after({before, {}, nats_process("2", "")}));
  EXPECT_FALSE(is_lost_after({before, nats_process("2", stream_at(490))})) << "only its tail is lost";
}

TEST(Nats, AStreamThatIsDeletedOrInMemoryOrStillLoadingIsNotLost) {
  const auto before = nats_process("1", stream_at(500));
  EXPECT_FALSE(is_lost_after({before, nats_process("1", stream_at(1)), nats_process("2", stream_at(1))}));
  EXPECT_FALSE(is_lost_after({before, nats_process("1", ""), nats_process("2", "")}));
  EXPECT_FALSE(is_lost_after({nats_process("1", stream_at(500, "memory")), nats_process("2", "")}));
  EXPECT_FALSE(
      is_lost_after({before, nats_process("2", "", /*is_ready=*/false), nats_process("2", stream_at(500))}));
}

Words nats_account(int used, const std::string& limit, const std::string& settings = "") {
  auto server = nats_process("1", "");
  server["GET /jsz"] = http(fmt::format(
      R"({{"server_id":"1","account_details":[{{"name":"shop","storage":{0},"reserved_storage":{1},"stream_detail":)"
      R"([{{"name":"orders","state":{{"messages":10,"bytes":{0}}},"config":{{"num_replicas":1{2}}}}}]}}]}})",
      used, limit, settings));
  return server;
}

TEST(Nats, AnAccountWithoutRoomForAMessageRefusesWritesAndIsNoOutage) {
  const auto is_refusing = [](const Words& server) {
    const TextCluster single(kNats, {server});
    EXPECT_FALSE(single.value("quorumwatch_service_outage_seconds"));
    return single.value("quorumwatch_service_up", "operation", "write") == 0;
  };
  EXPECT_TRUE(is_refusing(nats_account(1900, "2000")));
  EXPECT_FALSE(is_refusing(nats_account(1700, "2000")));
  EXPECT_FALSE(is_refusing(nats_account(1900, "18446744073709551615"))) << "no limit";
  EXPECT_FALSE(is_refusing(nats_account(1900, "2000", R"(,"max_bytes":2000)"))) << "it drops old messages";
}

TEST(Nats, AnAccountAtItsConnectionLimitRefusesClientsWhileTheyTry) {
  const auto closed = [](std::string_view reason, std::string_view second) {
    return http(fmt::format(
        R"({{"now":"2027-01-08T12:00:59Z","connections":[{{"reason":"{}","stop":"2027-01-08T12:00:{}Z"}}]}})",
        reason, second));
  };
  auto server = nats_account(0, "2000");
  server["GET /connz"] = closed("Client Closed", "58");
  EXPECT_FALSE(TextCluster(kNats, {server}).value("quorumwatch_service_up", "operation", "read"));
  server["GET /connz"] = closed("Maximum Account Connections Exceeded", "58");
  TextCluster single(kNats, {server});
  single.run_round();
  EXPECT_EQ(single.value("quorumwatch_service_up", "operation", "read"), 0);
  EXPECT_FALSE(single.value("quorumwatch_service_outage_seconds"));
  single.member(0)["GET /connz"] = closed("Maximum Account Connections Exceeded", "10");
  single.run_round();
  EXPECT_FALSE(single.value("quorumwatch_service_up", "operation", "read"));
}

}  // namespace
}  // namespace qw::probes
