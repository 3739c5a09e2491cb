#include <gmock/gmock.h>
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kCockroachdb;

namespace {

using ::testing::HasSubstr;

/// Names, labels and values are those of a node of 19.2.2, as Netdata recorded it
/// (github.com/netdata/go.d.plugin, modules/cockroachdb/testdata); the situations vary them.
Words roach(int id, int live, std::string_view health = "200 OK", std::string_view more = "") {
  return {{"GET /health", http("{}", health)},
          {"GET /_status/vars HTTP/1.1", http(fmt::format(R"(ranges_unavailable{{store="1"}} 0.0
node_id{{advertise_addr="roach1:26257",http_addr="roach1:8080",sql_addr="roach1:26257"}} {}.0
liveness_livenodes {}.0
clock_offset_meannanos -14326.0
{})",
                                                          id, live, more))}};
}

TEST(Cockroachdb, ANodeThatDrainsIsNeitherDeadNorCutOff) {
  const TextCluster three(kCockroachdb, {roach(1, 3, "503 No"), roach(2, 3), roach(5, 3)});
  EXPECT_EQ(three.value("quorumwatch_member_serving"), 2);
  EXPECT_EQ(three.value("quorumwatch_members_down"), 0);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), 1);
  EXPECT_EQ(three.value("quorumwatch_members_unseen"), 0);
  EXPECT_DOUBLE_EQ(
      count(three.round(), "quorumwatch_cockroachdb_clock_offset_ratio", "member", three.name(0)),
      14326 / 5e8);
}

TEST(Cockroachdb, DistinguishesAGossipSplitFromADeadNode) {
  const TextCluster four(kCockroachdb, {roach(1, 1), roach(2, 3), roach(3, 3), {}});
  EXPECT_EQ(four.value("quorumwatch_members_unseen", "member", four.name(0)), 2);
  EXPECT_EQ(four.value("quorumwatch_members_down", "member", four.name(1)), 1);
  EXPECT_EQ(four.value("quorumwatch_quorum_failures_tolerated"), 0);
}

TEST(Cockroachdb, AStalledLivenessRangeIsNotTheDeathOfAll) {
  const TextCluster two(
      kCockroachdb,
      {roach(1, 0, "503 No", R"(requests_slow_lease{store="1",node_id="1"} 70)"), roach(2, 0, "503 No")});
  EXPECT_FALSE(two.value("quorumwatch_members_down"));
  EXPECT_EQ(two.value("quorumwatch_quorum_failures_tolerated"), -2);
  EXPECT_EQ(two.value("quorumwatch_cockroachdb_unavailable_ranges"), 1);
}

TEST(Cockroachdb, ATrippedBreakerIsAnUnavailableRangeOnlyWhileANodeIsDown) {
  constexpr auto kTripped = R"(kv_replica_circuit_breaker_num_tripped_replicas{store="1"} 1)";
  const TextCluster healthy(kCockroachdb, {roach(1, 3, "200 OK", kTripped), roach(2, 3), roach(3, 3)});
  EXPECT_EQ(healthy.value("quorumwatch_cockroachdb_unavailable_ranges"), 0);
  EXPECT_EQ(healthy.value("quorumwatch_cockroachdb_tripped_replicas"), 1);
  const TextCluster degraded(kCockroachdb, {roach(1, 2, "200 OK", kTripped), roach(2, 2), {}});
  EXPECT_EQ(degraded.value("quorumwatch_cockroachdb_unavailable_ranges"), 1);
}

TEST(Cockroachdb, ThePublicServiceIsABalancerAndAReplacedNodeIsNone) {
  TextCluster single(kCockroachdb, {roach(1, 3)});
  single.member(0) = roach(2, 3);
  single.run_round();
  EXPECT_TRUE(single.round().success);
  single.member(0) = roach(1, 3);
  single.run_round();
  EXPECT_THAT(single.round().reason, HasSubstr("load balancer"));
}

TEST(Cockroachdb, ARedirectMeansThatTheNodeRequiresTls) {
  Words secure;
  secure["GET /_status/vars HTTP/1.1"] = http("", "307 Temporary Redirect");
  const TextCluster single(kCockroachdb, std::vector<Words>(1, secure));
  const auto& error = single.round().facts->unanswered.at(0).error;
  EXPECT_THAT(error.message(), HasSubstr("set 'tls'"));
  EXPECT_EQ(error.step(), ErrorStep::request);
  EXPECT_EQ(error.code(), "HTTP_307");
}

}  // namespace
}  // namespace qw::probes
