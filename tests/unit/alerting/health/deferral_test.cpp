#include "daemon/alerting/health/deferral.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/core/model/metric_names.hpp"
#include "tests/unit/alerting/health/judged_cluster.hpp"

namespace qw::health {
namespace {

using testing::HasSubstr;

constexpr auto kLostReplica = "crash part=2", kSplit = "crash part=2; promotion part=1";

/// By code, as the rules read them. The gauges must have changed since the last call.
std::map<std::string, std::string> exported_steps(JudgedCluster& cluster) {
  std::map<std::string, std::string> out;
  for (const auto& round : cluster.verdict().take_series(cluster.now())) {
    for (const auto& [series, value] : round->samples) {
      if (series->family->name == metric::kProblemInfo && !series->labels.get("first_step").empty())
        out[std::string(series->labels.get("code"))] = series->labels.get("first_step");
    }
  }
  return out;
}

TEST(Deferral, TheOtherProblemsAndTheCausesOfATargetDeferToItsSplitBrain) {
  JudgedCluster cluster;
  cluster.diagnose(causes::Kind::host_unreachable);
  cluster.run(330, kLostReplica);
  const auto own = exported_steps(cluster);
  ASSERT_THAT(own.at("host_unreachable"), HasSubstr("start it"));

  ASSERT_THAT(cluster.run(30, kSplit), testing::Contains("SplitBrain"));
  const auto deferred = exported_steps(cluster);
  for (const auto* code : {"member_unanswered", "host_unreachable"})
    EXPECT_THAT(deferred.at(code), HasSubstr("postgres c0 has a split brain, so follow the runbook")) << code;
  for (const auto& problem : cluster.verdict().problems())
    EXPECT_EQ(is_deferral(problem.first_step), problem.impact != Impact::data) << problem.code->name;

  cluster.run(330, kLostReplica);
  const auto afterwards = exported_steps(cluster);
  for (const auto* code : {"member_unanswered", "host_unreachable"})
    EXPECT_EQ(afterwards.at(code), own.at(code)) << code;
}

TEST(Deferral, ItAppliesBeforeTheFirstRoundOfARestartedDaemon) {
  JudgedCluster cluster;
  cluster.diagnose(causes::Kind::host_unreachable);
  cluster.run(330, kSplit);
  cluster.restart();
  const auto steps = exported_steps(cluster);
  EXPECT_TRUE(is_deferral(steps.at("member_unanswered")));
  EXPECT_TRUE(is_deferral(steps.at("host_unreachable")));
}

TEST(Deferral, ASplitBrainThatOnlySeveralDaemonsProveCountsToo) {
  static constexpr MetricFamily kRival{
      .name = metric::kRivalLeader, .type = MetricType::gauge, .help = "x", .labels = ""};
  JudgedCluster cluster;
  cluster.run(30, kLostReplica);
  Samples samples(cluster.id().system, cluster.id().name);
  samples.add(kRival, 1);
  const auto series = std::make_shared<Round>();
  series->samples = samples.take();

  cluster.verdict().on_symptoms(series);
  EXPECT_THAT(exported_steps(cluster).at("member_unanswered"),
              HasSubstr("QuorumwatchSplitBrainAcrossDaemons"));
  cluster.verdict().on_symptoms(std::make_shared<Round>());
  EXPECT_FALSE(is_deferral(exported_steps(cluster).at("member_unanswered")));
}

}  // namespace
}  // namespace qw::health
