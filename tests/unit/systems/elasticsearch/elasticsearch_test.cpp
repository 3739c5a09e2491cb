// The fuzz corpus has replies of OpenSearch 3.5 and Elasticsearch 8.19. The situations vary them.
#include <gmock/gmock.h>

#include <cstdlib>
#include <fstream>
#include <sstream>

#include "probes/systems/elasticsearch/wire/elasticsearch_reply.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/systems/held_requests.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kElasticsearch;

namespace elasticsearch_test {
namespace {

namespace es = wire::elasticsearch;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

std::string captured(const std::string& name) {
  std::stringstream text;
  text << std::ifstream(qw::test::source_dir() + "/tests/fuzz/corpus/elasticsearch_reply/" + name + ".json")
              .rdbuf();
  return text.str();
}

std::string get(std::string_view path) {
  return fmt::format("GET {} HTTP/1.1", path);
}

/// Node IDs are single letters.
struct Server {
  char id = 'a';
  char master = 'a';  ///< 0: none
  int term = 4;
  int version = 20;
  std::string uuid = "one";
  std::string nodes = "abc";
  std::string voters = "abc";
  std::string roles = R"("master","data")";
  std::string exclusions = {};
  std::string global_blocks = {};
  int data_nodes = 3;
};

Words node(const Server& server) {
  std::string nodes;
  std::string voters;
  for (const char id : server.nodes)
    nodes += fmt::format(R"({0}"{1}":{{"name":"node-{1}"}})", nodes.empty() ? "" : ",", id);
  for (const char id : server.voters) voters += fmt::format(R"({}"{}")", voters.empty() ? "" : ",", id);
  const auto state = fmt::format(
      R"({{"cluster_uuid":"{}","version":{},"master_node":{},"blocks":{{"global":{{{}}}}},"nodes":{{{}}},)"
      R"("metadata":{{"cluster_coordination":{{"term":{},"last_committed_config":[{}],)"
      R"("voting_config_exclusions":[{}]}}}}}})",
      server.uuid, server.version, server.master == 0 ? "null" : fmt::format(R"("{}")", server.master),
      server.global_blocks, nodes, server.term, voters, server.exclusions);
  return {
      {get(es::kStatePath), http(state)},
      {get(es::kNodePath),
       http(fmt::format(R"({{"nodes":{{"{}":{{"timestamp":1798291615300,"roles":[{}]}}}}}})", server.id,
                        server.roles))},
      {get(es::kHealthPath),
       http(fmt::format(R"({{"status":"green","number_of_data_nodes":{}}})", server.data_nodes))},
      {get(es::kShardsPath), http("{}")},
      {get(es::kDiskPath),
       http(R"({"nodes":{"a":{"roles":[],"fs":{"total":{"total_in_bytes":8,"available_in_bytes":2}}}}})")}};
}

std::vector<Words> healthy() {
  return {node({.id = 'a'}), node({.id = 'b'}), node({.id = 'c'})};
}

Words captured_node(const std::string& server, const std::string& state) {
  return {{get(es::kStatePath), http(captured(server + "-" + state))},
          {get(es::kNodePath), http(captured(server + "-node"))},
          {get(es::kHealthPath), http(captured(server + "-health"))}};
}

std::string shard(bool primary, int position, std::string_view state = "STARTED") {
  return http(fmt::format(
      R"({{"nodes":{{"x":{{"indices":{{"shards":{{"logs":[{{"0":{{"routing":{{"state":"{}","primary":{}}},)"
      R"("seq_no":{{"max_seq_no":{},"local_checkpoint":{}}}}}}}]}}}}}}}}}})",
      state, primary, position, primary ? -1 : position));
}

void change(TextCluster& cluster, const std::vector<Words>& members) {
  for (std::size_t i = 0; i < members.size(); ++i) cluster.member(i) = members[i];
  cluster.run_round();
}

std::optional<double> of_member(const TextCluster& cluster, std::string_view family, std::size_t member) {
  return cluster.value(family, "member", cluster.name(member));
}

constexpr std::string_view kClaim = "quorumwatch_leader_claim";
constexpr std::string_view kTolerated = "quorumwatch_quorum_failures_tolerated";
constexpr std::string_view kElections = "quorumwatch_leader_elections_total";
constexpr std::string_view kLink = "quorumwatch_replication_link_up";
constexpr std::string_view kEntries = "quorumwatch_replication_lag_entries";
constexpr std::string_view kAbsent = "quorumwatch_leader_absent_seconds";
constexpr std::string_view kRegressions = "quorumwatch_leader_epoch_regressions_total";

TEST(Elasticsearch, AHealthyCluster) {
  const TextCluster cluster(kElasticsearch, healthy());
  EXPECT_EQ(of_member(cluster, kClaim, 0), 1);
  EXPECT_EQ(cluster.value("quorumwatch_leader_views"), 1);
  EXPECT_EQ(cluster.value("quorumwatch_leader_epoch"), 4);
  EXPECT_EQ(cluster.value(kTolerated), 1);
  EXPECT_EQ(cluster.value(kLink), 2);
  EXPECT_EQ(cluster.value("quorumwatch_alarm_active"), 0);
  EXPECT_EQ(cluster.value("quorumwatch_shards_leaderless"), 0);
  EXPECT_EQ(cluster.value("quorumwatch_leader_absent_limit_seconds"), 80);
  EXPECT_EQ(cluster.round().facts->clocks.at(0).remote.time_since_epoch(),
            std::chrono::milliseconds(1798291615300));
  EXPECT_EQ(cluster.warnings(), "");
}

TEST(Elasticsearch, ARoleThatMayNotReadTheDiskSpaceLosesOnlyThatFigure) {
  auto members = healthy();
  members[0][get(es::kDiskPath)] =
      http("action [cluster:monitor/allocation/stats] is unauthorized", "403 Forbidden");
  TextCluster cluster(kElasticsearch, members);
  cluster.run_round();
  EXPECT_EQ(of_member(cluster, kClaim, 0), 1);
  EXPECT_EQ(of_member(cluster, "quorumwatch_headroom_ratio", 0), std::nullopt);
  EXPECT_EQ(of_member(cluster, "quorumwatch_headroom_ratio", 1), 0.25);
  EXPECT_EQ(cluster.warnings(),
            "the request for its disk space is denied, and needs cluster:monitor/allocation/stats\n");
}

/// A node of a cluster in which node a has `version`, and node b has `other_version`.
std::string state_with_versions(std::string_view version, std::string_view other_version) {
  return http(fmt::format(
      R"({{"cluster_uuid":"one","version":1,"master_node":"a","nodes":{{"a":{{"version":"{}"}},)"
      R"("b":{{"version":"{}"}}}},"metadata":{{"cluster_coordination":{{"term":1,"last_committed_config":["a"]}}}}}})",
      version, other_version));
}

TEST(Elasticsearch, TheLocalParameterIsOmittedOnceAllNodesDeprecateIt) {
  for (const auto& [other_version, omitted] :
       {std::pair{"9.2.0", true}, {"10.0.1", true}, {"9.1.9", false}, {"3.5.0", false}, {"", false}}) {
    auto words = node({});
    const auto state = words[get(es::kStatePath)] = state_with_versions("9.2.0", other_version);
    TextCluster cluster(kElasticsearch, {words});
    cluster.member(0).erase(get(es::kStatePath));
    cluster.member(0)[get(es::state_path_without_local())] = state;
    cluster.run_round();
    EXPECT_EQ(cluster.round().success, omitted) << other_version;
  }
}

TEST(Elasticsearch, AVersionThatRejectsTheLocalParameterIsProbedWithoutIt) {
  auto words = node({});
  words[get(es::kStatePath)] = http("contains unrecognized parameter: [local]", "400 Bad Request");
  words[get(es::state_path_without_local())] = state_with_versions("10.0.0", "10.0.0");
  const TextCluster cluster(kElasticsearch, {words});
  EXPECT_EQ(cluster.value("quorumwatch_leaders"), 1);
}

TEST(Elasticsearch, ASingleYellowNodeIsHealthy) {
  const TextCluster single(kElasticsearch, {captured_node("es8", "state")});
  EXPECT_EQ(single.value("quorumwatch_leaders"), 1);
  EXPECT_EQ(single.value("quorumwatch_quorum_members"), 1);
  EXPECT_EQ(single.value("quorumwatch_shards_leaderless"), 0);
  EXPECT_EQ(single.value("quorumwatch_shards_unassigned"), 1);
  EXPECT_EQ(single.warnings(), "");
}

TEST(Elasticsearch, AnElectionThatSkipsTermsIsOneElection) {
  TextCluster cluster(kElasticsearch, healthy());
  change(cluster, {{},
                   node({.id = 'b', .master = 'b', .term = 6, .nodes = "bc"}),
                   node({.id = 'c', .master = 'b', .term = 6, .nodes = "bc"})});
  EXPECT_EQ(cluster.value(kElections), 1);
  EXPECT_EQ(cluster.value(kElections, "cause", "unknown"), 1);
  EXPECT_EQ(cluster.value(kTolerated), 0);
}

TEST(Elasticsearch, ARestartedNodeWithoutAStateIsNoRegressionAndNoOtherCluster) {
  TextCluster single(kElasticsearch, {captured_node("os3", "state")});
  change(single, {captured_node("os3", "state-starting")});
  single.run_round();
  EXPECT_EQ(single.value(kRegressions), 0);
  EXPECT_EQ(single.value("quorumwatch_split_brain"), 0);
  EXPECT_EQ(single.value("quorumwatch_leaders"), 0);
  EXPECT_FALSE(single.value("quorumwatch_shards_leaderless"));
}

TEST(Elasticsearch, AnExcludedMasterHandsOverAndLeavesOneVoter) {
  TextCluster cluster(kElasticsearch, healthy());
  std::vector<Words> after;
  for (const char id : {'a', 'b', 'c'})
    after.push_back(node({.id = id,
                          .master = 'b',
                          .term = 5,
                          .voters = "b",
                          .exclusions = R"({"node_id":"a","node_name":"node-a"})"}));
  change(cluster, after);
  EXPECT_EQ(cluster.value(kElections, "cause", "planned"), 1);
  EXPECT_EQ(cluster.value("quorumwatch_quorum_members"), 1);
  EXPECT_EQ(cluster.value("quorumwatch_quorum_expected_members"), 3);
  EXPECT_EQ(cluster.value(kTolerated), 0);
  EXPECT_THAT(cluster.warnings(), HasSubstr("excludes node-a"));
}

TEST(Elasticsearch, ANewMasterThatDeniesLeadingIsUnknown) {
  TextCluster cluster(kElasticsearch, healthy());
  const auto old_master = node({.id = 'a', .master = 0});
  const auto follower = node({.id = 'c', .master = 'b', .term = 5, .version = 21});
  change(cluster, {old_master, node({.id = 'b', .master = 0}), follower});
  EXPECT_FALSE(of_member(cluster, kClaim, 1));
  EXPECT_FALSE(of_member(cluster, kLink, 1));
  EXPECT_EQ(cluster.value(kAbsent), 0);
  EXPECT_GE(cluster.value(kTolerated), 0);
  change(cluster, {old_master, node({.id = 'b', .master = 'b', .term = 5, .version = 21}), follower});
  EXPECT_EQ(cluster.value(kElections), 1);
  EXPECT_EQ(cluster.value("quorumwatch_split_brain"), 0);
  EXPECT_EQ(of_member(cluster, kLink, 0), 0);
  EXPECT_EQ(cluster.value(kTolerated), 0);
}

TEST(Elasticsearch, TheNodesThatAMasterlessNodeListsDoNotCount) {
  const TextCluster cluster(kElasticsearch, {captured_node("os3", "state-no-master"), {}, {}});
  EXPECT_EQ(cluster.value(kTolerated), -1);
  EXPECT_GT(cluster.value(kAbsent), 0);
}

TEST(Elasticsearch, TwoClustersOfTheSameTermAreAnIdentitySplit) {
  TextCluster cluster(kElasticsearch,
                      {node({.id = 'a', .nodes = "a", .voters = "a"}),
                       node({.id = 'b', .master = 'b', .uuid = "two", .nodes = "b", .voters = "b"})});
  cluster.run_round();
  EXPECT_EQ(cluster.value("quorumwatch_split_brain", "kind", "identity"), 1);
}

TEST(Elasticsearch, AGreenMasterThatHasLostItsDataNodesIsAnIdentitySplit) {
  const auto master = [](int data_nodes) {
    return node({.version = data_nodes,
                 .uuid = "new",
                 .voters = "a",
                 .roles = R"("master")",
                 .data_nodes = data_nodes});
  };
  TextCluster cluster(kElasticsearch,
                      {master(0), node({.id = 'd', .master = 0, .voters = "z", .roles = R"("data_hot")"})});
  cluster.run_round();
  EXPECT_EQ(cluster.value("quorumwatch_split_brain", "kind", "identity"), 1);
  // One forgotten node beside a cluster with its own data is only a warning.
  change(cluster, {master(2)});
  EXPECT_EQ(cluster.value("quorumwatch_split_brain", "kind", "identity"), 0);
  EXPECT_EQ(cluster.value("quorumwatch_members_of_another_cluster"), 1);
}

TEST(Elasticsearch, VotersComeFromTheVotingConfigurationAndNotFromRoles) {
  const TextCluster cluster(
      kElasticsearch,
      {node({.id = 'a', .nodes = "abcde"}), node({.id = 'b', .nodes = "abcde"}),
       node({.id = 'c', .nodes = "abcde", .roles = R"("master","voting_only")"}),
       node({.id = 'd', .nodes = "abcde"}), node({.id = 'e', .nodes = "abcde", .roles = R"("data")"})});
  EXPECT_EQ(cluster.value("quorumwatch_quorum_members"), 3);
  EXPECT_EQ(cluster.value(kTolerated), 1);
  EXPECT_FALSE(of_member(cluster, kClaim, 2));
  EXPECT_EQ(of_member(cluster, kClaim, 3), 0);
  EXPECT_FALSE(of_member(cluster, kClaim, 4));
}

TEST(Elasticsearch, ADataNodeAloneReportsTheMaster) {
  TextCluster single(kElasticsearch, {node({.id = 'd', .nodes = "abcd", .roles = R"("data")"})});
  EXPECT_EQ(single.value(kAbsent), 0);
  EXPECT_EQ(single.value("quorumwatch_shards_leaderless"), 0);
  EXPECT_THAT(single.warnings(), HasSubstr("omits the voters node-a, node-b, node-c"));
  change(single, {node({.id = 'd', .master = 0, .nodes = "abcd", .roles = R"("data")"})});
  EXPECT_GT(single.value(kAbsent), 0);
}

TEST(Elasticsearch, AFollowerMayBeAheadOfItsMaster) {
  const TextCluster cluster(kElasticsearch, {node({.id = 'a'}), node({.id = 'b', .version = 21}),
                                             node({.id = 'c', .version = 18})});
  EXPECT_EQ(of_member(cluster, kEntries, 1), 0);
  EXPECT_EQ(of_member(cluster, kEntries, 2), 2);
}

TEST(Elasticsearch, AClusterThatHasNotRecoveredItsStateHasNoWorkingLeader) {
  const TextCluster single(kElasticsearch,
                           {node({.nodes = "a", .voters = "a", .global_blocks = R"("1":{})"})});
  EXPECT_GT(single.value(kAbsent), 0);
  EXPECT_THAT(single.warnings(), HasSubstr("has not recovered its state"));
}

TEST(Elasticsearch, ALoadBalancerIsNoNode) {
  TextCluster single(kElasticsearch, {node({.id = 'b'})});
  change(single, {node({.id = 'a'})});
  EXPECT_THAT(single.warnings(), HasSubstr("load balancer"));
  EXPECT_FALSE(single.value(kClaim));
  EXPECT_TRUE(single.round().facts->clocks.empty());
  EXPECT_EQ(single.value(kAbsent), 0);
  EXPECT_EQ(single.value("quorumwatch_quorum_members"), 3);
  EXPECT_FALSE(single.value(kTolerated));  // No voter is probed.
  change(single, {node({.id = 'c', .master = 'b', .term = 5})});
  change(single, {node({.id = 'a'})});
  EXPECT_EQ(single.value(kElections), 1);
  EXPECT_EQ(single.value(kRegressions), 0);
}

TEST(Elasticsearch, AReplacedNodeIsNoLoadBalancer) {
  TextCluster cluster(kElasticsearch, healthy());
  change(cluster, {node({.id = 'a', .nodes = "abd", .voters = "abd"}),
                   node({.id = 'b', .nodes = "abd", .voters = "abd"}),
                   node({.id = 'd', .nodes = "abd", .voters = "abd"})});
  EXPECT_EQ(cluster.warnings(), "");
  EXPECT_EQ(cluster.value(kTolerated), 1);
}

TEST(Elasticsearch, TheMastersAddressIsKeptUntilItLeaves) {
  TextCluster cluster(kElasticsearch, healthy());
  cluster.set_members({0, 1});
  change(cluster, {Words(), node({.id = 'b'})});
  EXPECT_EQ(cluster.round().facts->claims.at(0).follows, cluster.name(0));
  cluster.set_members({1});
  cluster.run_round();
  EXPECT_EQ(cluster.round().facts->claims.at(0).follows, "node-a");
}

TEST(Elasticsearch, ARefusedRequestHasItsStatus) {
  auto members = healthy();
  members[2][get(es::kStatePath)] = http(captured("es8-forbidden"), "403 Forbidden");
  const TextCluster cluster(kElasticsearch, members);
  const auto& error = cluster.round().facts->unanswered.at(0).error;
  EXPECT_EQ(error.step(), ErrorStep::request);
  EXPECT_EQ(error.code(), "HTTP_403");
}

TEST(Elasticsearch, TwoAddressesOfTheMasterAreOneLeader) {
  const TextCluster cluster(kElasticsearch, {node({}), node({})});
  EXPECT_EQ(cluster.value("quorumwatch_leaders"), 1);
  EXPECT_THAT(cluster.warnings(), HasSubstr("is the same server"));
}

TEST(Elasticsearch, WriteBlocksAreAlarms) {
  const TextCluster read_only(kElasticsearch, {captured_node("os3", "state-read-only")});
  EXPECT_EQ(read_only.value("quorumwatch_alarm_active", "alarm", "read_only"), 1);
  EXPECT_EQ(read_only.value("quorumwatch_alarm_active", "alarm", "flood_stage"), 0);
  const TextCluster full(kElasticsearch, {captured_node("es8", "state-flood-stage")});
  EXPECT_EQ(full.value("quorumwatch_alarm_active", "alarm", "flood_stage"), 1);
}

TEST(Elasticsearch, HealthIsRequestedOnlyWhenTheClusterStateChanges) {
  TextCluster single(kElasticsearch, {node({})});
  auto red = node({});
  red[get(es::kHealthPath)] = http(captured("os3-health-red"));
  red[get(es::kIndicesPath)] = http(captured("os3-indices-red"));
  change(single, {red});
  EXPECT_EQ(single.value("quorumwatch_shards_leaderless"), 0);
  red[get(es::kStatePath)] = node({.version = 21}).at(get(es::kStatePath));
  change(single, {red});
  EXPECT_EQ(single.value("quorumwatch_shards_leaderless"), 1);
}

TEST(Elasticsearch, AReplicaShardIsComparedWithItsPrimary) {
  auto members = healthy();
  members[0][get(es::kShardsPath)] = shard(false, 90);
  members[1][get(es::kShardsPath)] = shard(true, 99);
  members[2][get(es::kShardsPath)] = shard(false, 5, "RECOVERING");
  TextCluster cluster(kElasticsearch, members);
  EXPECT_EQ(of_member(cluster, kEntries, 0), 9);
  EXPECT_EQ(of_member(cluster, kEntries, 2), 0);
  // Until `shard_interval` has passed.
  change(cluster, healthy());
  EXPECT_EQ(of_member(cluster, kEntries, 0), 9);
  EXPECT_FALSE(of_member(TextCluster(kElasticsearch, members, "shard_interval: 0s"), kEntries, 0));

  members[1][get(es::kStatePath)] = node({.master = 0}).at(get(es::kStatePath));
  const TextCluster deposed(kElasticsearch, members);
  EXPECT_TRUE(deposed.round().facts->shard_replicas.empty());
}

TEST(Elasticsearch, AFailedOptionalRequestIsAGapAndHidesNothingElse) {
  auto members = healthy();
  members[0][get(es::kHealthPath)] = http(captured("es8-forbidden"), "403 Forbidden");
  members[1][get(es::kShardsPath)] = http("[");
  const TextCluster cluster(kElasticsearch, members);
  EXPECT_EQ(cluster.value(kTolerated), 1);
  EXPECT_FALSE(cluster.value("quorumwatch_shards_leaderless"));
  EXPECT_EQ(cluster.value("quorumwatch_target_incomplete", "part", "partitions"), 1);
  EXPECT_EQ(cluster.value("quorumwatch_target_incomplete", "part", "replication"), 1);
  EXPECT_THAT(cluster.warnings(), HasSubstr("/_cluster/health: HTTP status 403: action [cluster:monitor/"));
}

TEST(Elasticsearch, ABadReplyCostsOnlyItsMember) {
  const std::pair<std::string, std::string> cases[]{
      {http("<html>"), "/_cluster/state: not JSON"},
      {http("{}"), "cluster_uuid: expected a string"},
      {http(R"({"cluster_uuid":"one","version":"x"})"), "version: expected a number"},
      {http(R"({"cluster_uuid":"one","version":7,"master_node":"a"})"), "Elasticsearch 6 and older"},
      {"HTTP/1.1 200 OK\r\nContent-Length: 99000000\r\n\r\n{", "bytes"}};
  for (const auto& [reply, message] : cases) {
    auto members = healthy();
    members[2][get(es::kStatePath)] = reply;
    const TextCluster cluster(kElasticsearch, members);
    ASSERT_EQ(cluster.round().facts->unanswered.size(), 1U) << message;
    EXPECT_THAT(cluster.round().facts->unanswered[0].error.message(), HasSubstr(message));
    EXPECT_EQ(cluster.value("quorumwatch_leaders"), 1);
    EXPECT_EQ(of_member(cluster, kLink, 1), 1);
  }
}

TEST(Elasticsearch, AnApiKeyExcludesAUser) {
  ::setenv("QW_ES_KEY", "a2V5", 1);  // NOLINT(concurrency-mt-unsafe)
  EXPECT_THAT(problem_with(kElasticsearch, "username: u, api_key_file: 'env:QW_ES_KEY'"),
              AllOf(HasSubstr("api_key_file"), HasSubstr("remove one of them")));
}

TEST(ElasticsearchReply, CountsOperationsFromSequenceNumbers) {
  EXPECT_THAT(es::parse_shards(captured("os3-shards")).value().replicas,
              ElementsAre(Pair("logs-2026.01[0]", 0), Pair("logs-2026.01[1]", 1)));
  EXPECT_EQ(es::parse_shards(captured("es8-shards")).value().primaries.at("logs-2026.01[0]"), 1U);
}

TEST(ElasticsearchReply, ReadsExclusionsAndRedIndices) {
  const auto state = es::parse_state(captured("os3-state-excluded")).value();
  EXPECT_THAT(state.exclusions, ElementsAre(Pair("sya_vPoqSse6VNhMoxvPKA", "opensearch-1")));
  EXPECT_THAT(state.voters, ElementsAre(state.master));
  EXPECT_THAT(es::parse_index_health(captured("os3-indices-red")).value().without_primary.indices,
              ElementsAre("lost"));
}

TEST(ElasticsearchReply, AFieldThatIsNotNeededMayHaveAnyType) {
  EXPECT_FALSE(es::parse_health(R"({"status":"red","unassigned_shards":"NaN"})").value().unassigned);
  EXPECT_FALSE(es::parse_node(R"({"nodes":{"a":{"timestamp":9000000000000000000}}})").value().time);
}

TEST(Elasticsearch, ABlockRefusesWritesButAMissingPrivilegeIsAGap) {
  const std::string put = "PUT /quorumwatch-write-check/_doc/1";
  auto server = node({.nodes = "a", .voters = "a"});
  server["DELETE /quorumwatch-write-check/_doc/1"] =
      http(R"({"error":{"type":"security_exception"}})", "403 Forbidden");
  server[put] =
      http(R"({"error":{"type":"cluster_block_exception","reason":"cluster read-only"}})", "403 Forbidden");
  TextCluster single(kElasticsearch, {server}, "write_check: true");
  EXPECT_EQ(single.value("quorumwatch_service_outage_limit_seconds", "operation", "write"), 8);
  single.member(0)[put] =
      http(R"({"error":{"type":"security_exception","reason":"unauthorized"}})", "403 Forbidden");
  single.run_round();
  EXPECT_FALSE(single.value("quorumwatch_service_up", "operation", "write"));
  EXPECT_EQ(single.value("quorumwatch_target_incomplete", "part", "write_check"), 1);
}

TEST(Elasticsearch, QueuedWritesAndTheUptimeAreReported) {
  auto server = node({.nodes = "a", .voters = "a"});
  server[get(es::kNodePath)] =
      http(R"({"nodes":{"a":{"roles":["master","data"],"jvm":{"uptime_in_millis":9000},)"
           R"("thread_pool":{"write":{"queue":4,"completed":70},"search":{"queue":0}}}}})");
  const TextCluster single(kElasticsearch, {server});
  const auto& facts = *single.round().facts;
  ASSERT_EQ(facts.pending_work.size(), 1U);
  EXPECT_EQ(facts.pending_work[0].progress, "70");
  EXPECT_TRUE(facts.pending_work[0].essential);
  EXPECT_EQ(facts.processes.at(0).uptime, std::chrono::seconds(9));
  EXPECT_EQ(facts.histories.at(0).identity, "one");
}

TEST(Elasticsearch, RejectionsAreComparedWithCompletedWritesOnlyIfAllDataNodesAreListed) {
  const auto counts = [](int data_nodes) {
    auto server = node({.nodes = "a", .voters = "a", .data_nodes = data_nodes});
    server[get(es::kNodePath)] =
        http(R"({"nodes":{"a":{"roles":["master","data"],"thread_pool":{"write":{"completed":70}},)"
             R"("indexing_pressure":{"memory":{"total":{"coordinating_rejections":8}}}}}})");
    return TextCluster(kElasticsearch, {server}).round().facts->write_counts.at(0);
  };
  EXPECT_EQ(counts(1).completed, 70U);
  EXPECT_FALSE(counts(1).limited);
  EXPECT_TRUE(counts(2).limited);
}

TEST(Elasticsearch, AVersionWithoutIndexingPressureIsProbedWithoutIt) {
  auto server = node({.nodes = "a", .voters = "a", .data_nodes = 1});
  server[get(es::node_path_without_indexing_pressure())] =
      std::exchange(server[get(es::kNodePath)], http("unrecognized metric", "400 Bad Request"));
  const TextCluster single(kElasticsearch, {server});
  EXPECT_EQ(of_member(single, kClaim, 0), 1);
  EXPECT_FALSE(single.round().facts->traits.observes_writes);
}

TEST(ElasticsearchReply, TheFloodStageIsARatioOrAnAmountOfFreeSpace) {
  const auto limit = [](std::string_view level, std::string_view key, std::string_view value) {
    const auto reply = fmt::format(
        R"({{"defaults":{{"{0}watermark.flood_stage":"95%","{0}watermark.flood_stage.max_headroom":"-1"}},"{1}":{{"{0}{2}":"{3}"}}}})",
        "cluster.routing.allocation.disk.", level, key, value);
    return es::parse_flood_stage(reply).value().limit_of(102'400);
  };
  EXPECT_DOUBLE_EQ(limit("persistent", "threshold_enabled", "true"), 97'280);
  EXPECT_DOUBLE_EQ(limit("persistent", "threshold_enabled", "false"), 102'400);
  EXPECT_DOUBLE_EQ(limit("transient", "watermark.flood_stage", "0.5"), 51'200);
  EXPECT_DOUBLE_EQ(limit("persistent", "watermark.flood_stage", "50KB"), 51'200);
  EXPECT_DOUBLE_EQ(limit("persistent", "watermark.flood_stage.max_headroom", "1kb"), 101'376);
}

TEST(ElasticsearchReply, AShardLacksAReplicaOnlyIfNoneIsActiveOrRecovering) {
  const auto without_replica = [](int replicas, int active, int initializing) {
    const auto reply = fmt::format(
        R"({{"indices":{{"logs":{{"status":"yellow","number_of_shards":3,"active_primary_shards":3,)"
        R"("number_of_replicas":{},"active_shards":{},"initializing_shards":{}}}}}}})",
        replicas, active, initializing);
    return es::parse_index_health(reply).value().without_replica.count;
  };
  EXPECT_EQ(without_replica(1, 4, 0), 2U);
  EXPECT_EQ(without_replica(1, 4, 2), 0U);
  EXPECT_EQ(without_replica(2, 6, 0), 0U);
  EXPECT_EQ(without_replica(0, 3, 0), 0U);
}

TEST(Elasticsearch, TheStateOfTheChecksOwnIndexIsNoOutage) {
  const auto check = [](std::string_view body, std::string_view status) {
    auto server = node({.nodes = "a", .voters = "a"});
    server["DELETE /quorumwatch-write-check/_doc/1"] = http(body, status);
    const TextCluster cluster(kElasticsearch, {server}, "write_check: true");
    return std::pair(cluster.value("quorumwatch_service_up", "operation", "write").value_or(-1),
                     cluster.warnings().contains("write_check"));
  };
  EXPECT_EQ(check(R"({"result":"not_found"})", "404 Not Found"), std::pair(1.0, false));
  EXPECT_EQ(check(R"({"error":{"type":"cluster_block_exception","reason":"FORBIDDEN/8/index write"}})",
                  "403 Forbidden"),
            std::pair(-1.0, true));
  EXPECT_EQ(check(R"({"error":{"reason":"a following engine does not accept operations"}})", "403 Forbidden"),
            std::pair(-1.0, false));
}

TEST(Elasticsearch, NodesWithNewDisksDoNotReplaceLostVoters) {
  const auto started = [](char id) {
    return node(
        {.id = id, .master = 0, .term = 0, .version = 0, .uuid = "_na_", .nodes = {id}, .voters = ""});
  };
  TextCluster cluster(kElasticsearch, healthy());
  change(cluster, {node({.master = 0}), started('x'), started('y')});
  EXPECT_FALSE(cluster.value(kTolerated));
  EXPECT_GT(cluster.value(kAbsent), 0);
  EXPECT_EQ(cluster.value("quorumwatch_target_incomplete", "part", "membership"), 1);
  EXPECT_THAT(cluster.warnings(), HasSubstr("omits the voters node-b, node-c"));

  change(cluster, {node({.master = 0}), started('b'), started('c')});
  EXPECT_EQ(cluster.value(kTolerated), 1) << "a restarted node keeps its vote";
}

TEST(Elasticsearch, TheCacheOfAFrozenNodeIsNotAFullDisk) {
  const auto disk_size = [](const std::string& roles) {
    return es::parse_node(R"({"nodes":{"a":{"roles":[)" + roles +
                          R"(],"fs":{"total":{"total_in_bytes":100,"available_in_bytes":8}}}}})")
        .value()
        .disk_size;
  };
  EXPECT_EQ(disk_size(R"("data_frozen")"), 0U);
  EXPECT_EQ(disk_size(R"("data_frozen","data_hot")"), 100U);
}

TEST(Elasticsearch, ANodeIsUpWhileAnOptionalRequestHangs) {
  auto replies = node({.nodes = "a", .voters = "a", .data_nodes = 1});
  // A single node has no replicas whose lag could be read.
  replies.erase(get(es::kShardsPath));
  expect_up_while_each_request_hangs(kElasticsearch, replies, {get(es::kStatePath), get(es::kNodePath)});
}

}  // namespace
}  // namespace elasticsearch_test
}  // namespace qw::probes
