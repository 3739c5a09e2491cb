#include "probes/systems/etcd/wire/etcd_reply.hpp"
#include "daemon/core/base/error_codes.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <limits>

#include "tests/support/cpp/source_dir.hpp"

namespace qw::wire {
namespace {

using namespace std::chrono_literals;

// Replies of a real etcd 3.4.23: three voters of 20 and 200 ms timers, then a learner beside them.
constexpr std::uint64_t kCluster = 15276262748873838274ULL;
constexpr std::uint64_t kFollower = 0xbb7d371eb677b2bf;
constexpr std::uint64_t kLeader = 0xe285923851f2723f;
constexpr std::uint64_t kThird = 0x4999ba532caeb48b;
constexpr std::uint64_t kLearner = 0x11f618cf5ef185f;  // printed with 15 digits

std::string recorded(const std::string& name) {
  const std::string path = qw::test::source_dir() + "/tests/fuzz/corpus/etcd_reply/" + name + ".json";
  std::ifstream in(path, std::ios::binary);
  EXPECT_TRUE(in) << path;
  return {std::istreambuf_iterator<char>(in), {}};
}

const EtcdProgress* progress_of(const EtcdVars& vars, std::uint64_t id) {
  for (const auto& one : vars.progress) {
    if (one.id == id) return &one;
  }
  return nullptr;
}

std::string raft_status(const std::string& fields) {
  return R"({"raft.status":{)" + fields + "}}";
}

const std::string kFollowing =
    R"("id":"a1","term":2,"vote":"b2","commit":9,"applied":9,"lead":"b2","raftState":"StateFollower",)"
    R"("progress":{},"leadtransferee":"0")";

TEST(EtcdVarsReply, OfAFollowerNamesItsLeaderAndTerm) {
  const auto vars = parse_etcd_vars(recorded("vars_follower"));
  ASSERT_TRUE(vars) << vars.error().message();
  EXPECT_EQ(vars->id, kFollower);
  EXPECT_EQ(vars->term, 2U);
  EXPECT_EQ(vars->lead, kLeader);
  EXPECT_EQ(vars->state, EtcdState::follower);
  EXPECT_EQ(vars->commit, 11U);
  EXPECT_EQ(vars->applied, 11U);
  EXPECT_EQ(vars->lead_transferee, 0U);
  EXPECT_TRUE(vars->progress.empty());
  EXPECT_EQ(vars->election_timeout, 200ms);
}

TEST(EtcdVarsReply, OfALeaderHasTheProgressOfEveryMember) {
  const auto vars = parse_etcd_vars(recorded("vars_leader_unstarted_learner"));
  ASSERT_TRUE(vars) << vars.error().message();
  EXPECT_EQ(vars->state, EtcdState::leader);
  ASSERT_EQ(vars->progress.size(), 4U);
  ASSERT_NE(progress_of(*vars, kThird), nullptr);
  EXPECT_EQ(progress_of(*vars, kThird)->match, 12U);
  EXPECT_EQ(progress_of(*vars, kThird)->sending, EtcdSending::replicate);
  ASSERT_NE(progress_of(*vars, kLearner), nullptr);
  EXPECT_EQ(progress_of(*vars, kLearner)->match, 0U);
  EXPECT_EQ(progress_of(*vars, kLearner)->sending, EtcdSending::probe);
}

TEST(EtcdVarsReply, OfACandidateHasTheTermThatStatusDoesNotKnow) {
  const auto vars = parse_etcd_vars(recorded("vars_lonely"));
  ASSERT_TRUE(vars) << vars.error().message();
  EXPECT_EQ(vars->state, EtcdState::candidate);
  EXPECT_EQ(vars->term, 6U);
  EXPECT_EQ(vars->lead, 0U);
  const auto status = parse_etcd_status(recorded("status_lonely"));
  ASSERT_TRUE(status) << status.error().message();
  EXPECT_EQ(status->applied_term, 2U);
  EXPECT_EQ(status->leader, 0U);
}

TEST(EtcdVarsReply, KeepsTermsBeyondTheRangeOfDoubles) {
  std::string fields = kFollowing;
  fields.replace(fields.find("\"term\":2"), 8, "\"term\":18446744073709551615");
  const auto vars = parse_etcd_vars(raft_status(fields));
  ASSERT_TRUE(vars) << vars.error().message();
  EXPECT_EQ(vars->term, std::numeric_limits<std::uint64_t>::max());
}

TEST(EtcdVarsReply, ThatIsWrongIsAnErrorWithThePlace) {
  struct Case {
    std::string field, instead, message;
  };
  const Case cases[] = {
      {R"("term":2,)", "", "raft.status.term: expected a number"},
      {R"("term":2)", R"("term":-2)", "raft.status.term: expected a number"},
      {R"("term":2)", R"("term":2.5)", "raft.status.term: expected a number"},
      {R"("term":2)", R"("term":"2")", "raft.status.term: expected a number"},
      {R"("term":2)", R"("term":18446744073709551616)", "raft.status.term: expected a number"},
      {R"("id":"a1",)", "", "raft.status.id: expected a hex string"},
      {R"("id":"a1")", R"("id":"xyz")", "raft.status.id: expected a hex string"},
      {R"("id":"a1")", R"("id":"0")", "raft.status.id: expected a member ID"},
      {R"("lead":"b2",)", "", "raft.status.lead: expected a hex string"},
      {"StateFollower", "StateDreaming", "raft.status.raftState: expected a Raft state"},
      {R"("progress":{})", R"("progress":[])", "raft.status.progress: expected an object"},
      {R"("progress":{})", R"("progress":{"zz":{}})",
       "raft.status.progress: expected hex member IDs as keys"},
      {R"("progress":{})", R"("progress":{"b2":{"next":3}})",
       "raft.status.progress.b2.match: expected a number"},
  };
  for (const auto& one : cases) {
    std::string fields = kFollowing;
    fields.replace(fields.find(one.field), one.field.size(), one.instead);
    const auto vars = parse_etcd_vars(raft_status(fields));
    ASSERT_FALSE(vars) << one.message;
    EXPECT_EQ(vars.error(), Error(ErrorKind::protocol, one.message));
  }
}

TEST(EtcdVarsReply, WithoutRaftStatusIsAnError) {
  const auto vars = parse_etcd_vars(R"({"cmdline":["prometheus"],"memstats":{}})");
  ASSERT_FALSE(vars);
  EXPECT_EQ(vars.error(), Error(ErrorKind::protocol, "raft.status: expected an object"));
}

TEST(EtcdVarsReply, TakesTheElectionTimeoutFromTheCommandLine) {
  struct Case {
    std::string words;
    std::optional<Nanoseconds> expected;
  };
  const Case cases[] = {
      {R"(["etcd","--election-timeout=2500"])", 2500ms},
      {R"(["etcd","--election-timeout","300"])", 300ms},
      {R"(["etcd","-election-timeout=300"])", 300ms},
      {R"(["etcd","--election-timeout=300","--election-timeout=400"])", 400ms},
      {R"(["etcd"])", std::nullopt},
      {R"(["etcd","--election-timeout"])", std::nullopt},
      {R"(["etcd","--election-timeout=soon"])", std::nullopt},
      {R"(["etcd","--election-timeout=0"])", std::nullopt},
      {R"(["etcd","--election-timeout=99999999999"])", std::nullopt},
      {R"(["etcd","--name","election-timeout=300"])", std::nullopt},
      // etcd ignores its other flags when it reads a configuration file.
      {R"(["etcd","--election-timeout=300","--config-file=/etc/etcd.yml"])", std::nullopt},
      {R"([1,{"a":2}])", std::nullopt},
      {R"("etcd")", std::nullopt},
  };
  for (const auto& one : cases) {
    const auto vars =
        parse_etcd_vars(R"({"cmdline":)" + one.words + R"(,"raft.status":{)" + kFollowing + "}}");
    ASSERT_TRUE(vars) << one.words << vars.error().message();
    EXPECT_EQ(vars->election_timeout, one.expected) << one.words;
  }
}

TEST(EtcdVarsReply, TellsNoTimeThatItsCommandLineDoesNotSet) {
  const auto read = [](const std::string& words) {
    return parse_etcd_vars(R"({"cmdline":)" + words + R"(,"raft.status":{)" + kFollowing + "}}").value();
  };
  EXPECT_EQ(read(R"(["etcd","--heartbeat-interval=250"])").heartbeat_interval, 250ms);
  EXPECT_EQ(read(R"(["etcd","--heartbeat-interval=250"])").election_timeout, std::nullopt);
  EXPECT_FALSE(read(R"(["etcd","--config-file","/etc/etcd.yml","--election-timeout=900"])").election_timeout);
  EXPECT_FALSE(read(R"([])").election_timeout);
  EXPECT_FALSE(read(R"("etcd")").election_timeout);
}

TEST(EtcdStatusReply, OfTheLeaderNamesItself) {
  const auto status = parse_etcd_status(recorded("status_leader"));
  ASSERT_TRUE(status) << status.error().message();
  EXPECT_EQ(status->cluster_id, kCluster);
  EXPECT_EQ(status->member_id, kLeader);
  EXPECT_EQ(status->leader, kLeader);
  EXPECT_EQ(status->version, "3.4.23");
  EXPECT_EQ(status->commit, 11U);
  EXPECT_EQ(status->applied_term, 2U);
  EXPECT_FALSE(status->learner);
  EXPECT_TRUE(status->alarms.empty());
}

TEST(EtcdStatusReply, KnowsALearner) {
  const auto status = parse_etcd_status(recorded("status_learner"));
  ASSERT_TRUE(status) << status.error().message();
  EXPECT_EQ(status->member_id, kLearner);
  EXPECT_TRUE(status->learner);
}

TEST(EtcdStatusReply, HasTheAlarmsOfTheClusterAmongItsErrors) {
  const auto status = parse_etcd_status(recorded("status_alarm"));
  ASSERT_TRUE(status) << status.error().message();
  ASSERT_EQ(status->alarms.size(), 2U);
  EXPECT_EQ(status->alarms[0].member_id, kFollower);
  EXPECT_EQ(status->alarms[0].alarm, "NOSPACE");
  EXPECT_EQ(status->alarms[1].alarm, "CORRUPT");
}

TEST(EtcdStatusReply, TakesNoOtherErrorForAnAlarm) {
  const auto status = parse_etcd_status(
      R"({"header":{"cluster_id":"1","member_id":"2"},"errors":["etcdserver: no leader","memberID:3  alarm:CORRUPT",)"
      R"("memberID:x alarm:NOSPACE",""]})");
  ASSERT_TRUE(status) << status.error().message();
  ASSERT_EQ(status->alarms.size(), 1U);
  EXPECT_EQ(status->alarms[0].member_id, 3U);
}

// etcd does not know which member is wrong, and says so by member 0, which is left out.
TEST(EtcdStatusReply, HasCorruptionOfTheWholeCluster) {
  const auto status =
      parse_etcd_status(R"({"header":{"cluster_id":"1","member_id":"2"},"errors":["alarm:CORRUPT "]})");
  ASSERT_TRUE(status) << status.error().message();
  ASSERT_EQ(status->alarms.size(), 1U);
  EXPECT_EQ(status->alarms[0].member_id, 0U);
  EXPECT_EQ(status->alarms[0].alarm, "CORRUPT");
}

TEST(EtcdStatusReply, ThatIsWrongIsAnErrorWithThePlace) {
  const std::pair<std::string, std::string> cases[] = {
      {"{}", "header: expected an object"},
      {R"({"header":{}})", "header.cluster_id: expected a cluster ID"},
      {R"({"header":{"cluster_id":"1"}})", "header.member_id: expected a member ID"},
      {R"({"header":{"cluster_id":1,"member_id":"2"}})", "header.cluster_id: expected a decimal string"},
      {R"({"header":{"cluster_id":"-1","member_id":"2"}})", "header.cluster_id: expected a decimal string"},
      {R"({"header":{"cluster_id":"1","member_id":"2"},"leader":"x"})", "leader: expected a decimal string"},
      {R"({"header":{"cluster_id":"1","member_id":"2"},"isLearner":"yes"})", "isLearner: expected a boolean"},
      {R"({"header":{"cluster_id":"1","member_id":"2"},"errors":{}})", "errors: expected a list"},
      {R"({"header":{"cluster_id":"1","member_id":"2"},"errors":[1]})", "errors: expected strings"},
      {"[]", "not a JSON object"},
  };
  for (const auto& [body, message] : cases) {
    const auto status = parse_etcd_status(body);
    ASSERT_FALSE(status) << body;
    EXPECT_EQ(status.error(), Error(ErrorKind::protocol, message));
  }
}

TEST(EtcdMembersReply, TellsVotersFromLearners) {
  const auto members = parse_etcd_members(recorded("members_leader_with_learner"));
  ASSERT_TRUE(members) << members.error().message();
  EXPECT_EQ(members->cluster_id, kCluster);
  EXPECT_EQ(members->member_id, kLeader);
  ASSERT_EQ(members->members.size(), 4U);
  EXPECT_EQ(members->members[0].id, kLearner);
  EXPECT_TRUE(members->members[0].learner);
  EXPECT_EQ(members->members[0].client_urls, std::vector<std::string>{"http://127.0.0.1:23794"});
  EXPECT_FALSE(members->members[1].learner);
}

TEST(EtcdMembersReply, OfAMemberThatNeverStartedHasNoUrl) {
  const auto members = parse_etcd_members(recorded("members_leader_unstarted_learner"));
  ASSERT_TRUE(members) << members.error().message();
  EXPECT_TRUE(members->members[0].client_urls.empty());
}

TEST(EtcdMembersReply, IsNeverEmpty) {
  EXPECT_FALSE(parse_etcd_members(R"({"header":{"cluster_id":"1","member_id":"2"}})"));
  EXPECT_FALSE(parse_etcd_members(R"({"header":{"cluster_id":"1","member_id":"2"},"members":[]})"));
  EXPECT_FALSE(parse_etcd_members(R"({"header":{"cluster_id":"1","member_id":"2"},"members":[{"ID":"0"}]})"));
}

// As 3.4.23 writes it at its peer address.
TEST(EtcdPeerMembersReply, HasItsIdsAsNumbers) {
  const auto members = parse_etcd_peer_members(
      R"([{"id":852156329802383804,"peerURLs":["http://127.0.0.1:32381"],"name":"a","clientURLs":["http://127.0.0.1:32371"]},)"
      R"({"id":13326090807179735360,"peerURLs":["http://127.0.0.1:32383"],"isLearner":true}])");
  ASSERT_TRUE(members) << members.error().message();
  ASSERT_EQ(members->members.size(), 2U);
  EXPECT_EQ(members->members[0].id, 852156329802383804U);
  EXPECT_EQ(members->members[0].client_urls, std::vector<std::string>{"http://127.0.0.1:32371"});
  EXPECT_TRUE(members->members[1].learner);
  for (const std::string wrong : {"", "{}", "[]", "[1]", "[{}]", R"([{"id":0}])", R"([{"id":"1"}])"}) {
    EXPECT_FALSE(parse_etcd_peer_members(wrong)) << wrong;
  }
}

TEST(EtcdPeersReply, NamesThoseThatTheMemberIsConnectedWith) {
  const std::string body =
      "# HELP etcd_network_active_peers The current number of active peer connections.\n"
      "# TYPE etcd_network_active_peers gauge\n"
      "etcd_network_active_peers{Local=\"e285923851f2723f\",Remote=\"4999ba532caeb48b\"} 0\n"
      "etcd_network_active_peers{Local=\"e285923851f2723f\",Remote=\"bb7d371eb677b2bf\"} 1\n"
      "etcd_network_peer_received_bytes_total{From=\"0\"} 80\n"
      "etcd_network_peer_received_bytes_total{From=\"bb7d371eb677b2bf\"} 4995\n"
      "etcd_network_client_grpc_received_bytes_total 0\n";
  const auto peers = parse_etcd_peers(body);
  ASSERT_TRUE(peers) << peers.error().message();
  EXPECT_EQ(*peers, (std::vector<EtcdPeer>{{.id = kFollower, .received_bytes = "4995"}}));
  EXPECT_TRUE(parse_etcd_peers("etcd_server_has_leader 1\n")->empty()) << "it is alone";
}

TEST(EtcdPeersReply, APeerThatHasNeverSentAMessageHasSentZeroBytes) {
  const std::string connected = "etcd_network_active_peers{Remote=\"bb7d371eb677b2bf\"} 1\n";
  const auto peers = parse_etcd_peers(connected + "etcd_network_peer_received_bytes_total{From=\"0\"} 80\n");
  ASSERT_TRUE(peers) << peers.error().message();
  EXPECT_EQ(peers->at(0).received_bytes, "0");
  EXPECT_EQ(parse_etcd_peers(connected)->at(0).received_bytes, std::nullopt);
}

TEST(EtcdPeersReply, ThatIsWrongIsAnError) {
  for (const std::string body :
       {"", "up 1\n", "etcd_network_active_peers{} 1\n", "etcd_network_active_peers{Remote=\"x\"} 1\n",
        "etcd_network_active_peers{Remote=\"1", "etcd_network_active_peers{Remote=\"\"} 1"}) {
    EXPECT_FALSE(parse_etcd_peers(body)) << body;
  }
  std::string many;
  for (int i = 1; i <= 1025; ++i)
    many += "etcd_network_active_peers{Remote=\"" + std::to_string(i) + "\"} 1\n";
  EXPECT_FALSE(parse_etcd_peers(many));
  EXPECT_EQ(parse_etcd_peers(std::string((1 << 20) + 1, ' ')).error().kind(), ErrorKind::too_large);
}

TEST(EtcdReply, IsRefusedBeyondItsCaps) {
  const std::string huge(1 << 20 | 1, ' ');
  EXPECT_EQ(parse_etcd_vars(huge).error().kind(), ErrorKind::too_large);
  const std::string deep = std::string(40, '[') + std::string(40, ']');
  EXPECT_EQ(parse_etcd_status(deep).error().kind(), ErrorKind::protocol);

  std::string many = R"({"header":{"cluster_id":"1","member_id":"2"},"members":[{"ID":"1"})";
  for (int i = 0; i < 1024; ++i) many += R"(,{"ID":"1"})";
  EXPECT_EQ(parse_etcd_members(many + "]}").error(),
            Error(ErrorKind::protocol, "members: expected at most 1,024 entries"));
}

TEST(EtcdReply, CutShortIsAnErrorAtEveryLength) {
  const std::string whole = recorded("status_leader");
  for (std::size_t size = 0; size < whole.size() - 1; ++size) {
    EXPECT_FALSE(parse_etcd_status(whole.substr(0, size))) << size;
  }
}

TEST(EtcdLogin, IsJsonWhateverThePasswordHasInIt) {
  EXPECT_EQ(make_etcd_login("monitor", "a\"b\\c\n"), R"({"name":"monitor","password":"a\"b\\c\n"})");
}

TEST(EtcdLogin, YieldsATokenThatIsSafeInAHeader) {
  EXPECT_EQ(parse_etcd_token(recorded("token")), "qYmAyHSLHybVkWrW.26");
  EXPECT_FALSE(parse_etcd_token("{}"));
  EXPECT_FALSE(parse_etcd_token(R"({"token":""})"));
  EXPECT_FALSE(parse_etcd_token(R"({"token":"a\r\nX-Evil: 1"})"));
  EXPECT_FALSE(parse_etcd_token(R"({"token":")" + std::string(9000, 'a') + R"("})"));
}

TEST(EtcdRefusal, TellsRightsFromOtherTrouble) {
  struct Case {
    unsigned status;
    std::string body, message;
    ErrorKind kind;
  };
  const Case cases[] = {
      {400, recorded("error_password"),
       "HTTP status 400: etcdserver: authentication failed, invalid user ID or password",
       ErrorKind::rejected},
      {400, R"({"message":"etcdserver: user name is empty","code":3})",
       "HTTP status 400: etcdserver: user name is empty", ErrorKind::rejected},
      {401, R"({"error":"etcdserver: invalid auth token"})",
       "HTTP status 401: etcdserver: invalid auth token", ErrorKind::rejected},
      {503, recorded("members_learner"), "HTTP status 503: etcdserver: rpc not supported for learner",
       ErrorKind::protocol},
      {400,
       "CommonName of client sending a request against gateway will be ignored and not used as expected\n",
       "HTTP status 400: CommonName of client sending a request against gateway will be ignored and not used "
       "as "
       "expected",
       ErrorKind::protocol},
      {403, R"({"error":"etcdserver: permission denied"})",
       "HTTP status 403: etcdserver: permission denied (the user lacks the root role, which etcd 3.5.28 to "
       "3.5.31 "
       "and "
       "3.6.0 to 3.6.11 require for this request)",
       ErrorKind::rejected},
      {403, "<html>", "HTTP status 403", ErrorKind::rejected},
      {404, "404 page not found\n", "HTTP status 404", ErrorKind::protocol},
      {500, R"({"message":{"a":1}})", "HTTP status 500", ErrorKind::protocol},
      {301, "", "HTTP status 301", ErrorKind::protocol},
  };
  for (const auto& one : cases) {
    const auto code = one.body.contains("permission denied") ? "PermissionDenied" : codes::http(one.status);
    EXPECT_EQ(read_etcd_refusal(one.status, one.body), Error(one.kind, one.message, code));
  }
}

TEST(EtcdQuota, IsZeroIfDisabledOrMissing) {
  EXPECT_EQ(parse_etcd_quota("\netcd_server_quota_backend_bytes 2.147483648e+09\n"), 2147483648U);
  EXPECT_EQ(parse_etcd_quota("\netcd_server_quota_backend_bytes -1\n"), 0U);
  EXPECT_EQ(parse_etcd_quota("# TYPE etcd_server_quota_backend_bytes gauge\n"), 0U);
}

}  // namespace
}  // namespace qw::wire
