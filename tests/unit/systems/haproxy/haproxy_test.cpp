#include <gmock/gmock.h>
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kHaproxy;

namespace {

using ::testing::HasSubstr;

/// Of each server: status, lbtot, scur, check_status.
Words proxy(const std::vector<std::string>& servers, const std::string& algorithm = "roundrobin") {
  std::string csv =
      "# pxname,svname,type,last_chk,algo,stot,weight,status,lbtot,scur,check_status,\nb,BACKEND,1,," +
      algorithm + ",9\n";
  for (int i = 0; const auto& server : servers) csv += fmt::format("b,s{},2,\"a, b\",,9,1,{}\n", ++i, server);
  return {{"GET /stats;csv HTTP/1.1", http(csv)}};
}
constexpr const char* kOneUp = "backends: [{name: b, expect: one_up}], check_interval: 0s";

std::optional<double> splits_with(const std::vector<std::string>& servers,
                                  const std::string& options = kOneUp) {
  TextCluster single(kHaproxy, {proxy(servers)}, options);
  single.run_round();
  return single.value("quorumwatch_split_brain");
}

TEST(Haproxy, TwoUpAreTwoLeadersOnlyWhereTheChecksHadTheirTime) {
  EXPECT_EQ(splits_with({"UP", "DOWN", "DOWN"}), 0);
  EXPECT_EQ(splits_with({"UP", "UP", "DOWN"}), 1);
  EXPECT_EQ(splits_with({"UP", "UP"}, "backends: [{name: b, expect: one_up}], check_interval: 1m"), 0);
  EXPECT_EQ(splits_with({"UP 2/3", "UP"}), 0);
  EXPECT_EQ(splits_with({"UP", "UP,0,0,* INI"}), 0) << "after a reload";
}

TEST(Haproxy, SpareSlotsAndStandbysAreNotExpected) {
  const TextCluster single(kHaproxy, {proxy({"UP", "UP 2/3", "MAINT", "MAINT (resolution)", "DRAIN"})},
                           "backends: [{name: b}, {name: typo}]");
  EXPECT_EQ(single.value("quorumwatch_backend_usable_servers"), 2);
  EXPECT_EQ(single.value("quorumwatch_backend_expected_servers"), 2);
  EXPECT_THAT(single.warnings(), HasSubstr("no backend typo"));
  EXPECT_EQ(
      TextCluster(kHaproxy, {proxy({"UP", "DOWN", "DOWN"})}).value("quorumwatch_backend_expected_servers"),
      1);
}

TEST(Haproxy, OnlyAnOperatorsMaintenanceLowersTheExpectationToZero) {
  const auto expected = [](const std::string& status) {
    return TextCluster(kHaproxy, {proxy({status, status})}).value("quorumwatch_backend_expected_servers");
  };
  EXPECT_EQ(expected("MAINT"), 0);
  EXPECT_EQ(expected("MAINT (resolution)"), 1);
}

TEST(Haproxy, ANameOverridesThePatternsOfWhichTheFirstWins) {
  const auto expected = [](const std::string& backends) {
    const TextCluster single(kHaproxy, {proxy({"UP", "DOWN"})}, "backends: [" + backends + "]");
    EXPECT_EQ(single.warnings(), "");
    return single.value("quorumwatch_backend_expected_servers");
  };
  EXPECT_FALSE(expected("{name: b, expect: ignore}, {name: gone, expect: ignore}"));
  EXPECT_FALSE(expected("{match: 'a|b', expect: ignore}, {match: '.*'}"));
  EXPECT_EQ(expected("{match: '.*', expect: ignore}, {name: b}"), 2);
  EXPECT_EQ(expected("{match: 'b.+', expect: ignore}"), 1);
}

TEST(Haproxy, TheLoadIsWeighedAsItIsBalanced) {
  const auto imbalance = [](const std::vector<std::string>& then, const std::string& algorithm) {
    TextCluster single(kHaproxy, {proxy({"UP,9000", "UP,1000"}, algorithm)});
    single.member(0) = proxy(then, algorithm);
    single.run_round();
    return single.value("quorumwatch_backend_imbalance_ratio");
  };
  EXPECT_EQ(imbalance({"UP,9100,90", "UP,1100,10"}, "roundrobin"), 1);
  EXPECT_EQ(imbalance({"UP,9300", "UP,1100"}, "roundrobin"), 3);
  EXPECT_EQ(imbalance({"UP,9200,60", "UP,1100,60"}, "leastconn"), 1);
  EXPECT_FALSE(imbalance({"UP,9300", "UP,1100"}, "source"));
  EXPECT_FALSE(imbalance({"UP,120", "UP,0"}, "roundrobin")) << "after a reload";
}

TEST(Haproxy, AWrongPathKeepsItsStatusCode) {
  const TextCluster single(kHaproxy, {Words{{"GET /stats;csv HTTP/1.1", http("", "404 No")}}});
  const auto& error = single.round().facts->unanswered.at(0).error;
  EXPECT_EQ(error.step(), ErrorStep::request);
  EXPECT_EQ(error.code(), "HTTP_404");
}

}  // namespace
}  // namespace qw::probes
